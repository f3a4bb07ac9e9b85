package oracle

import (
	"slices"

	"weir/stream/plan"
	"weir/stream/row"
)

// setOp counts each row on both sides.
func (e *evaluator) setOp(n *plan.SetOp) ([]Row, []int64) {
	left, lm := e.node(n.Left)
	right, rm := e.node(n.Right)
	lf, rf := plan.Derive(n.Left).Frozen, plan.Derive(n.Right).Frozen
	marks := none(len(lm))
	for c := range marks {
		if lf[c] && rf[c] {
			marks[c] = min(lm[c], rm[c])
		}
	}
	fields := n.Schema()
	counts := func(rows []Row) []Row {
		out := make([]Row, len(rows))
		for i, r := range rows {
			vals := slices.Clone(r.Vals)
			for c, f := range fields {
				vals[c] = row.Canonical(f.Type, vals[c])
			}
			out[i] = e.row(vals, r.Weight)
		}
		return e.consolidate(out)
	}
	times, all := counts(right), make([]int, len(fields))
	for c := range all {
		all[c] = c
	}
	sortByColumns(times, all, nil, nil)
	var out []Row
	for _, l := range counts(left) {
		r := int64(0)
		for i, end := lookUp(times, all, l, all); i < end; i++ {
			r += times[i].Weight
		}
		switch {
		case n.Except && n.All:
			l.Weight -= r
		case n.All:
			l.Weight = min(l.Weight, r)
		case (r > 0) != n.Except:
			l.Weight = 1
		default:
			l.Weight = 0
		}
		if l.Weight > 0 {
			out = append(out, l)
		}
	}
	return out, marks
}
