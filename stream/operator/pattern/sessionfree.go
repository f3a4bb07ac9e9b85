package pattern

import (
	"bytes"
	"math"
	"slices"

	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// sessionStarts is the run of starts. Closed sessions may wait there to be forgotten, before the
// first open one.
type sessionStarts struct {
	state.Runs
	passed int64 // no open session starts before it; only saves time
}

// Discard implements state.Operator.
func (s *sessionStarts) Discard() {
	s.Runs.Discard()
	s.passed = 0
}

// Load implements state.Operator.
func (s *sessionStarts) Load(next func() (key, value []byte, ok bool)) error {
	s.passed = 0
	return s.Runs.Load(next)
}

// has reports whether a session is there.
func (s *sessionStarts) has(start, part []byte) bool {
	key, cur := slices.Concat(start, part), s.Version().Cursor()
	cur.Seek(key)
	got, _ := cur.Entry()
	return bytes.Equal(got, key)
}

// leastStart is the least start of a session that is open at mark w, at most w.
func (s *Session) leastStart(ctx *operator.Context, w int64) int64 {
	cur := s.starts.Version().Cursor()
	if ctx.Freeing != nil && s.starts.passed != 0 {
		cur.Seek(appendTime(nil, s.in[s.time].Kind, s.starts.passed))
	}
	least := w
	for ; ; cur.Next() {
		key, end := cur.Entry()
		if key == nil || operator.KeyTime(key) >= w {
			break
		}
		if ctx.Freeing == nil || s.isOpen(key, end, w) {
			least = operator.KeyTime(key)
			break
		}
	}
	s.starts.passed = least
	return least
}

// isOpen reports whether a session of starts is open at mark w. One of version 1 has its end
// elsewhere, unless no row can come to its partition.
func (s *Session) isOpen(key, end []byte, w int64) bool {
	if bytes.Equal(end, operator.Present) {
		at := slices.Concat(key[operator.TimeBytes:], key[:operator.TimeBytes])
		s.open.Version().ProbeSorted([][]byte{at}, func(_ int, v []byte) { end = v })
	}
	return end != nil && operator.KeyTime(end) > w
}

// free drops what no later row can touch: partitions below the mark of their first column, and
// sessions that are closed, ends last, since they lead to the others.
func (s *Session) free(ctx *operator.Context, in operator.Delta) {
	if s.first {
		if w := in.Mark(s.parts[0]); w != window.None {
			bound := operator.MarkKey(s.in[s.parts[0]].Kind, w)
			ctx.Free(&s.rows, bound)
			ctx.Free(&s.open, bound)
		}
	}
	w := in.Mark(s.time)
	if !s.timed || w == window.None {
		return
	}
	bound := row.AppendKeyDatum(nil, value.NewInt(s.in[s.time].Kind, w+1))
	expired, end := ctx.Expired(&s.ends, bound)
	if len(expired) > 0 {
		closed := operator.NewEntries(len(expired), 32)
		for _, key := range expired {
			closed.Arena = append(closed.Arena, key[operator.TimeBytes:]...)
			closed.Close(0, 1)
		}
		s.drop(ctx, operator.Keyed{Entries: closed, Order: closed.Sorted()}.Keys())
		ctx.Free(&s.ends, end)
	}
}

// drop frees sessions, each given as partition ++ start, in order: as much of them as may go.
func (s *Session) drop(ctx *operator.Context, closed [][]byte) {
	var gone, rows, starts operator.ChangeList
	s.rows.Version().AnnounceKeys(closed)
	cur := s.rows.Version().Cursor()
	ends := make([]int64, len(closed))
	s.open.Version().ProbeSorted(closed, func(i int, end []byte) {
		if ends[i] = math.MinInt64; end != nil { // else freed with its partition
			ends[i] = operator.KeyTime(end)
		}
	})
	most := ctx.MayForget()
	left := most
	for i := 0; i < len(closed) && left > 0; i++ {
		key := closed[i]
		part := key[:len(key)-operator.TimeBytes]
		for cur.Seek(key); left > 0; cur.Next() {
			k, _, ok := cur.Under(part)
			if !ok || operator.KeyTime(k[len(part):]) >= ends[i] {
				break
			}
			rows.Remove(k)
			left--
		}
		known := ends[i] != math.MinInt64
		if left > 0 && known {
			gone.Remove(key)
			left--
		}
		if left > 0 && (known || s.starts.has(key[len(part):], part)) {
			starts.Remove(key[len(part):], part)
			left--
		}
	}
	s.rows.Apply(rows.Sorted())
	s.open.Apply(gone.Sorted())
	s.starts.Apply(starts.Sorted())
	ctx.Forgot(most - left)
}
