package oracle

import (
	"weir/stream/plan"
	"weir/stream/value"
)

// This file exposes single operators, so that package lineage can follow rows through a plan
// without defining the semantics of any operator a second time.

// Apply evaluates the operator at the root of n over the given rows of its inputs, without
// watermarks. Rows that fail are left out.
func Apply(n plan.Node, inputs ...[]Row) []Row {
	e := &evaluator{given: map[plan.Node][]Row{}}
	e.in.Env.Limits = ProofLimits
	for i, child := range n.Children() {
		e.given[child] = inputs[i]
	}
	rows, _ := e.eval(n)
	return rows
}

// Matches reports whether a join pairs two rows.
func Matches(n *plan.Join, left, right []value.Datum) bool {
	var e evaluator
	e.in.Env.Limits = ProofLimits
	return e.pairs(0, n, Row{left, 1}, Row{right, 1})
}

// Compare orders two rows by sort keys, and then by the columns in ties.
func Compare(keys []plan.SortKey, ties []int, a, b []value.Datum) int {
	return order(keys, ties, Row{Vals: a}, Row{Vals: b})
}

// Partition is one partition of the input of window functions.
type Partition struct{ p *partition }

// NewPartition returns the partition with the given rows, which must be in order.
func NewPartition(n *plan.Over, rows [][]value.Datum) Partition {
	return Partition{newPartition(n, rows, ProofLimits)}
}

// Results returns the values of the window functions for row i. ok is false if one of them fails.
func (w Partition) Results(i int) (results []value.Datum, ok bool) {
	for call := range w.p.n.Calls {
		d, err := w.p.call(call, i)
		if err != nil {
			return nil, false
		}
		results = append(results, d)
	}
	return results, true
}

// Uses reports whether the results for row i are computed from row k.
func (w Partition) Uses(i, k int) bool {
	for call := range w.p.n.Calls {
		if w.p.uses(call, i, k) {
			return true
		}
	}
	return false
}

func (p *partition) uses(call, i, k int) bool {
	c := p.n.Calls[call]
	switch c.Func {
	case plan.OverRowNumber:
		return k < i
	case plan.OverRank, plan.OverDenseRank:
		return p.group[k] < p.group[i]
	case plan.OverPercentRank, plan.OverCumeDist, plan.OverNtile:
		return true
	case plan.OverLag, plan.OverLead: // the rows in between decide which row is reached
		by, away := int64(1), int64(p.away(call, i, k))
		if len(c.Args) > 1 {
			by = p.rows[i][c.Args[1]].I
		}
		if c.Func == plan.OverLag {
			away = -away
		}
		skipped := c.IgnoreNulls && p.rows[k][c.Args[0]].IsNull()
		return !skipped && min(0, by) <= away && away <= max(0, by)
	}
	return p.inFrame(c.Frame, i, k)
}
