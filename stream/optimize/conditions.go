package optimize

import (
	"strings"

	"weir/stream/expr"
)

// conjuncts flattens AND, from left to right.
func conjuncts(e expr.Expr) (out []expr.Expr) {
	and, ok := e.(*expr.And)
	if !ok {
		return []expr.Expr{e}
	}
	for _, a := range and.Args {
		out = append(out, conjuncts(a)...)
	}
	return out
}

// function returns the name of a call without its argument types.
func function(c *expr.Call) string {
	name, _, _ := strings.Cut(string(c.Fn), "(")
	return name
}

// comparesWithConstant recognises a call with two arguments: a column and a constant, in any order.
func comparesWithConstant(e expr.Expr) (col expr.Column, op string, ok bool) {
	c, ok := e.(*expr.Call)
	if !ok || len(c.Args) != 2 {
		return col, "", false
	}
	for i, a := range c.Args {
		_, constant := c.Args[1-i].(expr.Const)
		if col, ok = a.(expr.Column); ok && constant {
			return col, function(c), true
		}
	}
	return col, "", false
}
