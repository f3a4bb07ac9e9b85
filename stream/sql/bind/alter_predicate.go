package bind

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
)

// predicateReads reports whether the predicate of a partial index reads a column.
func (c *alteration) predicateReads(x *catalog.Index, column int) bool {
	return reads(c.old.Condition(x), column)
}

// reads reports whether an encoded predicate, which may be nil, reads a column.
func reads(where []byte, column int) bool {
	if where == nil {
		return false
	}
	e, _, err := expr.DecodeExpr(where)
	invariant.Check(err == nil, "the condition of an index does not decode: %v", err)
	return slices.Contains(expr.Columns(e), column)
}
