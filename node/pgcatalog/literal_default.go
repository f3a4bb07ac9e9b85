package pgcatalog

import (
	"strings"

	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// literalNames are what a catalog calls things.
type literalNames struct {
	Sequence func(id uint32) string
	Enum     func(number int) string
}

// Default writes the default of a column.
func Default(e expr.Expr, n literalNames) string {
	if k, ok := e.(expr.Const); ok {
		return n.constant(k.D, k.T)
	}
	call, ok := e.(*expr.Call)
	if ok && len(call.Args) == 1 && expr.Draws(call.Args[0]) { // to the type of the column
		call, ok = call.Args[0].(*expr.Call)
	}
	if !ok || call.Fn != volatile.Next {
		return expr.Print(e, nil)
	}
	id, _ := call.Args[0].(expr.Const)
	return "nextval('" + quoted(n.Sequence(uint32(id.D.I))) + "'::regclass)"
}

// constant writes numbers and truth values bare, and all else as a text with its type, whose length
// is the column's.
func (n literalNames) constant(d value.Datum, t value.Type) string {
	text := string(value.AppendText(nil, d))
	length, padded := t.Length()
	name := t.Loose().String()
	switch {
	case t.Kind == value.Bool:
		return map[bool]string{true: "true", false: "false"}[d.Bool()]
	case t.Kind >= value.Int2 && t.Kind <= value.Float8:
		if strings.Trim(text, "0123456789.") == "" {
			return text
		}
		name = value.Of(t.Kind).String()
	case t.EnumNumber() > 0:
		name = n.Enum(t.EnumNumber())
	case padded:
		name = "bpchar"
	case length > 0 || t == value.UnboundedVarchar():
		name = "character varying"
	}
	return "'" + quoted(text) + "'::" + name
}

func quoted(text string) string { return strings.ReplaceAll(text, "'", "''") }
