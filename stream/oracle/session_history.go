package oracle

import (
	"maps"
	"math"
	"slices"

	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// SessionHistory follows the input of a plan.Session with AtFrontier through its late changes.
type SessionHistory struct {
	Node *plan.Session
	// Partial says that the input lacks some partitions, whose open sessions may lower the bounds.
	Partial bool

	input, rows            []Row // the last input, and those of its rows that sessions have accepted
	failed                 []Row // beyond the reach
	begun, advanced        bool
	frontier, reach, floor int64
}

func (h *SessionHistory) partition(r Row) string {
	var key []byte
	for _, c := range h.Node.PartitionBy {
		key = row.AppendKeyDatum(key, r.Vals[c])
	}
	return string(key)
}

// timed reports whether a row can be in a session.
func (h *SessionHistory) timed(r Row) bool {
	t := r.Vals[h.Node.TimeCol]
	return !t.IsNull() && t.Infinite() == 0 && t.I <= value.MaxTimestamp-h.Node.GapMicros
}

func (h *SessionHistory) sessions() map[string]sessions {
	out := map[string]sessions{}
	for _, r := range h.rows {
		if k := h.partition(r); h.timed(r) {
			out[k] = out[k].add(r.Vals[h.Node.TimeCol].I, h.Node.GapMicros)
		}
	}
	return out
}

// Advance moves the frontier.
func (h *SessionHistory) Advance(frontier int64) {
	if !h.advanced {
		h.advanced, h.reach, h.floor = true, window.None, window.None
	}
	if h.frontier = frontier; frontier == window.None {
		return
	}
	gap, start := h.Node.GapMicros, frontier
	//weir:unordered a minimum does not depend on order
	for _, list := range h.sessions() {
		for _, s := range list {
			if s.end > frontier {
				start = min(start, s.start)
			}
		}
	}
	furthest := window.Before(frontier,
		min(gap, math.MaxInt64/plan.MaxSessionReach)*plan.MaxSessionReach)
	if h.reach = max(h.reach, furthest, value.MinTimestamp); !h.Partial && !h.Node.FullReach {
		h.reach = max(h.reach, window.Before(start, gap-1))
	}
	h.floor = min(h.reach, start)
}

// inputFloor returns the earliest time of a late change that can be applied or fail.
func (h *SessionHistory) inputFloor() int64 {
	if h.Node.FullReach && h.floor != window.None {
		return max(window.Before(h.floor, h.Node.GapMicros), value.MinTimestamp)
	}
	return h.floor
}

// beyondReach reports whether a row at time t would move the start of an open one of the sessions
// below the reach. The closed sessions below the reach are forgotten.
func (h *SessionHistory) beyondReach(of sessions, t int64) bool {
	lo, hi := of.overlapping(interval{t, t + h.Node.GapMicros})
	i := slices.IndexFunc(of[lo:hi], func(s interval) bool { return s.end > h.reach })
	return h.Node.FullReach && t < h.reach && i >= 0 && t < of[lo+i].start && of[lo+i].end > h.frontier
}

// Update takes the input after one more transaction, and returns the rows that are in sessions. The
// first input must have no changes that can affect a closed session.
func (h *SessionHistory) Update(input []Row) []Row {
	delta := slices.Clone(input)
	for _, r := range h.input {
		delta = append(delta, Row{r.Vals, -r.Weight})
	}
	if h.input, delta = input, Consolidate(delta); !h.begun || len(delta) == 0 {
		h.begun, h.rows = true, append(h.rows, delta...)
		return slices.Clone(h.rows)
	}
	byTime := []plan.SortKey{{Col: h.Node.TimeCol, Desc: true}}
	sortByColumns(delta, nil, byTime, nil)
	gap, before := h.Node.GapMicros, h.sessions()
	all := maps.Clone(before)
	for _, r := range delta {
		k, t := h.partition(r), r.Vals[h.Node.TimeCol].I
		if h.timed(r) {
			if r.Weight > 0 && h.beyondReach(before[k], t) {
				h.failed = append(h.failed, r)
			}
			lo, hi := all[k].overlapping(interval{t, t + gap})
			touched, joined := all[k][lo:hi], slices.Clone(all[k]).add(t, gap)
			inside := len(touched) > 0 && touched[0].start <= t
			closed := func(s interval) bool { return s.end <= h.frontier }
			if slices.ContainsFunc(touched, closed) || closed(joined.at(t, gap)) ||
				t < h.reach && !inside {
				continue
			}
			if r.Weight > 0 {
				all[k] = joined
			}
		}
		h.rows = append(h.rows, r)
	}
	// A retraction has no effect if its row was left out.
	h.rows = slices.DeleteFunc(Consolidate(h.rows), func(r Row) bool { return r.Weight < 0 })
	return slices.Clone(h.rows)
}

// marks returns the watermarks of the sessions.
func (h *SessionHistory) marks() []int64 {
	width := plan.Width(h.Node.Input)
	out := none(width + 2)
	if !h.advanced || h.frontier == window.None {
		return out
	}
	out[h.Node.TimeCol], out[width], out[width+1] = h.floor, h.floor, h.frontier+1
	if gap := h.Node.GapMicros; !plan.Derive(h.Node.Input).AppendOnly &&
		h.floor <= window.Before(h.frontier, gap) {
		out[width+1] = h.floor + gap
	}
	out[width+1] -= h.Node.EndOffset()
	return out
}
