package bind

import (
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// Compare applies an operator whose operands are known to need no coercion.
func Compare(op string, args ...expr.Expr) expr.Expr {
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.Type()
	}
	fn, _, t, err := library.Resolve(op, types)
	if err != nil {
		return expr.Const{T: boolType}
	}
	return &expr.Call{Fn: fn, Args: args, T: t}
}

func isNull(e expr.Expr) expr.Expr { return Test("is_null", e) }

// unlessNull returns an expression that is e if marker is not NULL, and NULL otherwise.
func unlessNull(marker, e expr.Expr) expr.Expr {
	return &expr.Case{
		Whens: []expr.Expr{Test("is_not_null", marker)}, Thens: []expr.Expr{e}, T: e.Type(),
	}
}

func boolConst(v bool) expr.Expr { return expr.Const{D: value.NewBool(v), T: boolType} }

// Test applies a unary boolean function such as is_null, is_false or not.
func Test(name string, e expr.Expr) expr.Expr { return Compare(name, e) }

// temporalHint is the hint for a use of now() in a materialized view that is not a temporal filter.
const temporalHint = "In a view, use now() only in WHERE, as a bound on a time: " +
	"ts > now() - INTERVAL '1 hour'."

// ReadsNow reports whether e calls now().
func ReadsNow(e expr.Expr) bool {
	found := false
	expr.Walk(e, func(e expr.Expr) bool {
		if c, ok := e.(*expr.Call); ok && c.Fn == times.NowFunc {
			found = true
		}
		return !found
	})
	return found
}
