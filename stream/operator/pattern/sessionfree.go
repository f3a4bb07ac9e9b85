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

// sessionStarts is the state that indexes sessions by start time. Closed sessions that are waiting
// to be freed may precede the first open one.
type sessionStarts struct {
	state.Runs
	// No open session starts before passed. It is window.None after a restart, and the same on all
	// nodes only after a call of earliestOpen.
	passed, accepted int64
}

// rewindCalls is the price, in function calls, of a closed session that must be passed again.
const rewindCalls = 8

// rewind moves passed back to a late row at time t, and charges for the sessions in between. Late
// rows that come and go could otherwise make a block pass them any number of times.
func (s *sessionStarts) rewind(ctx *operator.Context, kind value.Kind, t int64) {
	if t >= s.passed {
		return
	}
	from, to := appendTime(nil, kind, t), appendTime(nil, kind, s.passed)
	s.Version().Unmetered().Scan(from, to, func(_, _ []byte) bool {
		ctx.Surcharge(rewindCalls)
		return true
	})
	s.passed = t
}

// Accept implements state.Operator.
func (s *sessionStarts) Accept() {
	s.Runs.Accept()
	s.accepted = s.passed
}

// Discard implements state.Operator.
func (s *sessionStarts) Discard() {
	s.Runs.Discard()
	s.passed = s.accepted
}

// Load implements state.Operator.
func (s *sessionStarts) Load(next func() (key, value []byte, ok bool)) error {
	s.passed, s.accepted = window.None, window.None
	return s.Runs.Load(next)
}

// has reports whether the index contains the given session.
func (s *sessionStarts) has(start, part []byte) bool {
	key, cur := slices.Concat(start, part), s.Version().Cursor()
	cur.Seek(key)
	got, _ := cur.Entry()
	return bytes.Equal(got, key)
}

// earliestOpen returns the earliest start of any session that is open at watermark w, but at most
// least.
func (s *Session) earliestOpen(ctx *operator.Context, w, least int64) int64 {
	cur := s.starts.Version().Unmetered().Cursor() // a node that has restarted does not seek
	if ctx.Freeing != nil && s.starts.passed != window.None {
		cur.Seek(appendTime(nil, s.in[s.time].Kind, s.starts.passed))
	}
	for ; ; cur.Next() {
		key, end := cur.Entry()
		if key == nil || operator.KeyTime(key) >= least {
			break
		}
		if ctx.Freeing == nil && s.lateStream == 0 && s.frontier == nil || s.isOpen(key, end, w) {
			least = operator.KeyTime(key)
			break
		}
	}
	s.starts.passed = least
	return least
}

// isOpen reports whether a session in the start index is open at watermark w. Entries written by
// protocol version 1 do not contain the end, so it is looked up in the open sessions. It is missing
// there only if the partition can receive no more rows.
func (s *Session) isOpen(key, end []byte, w int64) bool {
	if bytes.Equal(end, operator.Present) {
		at := slices.Concat(key[operator.TimeBytes:], key[:operator.TimeBytes])
		// After a restart, a node looks up sessions that the others have passed.
		s.open.Version().Unmetered().ProbeSorted([][]byte{at}, func(_ int, v []byte) { end = v })
	}
	return end != nil && operator.KeyTime(end) > w
}

// free deletes the state that no future row can affect: partitions whose first column is below its
// watermark, and closed sessions. The index by end time is deleted last, because it is used to find
// the other entries.
func (s *Session) free(ctx *operator.Context, in operator.Delta) {
	if s.first {
		if w := in.Mark(s.parts[0]); w != window.None {
			bound := operator.MarkKey(s.in[s.parts[0]].Kind, w)
			ctx.Free(&s.rows, bound)
			ctx.Free(&s.open, bound)
		}
	}
	if w := in.Mark(s.time); s.timed && w != window.None {
		s.freeClosed(ctx, s.lagging(w))
	}
}

// freeClosed deletes the sessions that end at or before a time.
func (s *Session) freeClosed(ctx *operator.Context, until int64) {
	bound := row.AppendKeyDatum(nil, value.NewInt(s.in[s.time].Kind, until+1))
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

// drop frees the given sessions, up to the freeing allowance. closed holds their keys, partition ++
// start, in ascending order.
func (s *Session) drop(ctx *operator.Context, closed [][]byte) {
	var sessions, rows, starts operator.ChangeList
	s.rows.Version().PrefetchKeys(closed)
	cur := s.rows.Version().Cursor()
	ends := make([]int64, len(closed))
	s.open.Version().ProbeSorted(closed, func(i int, end []byte) {
		if ends[i] = math.MinInt64; end != nil { // otherwise it was freed with its partition
			ends[i] = operator.KeyTime(end)
		}
	})
	allowance := ctx.FreeAllowance()
	left := allowance
	for i := 0; i < len(closed) && left > 0; i++ {
		key := closed[i]
		part := key[:len(key)-operator.TimeBytes]
		for cur.Seek(key); left > 0; cur.Next() {
			k, v, ok := cur.Under(part)
			if !ok || operator.KeyTime(k[len(part):]) >= ends[i] {
				break
			}
			rows.Remove(k)
			left -= ctx.FreeWeight(k, v)
		}
		known := ends[i] != math.MinInt64
		if left > 0 && known {
			sessions.Remove(key)
			left -= ctx.FreeWeight(key, nil)
		}
		if left > 0 && (known || s.starts.has(key[len(part):], part)) {
			starts.Remove(key[len(part):], part)
			left -= ctx.FreeWeight(key, nil)
		}
	}
	s.rows.Apply(rows.Sorted())
	s.open.Apply(sessions.Sorted())
	s.starts.Apply(starts.Sorted())
	ctx.CountFreed(allowance - left)
}
