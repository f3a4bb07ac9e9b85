package pattern

import (
	"bytes"
	"math"
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// The times in Session.bounds. Neither ever decreases.
const (
	// reachBound is the earliest time of a late row outside the open sessions. Sessions that end after
	// it are kept, so that such a row is never added to a closed session.
	reachBound = iota
	// floorBound is the earliest time of any row that can still change.
	floorBound
)

// CloseAt makes sessions close at a frontier instead of the input's watermark, and accept the late
// changes of open sessions; see plan.Session. splits says that the input can retract rows.
func (s *Session) CloseAt(f *operator.Frontier, splits bool) {
	s.frontier, s.splits = f, splits
	f.AddFloor(func() int64 { return s.bounds.Get(floorBound) })
}

// advance moves the bounds up to the frontier, frees closed sessions, and returns the watermarks.
func (s *Session) advance(ctx *operator.Context) []int64 {
	w := s.frontier.Mark()
	if w == window.None {
		return nil
	}
	start := s.earliestOpen(ctx, w, w)
	furthest := window.Before(w, min(s.gap, math.MaxInt64/plan.MaxSessionReach)*plan.MaxSessionReach)
	reach := max(s.bounds.Get(reachBound), window.Before(start, s.gap-1), furthest, value.MinTimestamp)
	floor := min(reach, start)
	s.bounds.Set(ctx, reach, floor)
	s.freeClosed(ctx, reach)
	out, n := slices.Repeat([]int64{window.None}, len(s.types)), len(s.in)
	out[s.time], out[n], out[n+1] = floor, floor, w+1
	if s.splits && floor <= window.Before(w, s.gap) {
		out[n+1] = floor + s.gap
	}
	out[n+1] -= s.early
	return out
}

// openChanges returns the changes of a late pass that belong to open sessions, or nil.
func (s *Session) openChanges(ctx *operator.Context, b *batch.Batch) *batch.Batch {
	if b == nil || s.frontier == nil || !s.frontier.Late() {
		return b
	}
	// After a restart, no earlier pass may have set what rewind charges from.
	s.earliestOpen(ctx, s.frontier.Mark(), s.frontier.Mark())
	d := s.encode(ctx, b, true)
	out := batch.NewBuilder(s.in, len(d.Order))
	var last []byte
	var next int64 // the earliest time of the rows that have been added to the partition last
	for _, at := range slices.Backward(d.Order) {
		key, part, i := d.Entries.Key(at), d.Group(at), int(d.Entries.Rows[at])
		if last == nil || !bytes.Equal(part, last) {
			last, next = part, math.MaxInt64
		}
		ctx.Again(len(key))
		t, want := b.Cols[s.time].Ints[i], d.Entries.Weights[at]
		weight := want
		switch {
		case !s.joinsOpen(part, t, next):
			weight = 0
		case want < 0: // the row may have been left out
			weight = 0
			s.rows.Version().ProbeSorted([][]byte{key}, func(_ int, stored []byte) {
				weight = max(want, -operator.WeightOf(stored))
			})
		default:
			next = t
			s.starts.rewind(ctx, s.in[s.time].Kind, t)
		}
		if s.frontier.Lose(int(max(want-weight, weight-want))); weight != 0 {
			out.AddFrom(b.Cols, i, weight)
		}
	}
	return operator.RowsOrNil(out.Batch())
}

// joinsOpen reports whether a row at time t would be in an open session, and in no closed one. next
// is the time of a later row that is about to be added.
func (s *Session) joinsOpen(part []byte, t, next int64) bool {
	w := s.frontier.Mark()
	if t >= w || t < s.bounds.Get(floorBound) {
		return t >= w
	}
	cur := s.open.Version().Cursor()
	cur.Seek(row.AppendKeyDatum(slices.Clip(part), value.NewInt(s.in[s.time].Kind, t+1)))
	if before := cur; before.Back() {
		if _, end, ok := before.Under(part); ok && t < operator.KeyTime(end) {
			return operator.KeyTime(end) > w
		}
	}
	if t < s.bounds.Get(reachBound) {
		return false
	}
	if key, end, ok := cur.Under(part); ok && operator.KeyTime(key[len(part):]) < t+s.gap {
		return operator.KeyTime(end) > w
	}
	return t+s.gap > min(w, next)
}
