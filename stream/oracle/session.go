package oracle

import (
	"cmp"
	"slices"

	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// session sorts the times of each partition and cuts them where the gap is reached.
func (e *evaluator) session(op int, n *plan.Session) ([]Row, []int64) {
	rows, m := e.node(n.Input)
	fields := n.Input.Schema()
	times := map[string][]int64{}
	var kept []Row
	var parts []string
	add := func(r Row, missed value.Datum) {
		t := r.Vals[n.TimeCol]
		if t.IsNull() || t.Infinite() != 0 {
			return
		}
		if t.I > value.MaxTimestamp-n.GapMicros {
			e.fail(op, "window_end", "22008", r)
			return
		}
		key := make([]value.Datum, len(n.PartitionBy))
		for i, c := range n.PartitionBy {
			key[i] = row.Canonical(fields[c].Type, r.Vals[c])
		}
		k := string(row.AppendKeyDatums(nil, key))
		if missed.IsNull() || endAt(times[k], t.I, n.GapMicros) > missed.I {
			times[k] = append(times[k], t.I)
			kept, parts = append(kept, r), append(parts, k)
		}
	}
	for _, r := range Consolidate(rows) {
		add(r, value.NullDatum)
	}
	w := m[n.TimeCol]
	least := w
	if width := len(fields); n.Late != nil {
		late, _ := e.node(n.Late)
		byOffset := func(a, b Row) int { return cmp.Compare(a.Vals[width+1].I, b.Vals[width+1].I) }
		for _, r := range slices.SortedFunc(slices.Values(late), byOffset) {
			add(Row{r.Vals[:width], r.Weight}, r.Vals[width])
		}
		least = min(w, max(window.Before(w, n.GapMicros-1), value.MinTimestamp))
	}
	var out []Row
	for i, r := range kept {
		start, end := around(times[parts[i]], r.Vals[n.TimeCol].I, n.GapMicros)
		kind := fields[n.TimeCol].Type.Kind
		vals := append(slices.Clone(r.Vals), value.NewInt(kind, start), value.NewInt(kind, end))
		out = append(out, e.row(vals, r.Weight))
		if end > w {
			least = min(least, start)
		}
	}
	marks := none(len(fields) + 2)
	if w != window.None {
		marks[n.TimeCol], marks[len(fields)], marks[len(fields)+1] = least, least, w+1
	}
	for _, c := range n.PartitionBy {
		marks[c] = max(marks[c], m[c])
	}
	return out, marks
}

// endAt returns the end of the session that contains time t, or t plus the gap if there is none.
func endAt(times []int64, t, gap int64) int64 {
	for _, x := range times {
		if x <= t && t-x < gap {
			_, end := around(times, x, gap)
			return end
		}
	}
	return t + gap
}

// around grows a session from time t until no other time is less than a gap away.
func around(times []int64, t, gap int64) (start, end int64) {
	start, end = t, t
	for grown := true; grown; {
		grown = false
		for _, x := range times {
			if x < start && start-x < gap {
				start, grown = x, true
			}
			if x > end && x-end < gap {
				end, grown = x, true
			}
		}
	}
	return start, end + gap
}
