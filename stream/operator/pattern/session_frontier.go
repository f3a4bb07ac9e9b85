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
func (s *Session) CloseAt(f *operator.Frontier, splits, fullReach bool) {
	s.frontier, s.splits, s.fullReach = f, splits, fullReach
	f.AddFloor(s.inputFloor)
}

// inputFloor returns the earliest time of a late row that the operator must see. With full reach,
// one just below the floor can fail.
func (s *Session) inputFloor() int64 {
	floor := s.bounds.Get(floorBound)
	if s.fullReach && floor != window.None {
		return max(window.Before(floor, s.gap), value.MinTimestamp)
	}
	return floor
}

// furthest returns the time that is plan.MaxSessionReach gaps below the frontier.
func (s *Session) furthest() int64 {
	reach := min(s.gap, math.MaxInt64/plan.MaxSessionReach) * plan.MaxSessionReach
	return max(window.Before(s.frontier.Mark(), reach), value.MinTimestamp)
}

// oldestStart returns the earliest start of an open session, but at most the frontier, or with full
// reach the furthest time.
func (s *Session) oldestStart(ctx *operator.Context) int64 {
	w := s.frontier.Mark()
	if s.fullReach {
		return s.earliestOpen(ctx, w, s.furthest())
	}
	return s.earliestOpen(ctx, w, w)
}

// advance moves the bounds up to the frontier, frees closed sessions, and returns the watermarks.
func (s *Session) advance(ctx *operator.Context) []int64 {
	w := s.frontier.Mark()
	if w == window.None {
		return nil
	}
	start := s.oldestStart(ctx)
	reach := max(s.bounds.Get(reachBound), window.Before(start, s.gap-1), s.furthest())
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
	s.oldestStart(ctx)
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
		switch place := s.place(part, t, next); {
		case place == beyondReach && want > 0:
			ctx.Errors.Add(s.op, plan.BeyondReach, value.StateTooLarge, b.Cols, i, want)
			weight = 0
		case place != inOpen:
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

// placement is where a late row belongs.
type placement uint8

const (
	inOpen      placement = iota // in an open session, and in no closed one
	inClosed                     // in a closed session, or in one that would be closed
	beyondReach                  // at the start of an open session, which cannot move that far
)

// place returns where a row at time t belongs. next is the time of a later row that is about to be
// added.
func (s *Session) place(part []byte, t, next int64) placement {
	w := s.frontier.Mark()
	switch {
	case t >= w:
		return inOpen
	case t < s.inputFloor():
		return inClosed
	}
	ending := func(end int64) placement {
		if end > w {
			return inOpen
		}
		return inClosed
	}
	cur := s.open.Version().Cursor()
	cur.Seek(row.AppendKeyDatum(slices.Clip(part), value.NewInt(s.in[s.time].Kind, t+1)))
	if before := cur; before.Back() {
		if _, end, ok := before.Under(part); ok && t < operator.KeyTime(end) {
			// One that ends at or before the reach may have been freed, and so must not matter.
			if !s.fullReach || operator.KeyTime(end) > s.furthest() {
				return ending(operator.KeyTime(end))
			}
		}
	}
	beyond := t < s.bounds.Get(reachBound)
	if beyond && !s.fullReach {
		return inClosed
	}
	key, end, ok := cur.Under(part)
	extends := ok && operator.KeyTime(key[len(part):]) < t+s.gap
	switch {
	case beyond && extends && operator.KeyTime(end) > w:
		return beyondReach
	case extends:
		return ending(operator.KeyTime(end))
	case !beyond && t+s.gap > next:
		return inOpen
	}
	return ending(t + s.gap)
}
