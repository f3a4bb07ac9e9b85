package pattern

import (
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// SessionExpression names the end of a session in the error relation.
const SessionExpression = "window_end"

// Session appends window_start and window_end to every row: rows of a partition belong to one
// session while each follows the one before by less than the gap. A NULL time drops a row; one
// whose session would end after the last timestamp is an error (22008).
//
//	delta, by partition and time ─► sessions that a changed time touches ─► their rows, old and new
//	                                  └─► -row(old session) +row(new session)
//
// A changed time t touches the sessions with start < t + gap and end > t: at most two. Rows that
// are next to each other and less than a gap apart always share a session, so the rows of touched
// sessions and of the delta together make up whole new sessions, and no others change.
//
// States, all keyed by row encodings in which the partition column that carries a mark, if any,
// comes first:
//
//	rows      partition ++ time ++ row  -> weight
//	sessions  partition ++ start        -> end
//	ends      end ++ partition ++ start -> 1      if time carries a mark
//	starts    start ++ partition        -> end    if time carries a mark; 1 under version 1
//
// With mark W of time, a session with end <= W is closed: the next row of its partition comes a
// gap or more after its last. Its entries are freed. The mark of window_end is W + 1; that of
// window_start and of time is the least start of a session that is open, W when none is: rows
// before it are in closed sessions. See sessionfree.go.
type Session struct {
	op     int
	parts  []int // partition columns in key order
	time   int
	gap    int64
	early  int64 // window_end and its mark are this much before the end of a session
	timed  bool  // time carries a mark
	first  bool  // so does parts[0]
	in     []value.Type
	types  []value.Type
	rows   state.Runs
	open   state.Runs
	ends   state.Runs
	starts sessionStarts

	lateStream uint32 // the stream whose late rows are the second input, or 0; see sessionlate.go

	// These are used instead if sessions close at a frontier; see session_frontier.go.
	frontier          *operator.Frontier
	splits, fullReach bool
	bounds            operator.Register
}

// NewSession returns sessions of a gap in microseconds over column time; op is its number in the
// error relation. timed says that time carries a mark; first is the position in parts of a column
// that does, -1: none.
func NewSession(
	op int, parts []int, first, time int, gap int64, timed bool, in []value.Type,
) *Session {
	s := &Session{
		op: op, time: time, gap: gap, timed: timed, first: first >= 0, in: in,
		types:  append(append([]value.Type{}, in...), in[time], in[time]),
		starts: sessionStarts{passed: window.None, accepted: window.None},
	}
	if first >= 0 {
		s.parts = append(s.parts, parts[first])
	}
	for i, c := range parts {
		if i != first {
			s.parts = append(s.parts, c)
		}
	}
	return s
}

// EndEarly subtracts an offset from window_end and its mark; see plan.Session.
func (s *Session) EndEarly(offset int64) { s.early = offset }

// Name implements Operator.
func (s *Session) Name() string { return "session" }

// Types implements Operator.
func (s *Session) Types() []value.Type { return s.types }

// States implements Operator.
func (s *Session) States() []state.Operator {
	states := []state.Operator{&s.rows, &s.open, &s.ends, &s.starts}
	if s.frontier != nil {
		states = append(states, &s.bounds)
	}
	return states
}

// Step implements Operator.
func (s *Session) Step(ctx *operator.Context, in []operator.Delta) operator.Delta {
	out := operator.Delta{Rows: s.apply(ctx, in, s.types, s.step)}
	out.Marks = s.finish(ctx, in[0])
	return out
}

// finish frees state at the end of a step, and returns the output's marks.
func (s *Session) finish(ctx *operator.Context, in operator.Delta) []int64 {
	if s.frontier != nil {
		return s.advance(ctx)
	}
	s.free(ctx, in)
	return s.outMarks(ctx, in)
}

func (s *Session) step(ctx *operator.Context, b *batch.Batch) *batch.Batch {
	d := s.encode(ctx, b, true)
	if len(d.Order) == 0 {
		return nil
	}
	d.PrefetchEntries(s.open.Version())
	d.PrefetchEntries(s.rows.Version())
	w := sessionWalk{
		s: s, d: d, ctx: ctx, found: batch.NewBuilder(s.in, len(d.Order)),
		open: s.open.Version().Cursor(), rows: s.rows.Version().Cursor(),
	}
	for i := 0; i < len(d.Order); {
		i = w.cluster(i)
	}
	ctx.Wrote(d.AddTo(&s.rows))
	s.settle(ctx, &w)
	return w.assemble(b)
}

// encode writes partition ++ time for every row, and with whole the row, each of which is then
// there once; cuts are where the time starts. A row whose time has no end a gap later is an error.
func (s *Session) encode(ctx *operator.Context, b *batch.Batch, whole bool) operator.Keyed {
	ctx.Sorting(b)
	k := operator.Keyed{
		Batch: b, Entries: operator.NewEntries(b.Len, 64), Cuts: make([]uint32, 0, b.Len),
	}
	parts := make([]*value.Vec, len(s.parts))
	for i, c := range s.parts {
		parts[i] = b.Cols[c]
	}
	for i := range b.Len {
		if t := b.Cols[s.time].Datum(i); t.IsNull() || t.Infinite() != 0 {
			continue
		}
		if b.Cols[s.time].Ints[i] > value.MaxTimestamp-s.gap {
			ctx.Errors.Add(s.op, SessionExpression, value.ErrTimestampRange.SQLState, b.Cols, i,
				b.Weight(i))
			continue
		}
		start := len(k.Entries.Arena)
		k.Entries.Arena = row.AppendKey(k.Entries.Arena, parts, i)
		k.Cuts = append(k.Cuts, uint32(len(k.Entries.Arena)-start))
		k.Entries.Arena = row.AppendKeyColumn(k.Entries.Arena, b.Cols[s.time], i)
		if whole {
			k.Entries.Arena = row.AppendRow(k.Entries.Arena, b.Cols, i)
		}
		k.Entries.Close(i, b.Weight(i))
	}
	if k.Order = k.Entries.Sorted(); whole {
		k.Order = k.Entries.Net(k.Order)
	}
	return k
}

func (s *Session) outMarks(ctx *operator.Context, in operator.Delta) []int64 {
	if in.Marks == nil {
		return nil
	}
	out := make([]int64, len(s.types))
	for i := range out {
		out[i] = window.None
	}
	if w := in.Mark(s.time); s.timed && w != window.None {
		start, n := s.earliestOpen(ctx, w, s.lagging(w)), len(s.in)
		out[s.time], out[n], out[n+1] = start, start, w+1-s.early
	}
	for _, c := range s.parts {
		out[c] = max(out[c], in.Marks[c])
	}
	return out
}
