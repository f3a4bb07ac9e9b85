package oracle

import (
	"slices"

	"weir/stream/plan"
	"weir/stream/value"
)

// asof sorts the right rows of each key by preference: by time, then by the whole visible row, then
// by their encoding. The first one that qualifies for a left row is its match.
func (e *evaluator) asof(n *plan.Asof) ([]Row, []int64) {
	left, lm := e.node(n.Left)
	right, rm := e.node(n.Right)
	marks := none(len(lm) + len(rm))
	back := n.Op == plan.AsofGE || n.Op == plan.AsofGT
	if back {
		marks[n.LeftTime] = min(lm[n.LeftTime], rm[n.RightTime])
	}
	right = e.consolidate(right)
	byTime := []plan.SortKey{{Col: n.RightTime, Desc: back, NullsFirst: true}}
	sortByColumns(right, n.RightKeys, byTime, plan.Visible(n.Right.Schema()))
	var out []Row
	for _, l := range left {
		var best []value.Datum
		lo, hi := lookUpEqual(right, n.RightKeys, l, n.LeftKeys)
		at := lo + search(hi-lo, func(i int) bool { return qualifies(n, l, right[lo+i]) })
		if at < hi {
			best = right[at].Vals
		}
		if best == nil && n.Outer {
			best = make([]value.Datum, len(rm))
		}
		if best != nil {
			out = append(out, e.row(append(slices.Clone(l.Vals), best...), l.Weight))
		}
	}
	return out, marks
}

func qualifies(n *plan.Asof, l, r Row) bool {
	x, y := l.Vals[n.LeftTime], r.Vals[n.RightTime]
	if x.IsNull() || y.IsNull() {
		return false
	}
	switch c := value.Compare(x, y); n.Op {
	case plan.AsofGE:
		return c >= 0
	case plan.AsofGT:
		return c > 0
	case plan.AsofLE:
		return c <= 0
	default:
		return c < 0
	}
}
