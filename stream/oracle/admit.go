package oracle

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/window"
)

// admit returns the on-time rows, plus each late row whose bucket is not earlier than that of the
// watermark it missed or, for overlapping windows, than the first window that contains that
// watermark.
func (e *evaluator) admit(n *plan.Admit) ([]Row, []int64) {
	rows, m := e.node(n.OnTime)
	late, _ := e.node(n.Late)
	if n.TimeCol < 0 {
		return rows, m
	}
	width, kind := len(m), n.OnTime.Schema()[n.TimeCol].Type.Kind
	at := func(f expr.Expr, t int64) (int64, bool) {
		if f == nil {
			return t, true
		}
		d, err := expr.EvalRow(f, []value.Datum{value.NewInt(kind, t)}, e.in.Env)
		return d.I, err == nil && !d.IsNull()
	}
	allowing := func(w int64) int64 { return max(window.Before(w, n.Micros), value.MinTimestamp) }
	first := n.Bucket
	if n.Earliest != nil {
		first = n.Earliest
	}
	var out []Row
	add := func(r Row, effective, own value.Datum) {
		if r.Vals = slices.Clone(r.Vals[:width]); n.Earliest != nil {
			r.Vals = append(r.Vals, effective, own)
		}
		out = append(out, r)
	}
	for _, r := range rows {
		add(r, r.Vals[n.TimeCol], value.NullDatum)
	}
	for _, r := range late {
		t, missed := r.Vals[n.TimeCol], r.Vals[width]
		if missed.IsNull() || t.I >= allowing(missed.I) {
			add(r, t, value.NullDatum)
			continue
		}
		own, ok := at(n.Bucket, t.I)
		if open, known := at(first, allowing(missed.I)); ok && known && own >= open {
			add(r, value.NewInt(kind, allowing(missed.I)), value.NewInt(first.Type().Kind, own))
		}
	}
	marks := none(len(n.Schema()))
	if m[n.TimeCol] == window.None {
		return out, marks
	}
	w := allowing(m[n.TimeCol])
	if n.Earliest != nil {
		marks[width] = w
	} else if own, ok := at(n.Bucket, w); ok {
		marks[n.TimeCol] = min(w, window.LeastTime(own, func(t int64) (int64, bool) {
			return at(n.Bucket, t)
		}))
	} else {
		marks[n.TimeCol] = w
	}
	return out, marks
}
