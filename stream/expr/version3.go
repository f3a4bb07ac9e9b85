package expr

import (
	"strings"

	"weir/stream/fn"
)

// AsInVersion3 returns the expression that protocol version 3 has in the place of e. It rounds
// numerics to 38 digits, and knows fewer patterns and time zones. It serves to recognise stored
// definitions of that version, and must not be evaluated instead of e.
func AsInVersion3(e Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Call); ok && FuncInVersion3(c.Fn) != c.Fn {
			former := *c
			former.Fn = FuncInVersion3(c.Fn)
			return &former
		}
		return e
	})
}

// FuncInVersion3 is AsInVersion3 for a function.
func FuncInVersion3(id fn.Func) fn.Func {
	return fn.Func(strings.Replace(strings.TrimSuffix(string(id), fn.WideSuffix), fn.ExtendedVariant,
		"", 1))
}
