package access

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// CanFail reports whether evaluating e may raise a scalar error. It is more precise than
// expr.CanFail, on which stored plans depend, because it also considers constant arguments and
// casts to a wider type.
func CanFail(e expr.Expr) bool { return canFail(e, true) }

// canFail is CanFail, which ignores expr.Call.Guarded unless guards is set.
func canFail(e expr.Expr, guards bool) bool {
	switch e := e.(type) {
	case *expr.Call:
		if guards && e.Guarded || !neverFails(e) && expr.CanFail(&expr.Call{Fn: e.Fn}) {
			return true
		}
	case *expr.Row:
		return true
	}
	return slices.ContainsFunc(expr.Children(e), func(c expr.Expr) bool { return canFail(c, guards) })
}

// MayBeTotal reports whether a call, apart from its arguments, may count as unable to fail, now or
// once its constants have been folded.
func MayBeTotal(c *expr.Call) bool {
	return !expr.CanFail(&expr.Call{Fn: c.Fn}) || neverFails(c) ||
		slices.Contains(totalForConstants, function(c))
}

// totalForConstants lists the functions that cannot fail if they have suitable constant arguments.
var totalForConstants = []string{"like", "not_like", "ilike", "not_ilike", "substring", "extract"}

// neverFails reports whether a call of a function that can fail has arguments for which it cannot.
func neverFails(c *expr.Call) bool {
	switch function(c) {
	case "like", "not_like", "ilike", "not_ilike":
		pattern, ok := constantArg(c, 1, value.Text)
		return ok && len(c.Args) == 2 && len(pattern.S) <= texts.MaxPattern &&
			!strings.HasSuffix(pattern.S, `\`)
	case "substring":
		length, ok := constantArg(c, 2, value.Int4)
		return ok && length.I >= 0
	case "extract":
		field, ok := constantArg(c, 0, value.Text)
		return ok && (field.S == "year" || field.S == "month" || field.S == "day") &&
			(c.Args[1].Type().Kind == value.Date || c.Args[1].Type().Kind == value.Timestamp)
	case fn.CastName:
		return len(c.Args) == 1 && Widens(c.Args[0].Type(), c.T)
	}
	return false
}

func constantArg(c *expr.Call, i int, kind value.Kind) (value.Datum, bool) {
	if i >= len(c.Args) {
		return value.Datum{}, false
	}
	con, ok := c.Args[i].(expr.Const)
	return con.D, ok && con.D.Kind == kind
}

// Widens reports whether from is an integer type and every value of it is also one of the type to.
func Widens(from, to value.Type) bool {
	order := []value.Kind{value.Int2, value.Int4, value.Int8, value.Numeric}
	i := slices.Index(order, from.Kind)
	return i >= 0 && i < slices.Index(order, to.Kind) && to == value.Of(to.Kind)
}
