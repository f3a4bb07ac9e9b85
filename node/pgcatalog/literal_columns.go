package pgcatalog

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/expr"
)

// checkColumns returns the columns that an encoded CHECK condition refers to, in ascending order.
func checkColumns(condition []byte) (out []int) {
	e, _, err := expr.DecodeExpr(condition)
	invariant.Check(err == nil, "a condition does not decode: %v", err)
	expr.Walk(e, func(e expr.Expr) bool {
		if c, ok := e.(expr.Column); ok && !slices.Contains(out, c.Index) {
			out = append(out, c.Index)
		}
		return true
	})
	slices.Sort(out)
	return out
}
