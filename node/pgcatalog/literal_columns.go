package pgcatalog

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/expr"
)

// mentioned are the columns that the condition of a CHECK mentions, in their order.
func mentioned(condition []byte) (out []int) {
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
