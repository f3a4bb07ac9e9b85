package plan

import (
	"slices"

	"weir/stream/expr"
)

// InputColumn returns the input and its column from which column c of a node comes unchanged, if
// dropping the input's rows by that value drops exactly the node's rows with it. Otherwise it
// returns the column -1.
func InputColumn(n Node, c int) (input, column int) {
	switch n := n.(type) {
	case *Filter, *Sort:
		return 0, c
	case *Project:
		if from, ok := n.Exprs[c].(expr.Column); ok {
			return 0, from.Index
		}
	case *Flatten:
		if c < Width(n.Input) {
			return 0, c
		}
	case *Aggregate:
		if c < len(n.GroupBy) {
			return 0, n.GroupBy[c]
		}
	case *TopN:
		if slices.Contains(n.PartitionBy, c) {
			return 0, c
		}
	case *Over:
		if slices.Contains(n.PartitionBy, c) {
			return 0, c
		}
	case *Join:
		if width := Width(n.Left); c < width && n.Kind != FullJoin {
			return 0, c
		} else if n.Kind == InnerJoin {
			return 1, c - width
		}
	}
	return 0, -1
}
