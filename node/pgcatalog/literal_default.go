package pgcatalog

import (
	"strings"

	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// nameResolver maps the IDs of sequences and enum types to their SQL names.
type nameResolver struct {
	Sequence func(id uint32) string
	Enum     func(number int) string
}

// Default formats the default expression of a column as PostgreSQL does.
func Default(e expr.Expr, n nameResolver) string {
	if k, ok := e.(expr.Const); ok {
		return n.constant(k.D, k.T)
	}
	call, ok := e.(*expr.Call)
	if ok && len(call.Args) == 1 && expr.Draws(call.Args[0]) { // strip the cast to the column's type
		call, ok = call.Args[0].(*expr.Call)
	}
	if !ok || call.Fn != volatile.Next {
		return expr.Print(e, nil)
	}
	id, _ := call.Args[0].(expr.Const)
	return "nextval('" + quoted(n.Sequence(uint32(id.D.I))) + "'::regclass)"
}

// constant formats a constant. Booleans and non-negative numbers are unquoted. Other values are
// quoted and cast to their type, without the length, which the column determines.
func (n nameResolver) constant(d value.Datum, t value.Type) string {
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
