package scope

import (
	"weir/stream/expr"
)

// Base indexes of placeholder columns. Until the nodes that compute them are built, aggregate
// calls, GROUPING calls, window function calls and the columns of set-returning functions are
// represented by column references with an index at or above their base.
const (
	AggBase      = 1 << 30
	GroupingBase = AggBase + 1<<28
	OverBase     = AggBase + 1<<29
	SetBase      = OverBase + 1<<28
)

// SetsIn returns the indexes, relative to SetBase, of the set-returning function columns that e
// reads.
func SetsIn(e expr.Expr) []int {
	var out []int
	for _, c := range expr.Columns(e) {
		if c >= SetBase {
			out = append(out, c-SetBase)
		}
	}
	return out
}
