package oracle

import (
	"math"
	"slices"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// View is what a materialized view holds, and what its error relation does.
type View struct {
	Rows, Errors []Row   // consolidated, ordered by their encoding
	Marks        []int64 // per column, window.None: none
}

// EvalViewOf evaluates a plan as the view def, whose key is the whole row if it names none. Key
// columns are canonical, and rows over the limits of keys and rows are errors (54000) of operator
// 0, "row". The view's options may allow keys of any length, and keep the values of key columns.
func EvalViewOf(def *catalog.Relation, n plan.Node, in Input) View {
	key, maxKey, maxRow := def.Key, row.MaxKey, row.MaxRow
	if def.LongKeys() {
		maxKey, maxRow = math.MaxInt, row.MaxViewRowBytes
	}
	in.Env.Limits = def.Limits()
	e := newEvaluator(in)
	rows, marks := e.node(n)
	fields := n.Schema()
	if len(key) == 0 {
		for i := range fields {
			key = append(key, i)
		}
	}
	var kept []Row
	for _, r := range rows {
		r.Vals = slices.Clone(r.Vals)
		keyed := make([]value.Datum, len(key))
		for i, c := range key {
			if !def.ExactValues() {
				r.Vals[c] = row.Canonical(fields[c].Type, r.Vals[c])
			}
			keyed[i] = r.Vals[c]
		}
		if len(row.AppendKeyDatums(nil, keyed)) > maxKey ||
			len(row.AppendRowDatums(nil, r.Vals)) > maxRow {
			e.fail(0, "row", value.StateTooLarge, r)
			continue
		}
		kept = append(kept, r)
	}
	return View{Rows: Consolidate(kept), Errors: Consolidate(e.errors), Marks: marks}
}
