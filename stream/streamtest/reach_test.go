package streamtest

import (
	setfn "weir/stream/fn"
	"weir/stream/plan"
)

// maxReach limits the number of rows in any subplan of a generated view, because the oracle takes
// quadratic time for window functions.
const maxReach = 4000

// maxSeries limits the magnitude of a generated number, except for numbers so large that
// generate_series rejects them.
const maxSeries = 20

// notLong reduces a number that would make generate_series return many rows.
func notLong(v int64) int64 {
	if v > -setfn.MaxSetRows && v < setfn.MaxSetRows {
		return v % maxSeries
	}
	return v
}

// cut removes steps from the end of a history until its views cannot exceed maxReach rows.
func (h *history) cut() {
	for len(h.steps) > 1 && h.reach() > maxReach {
		h.steps = h.steps[:len(h.steps)-1]
	}
}

// reach returns an upper bound on the rows of any subplan of any view after all steps.
func (h *history) reach() (most int) {
	rows := map[uint32]int{}
	for _, s := range h.steps {
		for _, tx := range s.txs {
			rows[tx.relation] += len(tx.rows)
		}
	}
	for _, v := range h.views {
		rows[v.id] = reach(v.plan, rows, &most)
	}
	return most
}

// reach returns an upper bound on the rows of a plan, given the row count of each relation. It
// raises *most to the bound of its largest subplan.
func reach(n plan.Node, rows map[uint32]int, most *int) int {
	sum, product := 0, 1
	for _, c := range n.Children() {
		in := reach(c, rows, most)
		sum, product = sum+in, product*max(in, 1)
	}
	out := sum
	switch n := n.(type) {
	case *plan.Scan:
		out = rows[n.Relation]
	case *plan.Values:
		out = len(n.Rows)
	case *plan.Join:
		if !n.Kind.Half() {
			out = sum + product
		}
	case *plan.Flatten:
		out = sum * maxSeries
	case *plan.Window:
		out = sum * int((n.SizeMicros+n.SlideMicros-1)/n.SlideMicros)
	}
	*most = max(*most, out)
	return out
}
