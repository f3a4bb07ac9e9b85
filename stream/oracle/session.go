package oracle

import (
	"cmp"
	"slices"

	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// session gives each row an interval as long as the gap, and merges those that overlap.
func (e *evaluator) session(op int, n *plan.Session) ([]Row, []int64) {
	rows, m := e.node(n.Input)
	rows, history := e.inSessions(op, n, rows)
	fields := n.Input.Schema()
	byKey := map[string]sessions{}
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
		if missed.IsNull() || byKey[k].at(t.I, n.GapMicros).end > missed.I {
			byKey[k] = byKey[k].add(t.I, n.GapMicros)
			kept, parts = append(kept, r), append(parts, k)
		}
	}
	rows = e.consolidate(rows)
	sortByColumns(rows, []int{n.TimeCol}, nil, nil) // so that new sessions are appended
	for _, r := range rows {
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
		s := byKey[parts[i]].at(r.Vals[n.TimeCol].I, n.GapMicros)
		kind := fields[n.TimeCol].Type.Kind
		vals := append(slices.Clone(r.Vals), value.NewInt(kind, s.start),
			value.NewInt(kind, s.end-n.EndOffset()))
		out = append(out, e.row(vals, r.Weight))
		if s.end > w {
			least = min(least, s.start)
		}
	}
	if history != nil {
		return out, history.marks()
	}
	marks := none(len(fields) + 2)
	if w != window.None {
		marks[n.TimeCol], marks[len(fields)], marks[len(fields)+1] = least, least, w+1-n.EndOffset()
	}
	for _, c := range n.PartitionBy {
		marks[c] = max(marks[c], m[c])
	}
	return out, marks
}

// inSessions returns the rows of an input that sessions have accepted, and their history if they
// close at a frontier.
func (e *evaluator) inSessions(op int, n *plan.Session, input []Row) ([]Row, *SessionHistory) {
	if !n.AtFrontier || e.replay == nil {
		return input, nil
	}
	history := e.replay.sessions[e.number(n)]
	rows := history.Update(input)
	for _, r := range history.failed {
		e.fail(op, plan.BeyondReach, value.StateTooLarge, r)
	}
	return rows, history
}

// interval includes its start, but not its end.
type interval struct{ start, end int64 }

// sessions are disjoint intervals in ascending order.
type sessions []interval

func (s sessions) overlapping(with interval) (lo, hi int) {
	return equalRange(len(s), func(i int) int {
		switch {
		case s[i].end <= with.start:
			return -1
		case s[i].start >= with.end:
			return 1
		}
		return 0
	})
}

// at returns the session that contains time t, or else the one that t would form alone.
func (s sessions) at(t, gap int64) interval {
	if lo, hi := s.overlapping(interval{t, t + 1}); lo < hi {
		return s[lo]
	}
	return interval{t, t + gap}
}

func (s sessions) add(t, gap int64) sessions {
	merged := interval{t, t + gap}
	lo, hi := s.overlapping(merged)
	if lo < hi {
		merged = interval{min(t, s[lo].start), max(t+gap, s[hi-1].end)}
	}
	return slices.Replace(s, lo, hi, merged)
}
