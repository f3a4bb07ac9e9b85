package pattern

import (
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// lateRunWork is the work of applying one run of late rows, besides the work of its rows.
const lateRunWork = 32

// AcceptLateRows gives the operator a second input with the late rows of a stream, as described in
// plan.Session. A closed session is then kept for one more gap, to reject the rows that fall in it.
func (s *Session) AcceptLateRows(stream uint32) { s.lateStream = stream }

// lagging returns the earliest time at which a new session can start under watermark w.
func (s *Session) lagging(w int64) int64 {
	if s.lateStream == 0 {
		return w
	}
	return min(w, max(window.Before(w, s.gap-1), value.MinTimestamp))
}

// apply passes the on-time rows to step, and then the admitted late rows. It returns the sum of
// the results.
//
// On-time rows can go first, even those that arrived after a late row: they are above the watermark
// that it missed, so they cannot reopen its session. Late rows that missed the same watermark
// cannot affect each other's admission either, so they are applied in runs.
func (s *Session) apply(
	ctx *operator.Context, in []operator.Delta, types []value.Type,
	step func(*operator.Context, *batch.Batch) *batch.Batch,
) *batch.Batch {
	var outs []*batch.Batch
	total := 0
	add := func(b *batch.Batch) {
		if b == nil {
			return
		}
		out := operator.RowsOrNil(step(ctx, b))
		if out == nil {
			return
		}
		if outs, total = append(outs, out), total+out.Len; len(outs) > 1 {
			ctx.Bound(total)
		}
	}
	add(s.openChanges(ctx, in[0].Rows))
	if s.lateStream != 0 && in[1].Rows != nil {
		late := in[1].Rows
		for from, to := 0, 0; from < late.Len; from = to {
			w := s.missed(late, from)
			for to < late.Len && s.missed(late, to) == w {
				to++
			}
			ctx.Charge(lateRunWork+int64(to-from), 0)
			add(s.admitted(ctx, late, from, to, w))
		}
	}
	switch len(outs) {
	case 0:
		return nil
	case 1:
		return outs[0]
	}
	ctx.Charge(int64(total), 0)
	return operator.RowsOrNil(batch.Concat(types, outs...).Consolidate())
}

// missed returns the watermark of the time column that late row i missed, or window.None.
func (s *Session) missed(late *batch.Batch, i int) int64 {
	if col := late.Cols[len(s.in)]; !col.IsNull(i) {
		return col.Ints[i]
	}
	return window.None
}

// admitted returns those of the late rows from..to-1 whose session is open at watermark w, without
// their two extra columns. It records the others as left out.
func (s *Session) admitted(
	ctx *operator.Context, late *batch.Batch, from, to int, w int64,
) *batch.Batch {
	parts := make([]*value.Vec, len(s.parts))
	for i, c := range s.parts {
		parts[i] = late.Cols[c]
	}
	var sel []int32
	var part []byte
	for i := from; i < to; i++ {
		part = row.AppendKey(part[:0], parts, i)
		if t := late.Cols[s.time].Ints[i]; t >= w || s.openAt(part, t, w) {
			sel = append(sel, int32(i))
		} else {
			ctx.LeaveOut(operator.LateRow{Stream: s.lateStream, Offset: late.Cols[len(s.in)+1].Ints[i]})
		}
	}
	if len(sel) == 0 {
		return nil
	}
	out := late.Select(sel)
	out.Cols = out.Cols[:len(s.in):len(s.in)]
	return out
}

// openAt reports whether the session that contains time t is open at watermark w. If the partition
// has no such session, it is the one that a row at t would begin.
func (s *Session) openAt(part []byte, t, w int64) bool {
	if t < value.MinTimestamp {
		return false
	}
	cur := s.open.Version().Cursor()
	cur.Seek(appendTime(part, s.in[s.time].Kind, t+1))
	if cur.Back() {
		if _, end, ok := cur.Under(part); ok && t < operator.KeyTime(end) {
			return operator.KeyTime(end) > w
		}
	}
	return t > window.Before(w, s.gap)
}
