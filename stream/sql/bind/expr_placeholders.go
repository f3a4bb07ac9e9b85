package bind

import (
	"weir/stream/expr"
)

// Base indexes of placeholder columns. Until the nodes that compute them are built, aggregate
// calls, GROUPING calls, calls of locf and interpolate, window function calls and the columns of
// set-returning functions are represented by column references with an index from their base on.
const (
	aggBase      = 1 << 30
	groupingBase = aggBase + 1<<28
	fillBase     = groupingBase + 1<<27
	overBase     = aggBase + 1<<29
	setBase      = overBase + 1<<28
)

// setsIn returns the indexes, relative to setBase, of the set-returning function columns that e
// reads.
func setsIn(e expr.Expr) []int {
	var out []int
	for _, c := range expr.Columns(e) {
		if c >= setBase {
			out = append(out, c-setBase)
		}
	}
	return out
}
