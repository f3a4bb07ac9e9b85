package roles

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/value"
)

// combined returns Sum, Max or Min if an expression over aggregates still combines so, and
// otherwise Value. Rounded amounts add up to what is billed, so they count as additive.
func combined(e expr.Expr, in shape) Role {
	switch e := e.(type) {
	case expr.Column:
		if role := in.columns[e.Index].role; role.aggregated() {
			return role
		}
	case *expr.Coalesce:
		if len(e.Args) == 2 && isZero(e.Args[1]) && combined(e.Args[0], in) == Sum {
			return Sum
		}
	case *expr.Call:
		if len(e.Args) > 0 && e.T.Kind.IsNumber() {
			return combinedCall(e, in)
		}
	}
	return Value
}

func combinedCall(e *expr.Call, in shape) Role {
	name, _, _ := strings.Cut(string(e.Fn), "(")
	name = name[strings.LastIndexAny(name, "._")+1:] // such as the wide variant of a function
	first, scaled := combined(e.Args[0], in), !slices.ContainsFunc(e.Args[1:], varies)
	second := func() Role { return combined(e.Args[len(e.Args)-1], in) }
	switch {
	case name == "cast", name == "round" && scaled:
		if e.Args[0].Type().Kind.IsNumber() {
			return first
		}
	case first == Sum && (name == "add" || name == "sub") && second() == Sum,
		first == Sum && scaled && (name == "neg" || name == "mul"),
		first == Sum && scaled && name == "div" && !e.T.Kind.IsInteger(),
		name == "mul" && !varies(e.Args[0]) && second() == Sum:
		return Sum
	}
	return Value
}

func varies(e expr.Expr) bool { return !expr.IsConst(e) }

func isZero(e expr.Expr) bool {
	if c, ok := e.(*expr.Call); ok && strings.HasPrefix(string(c.Fn), "cast(") {
		return isZero(c.Args[0])
	}
	c, ok := e.(expr.Const)
	return ok && !c.D.IsNull() && strings.Trim(value.Settings{}.Format(c.D), "0.") == ""
}
