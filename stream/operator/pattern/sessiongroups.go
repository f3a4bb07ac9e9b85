package pattern

import (
	"bytes"

	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/operator/group"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// SessionGroups fuses a Session over an append-only input with the aggregate that groups by
// session. It stores no rows. Instead, each session stores a partial result for each call after its
// end time, and sessions that merge combine their partial results. The cost of a row is therefore
// independent of the length of its session, and the operator emits one retraction and one insertion
// per session rather than per row.
//
// It has the states of a Session, except for the one that holds rows.
type SessionGroups struct {
	sessions *Session
	groupBy  []int // columns of Session's output: partition columns, window_start or window_end
	types    []value.Type
	now, old []group.Merger // accumulators of the session being built, and of one being merged into it
	meter    operator.AggregateMeter
}

// NewSessionGroups returns the fused operator. It returns nil if a call cannot be merged, or if
// equal values of a partition column can differ in representation. The arguments of the calls must
// be columns of the session's input.
func NewSessionGroups(s *Session, groupBy []int, calls []group.Call) *SessionGroups {
	g := &SessionGroups{sessions: s, groupBy: groupBy}
	for _, c := range groupBy {
		if g.types = append(g.types, s.types[c]); s.types[c].VariableBesideJSONB() {
			return nil
		}
	}
	for _, c := range calls {
		c.Meter = &g.meter
		m := group.NewMerger(c, s.in)
		if m == nil {
			return nil
		}
		g.types = append(g.types, c.Type)
		g.now, g.old = append(g.now, m), append(g.old, group.NewMerger(c, s.in))
	}
	return g
}

// Name implements Operator.
func (g *SessionGroups) Name() string { return "session_aggregate" }

// Types implements Operator.
func (g *SessionGroups) Types() []value.Type { return g.types }

// States implements Operator.
func (g *SessionGroups) States() []state.Operator { return g.sessions.States()[1:] }

// Step implements Operator.
func (g *SessionGroups) Step(ctx *operator.Context, in []operator.Delta) operator.Delta {
	out := operator.Delta{Rows: g.sessions.apply(ctx, in, g.types, g.step)}
	if marks := g.sessions.finish(ctx, in[0]); marks != nil {
		for i := range g.types {
			if out.Marks = append(out.Marks, window.None); i < len(g.groupBy) {
				out.Marks[i] = marks[g.groupBy[i]]
			}
		}
	}
	return out
}

func (g *SessionGroups) step(ctx *operator.Context, b *batch.Batch) *batch.Batch {
	g.meter.Begin(ctx)
	defer g.meter.End()
	d := g.sessions.encode(ctx, b, false)
	d.PrefetchEntries(g.sessions.open.Version())
	w := &groupWalk{
		SessionGroups: g, ctx: ctx, d: d, open: g.sessions.open.Version().Cursor(),
		out: batch.NewBuilder(g.types, len(d.Order)/2),
	}
	for i := 0; i < len(d.Order); {
		i = w.cluster(i)
	}
	w.writes.apply(ctx, g.sessions)
	rows := w.out.Batch()
	for i := range g.groupBy {
		if g.types[i].Variable() {
			rows.Cols[i] = operator.CanonicalVec(rows.Cols[i], rows.Len)
		}
	}
	return rows
}

// groupWalk iterates over a delta in order of partition and time.
type groupWalk struct {
	*SessionGroups
	ctx        *operator.Context
	d          operator.Keyed
	open       state.Cursor
	out        *batch.Builder
	writes     sessionWrites
	arena      []byte
	start, end int64 // bounds of the session being built
}

// cluster builds the session that contains entry i, by merging all new rows and stored sessions
// that are connected to it. It returns the index of the first entry after that session.
func (w *groupWalk) cluster(i int) int {
	s, b, first := w.sessions, w.d.Batch, w.d.Order[i]
	key, row := w.d.Entries.Key(first), int(w.d.Entries.Rows[first])
	part, times := key[:len(key)-operator.TimeBytes], b.Cols[s.time].Ints
	w.start, w.end = times[row], times[row]+s.gap
	for _, m := range w.now {
		m.Reset()
	}
	w.open.Seek(key)
	if before := w.open; before.Back() {
		if k, v, ok := before.Under(part); ok && operator.KeyTime(v) > w.start {
			w.absorb(part, k, v, row)
		}
	}
	for {
		if k, v, ok := w.open.Under(part); ok && operator.KeyTime(k[len(part):]) < w.end {
			w.absorb(part, k, v, row)
			w.open.Next()
			continue
		}
		if i == len(w.d.Order) {
			break
		}
		at := w.d.Order[i]
		r := int(w.d.Entries.Rows[at])
		if times[r] >= w.end || !bytes.HasPrefix(w.d.Entries.Key(at), part) {
			break
		}
		for _, m := range w.now {
			m.AddTimes(b.Cols, r, w.d.Entries.Weights[at])
		}
		w.end, i = max(w.end, times[r]+s.gap), i+1
	}
	kind, from := s.in[s.time].Kind, len(w.arena)
	w.arena = appendTime(appendTime(w.arena, kind, w.start), kind, w.end)
	for _, m := range w.now {
		w.arena = m.Append(w.arena)
		w.ctx.Reserve(int64(len(w.arena)))
	}
	made := w.arena[from:len(w.arena):len(w.arena)]
	w.writes.put(w.ctx, s, part, made[:operator.TimeBytes], made[operator.TimeBytes:])
	w.emit(w.now, row, w.start, w.end, 1)
	return i
}

// absorb merges a stored session into the one being built. row is any input row of the same
// partition.
func (w *groupWalk) absorb(part, key, stored []byte, row int) {
	start, end := operator.KeyTime(key[len(part):]), operator.KeyTime(stored)
	w.start, w.end = min(w.start, start), max(w.end, end)
	rest := stored[operator.TimeBytes:]
	if len(rest) > fn.FreeBytes {
		w.ctx.Load(len(rest))
	}
	for c, m := range w.old {
		rest = m.Load(rest)
		w.now[c].Merge(m)
	}
	w.writes.remove(w.sessions, part, key[len(part):], stored[:operator.TimeBytes])
	w.emit(w.old, row, start, end, -1)
}

func (w *groupWalk) emit(calls []group.Merger, row int, start, end, weight int64) {
	w.ctx.Bound(w.out.Len() + 1)
	for i, c := range w.groupBy {
		switch c - len(w.sessions.in) {
		case 0:
			w.out.Cols[i].AppendInt(start)
		case 1:
			w.out.Cols[i].AppendInt(end - w.sessions.early)
		default:
			w.out.Cols[i].AppendFrom(w.d.Batch.Cols[c], row)
		}
	}
	for i, m := range calls {
		d, err := m.Result()
		if err != nil { // overflow needs weights larger than any possible row count
			panic(operator.TooManyRows{})
		}
		w.out.Cols[len(w.groupBy)+i].AppendDatum(d)
	}
	w.out.Close(weight)
}
