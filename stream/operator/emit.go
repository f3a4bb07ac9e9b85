package operator

import (
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
	"weir/stream/window"
)

// Emit is EMIT ON WINDOW CLOSE: it holds rows back until the mark of their window end passes
// them and never retracts one. State: window end ++ row -> weight of the rows that wait. A row
// without a window end never leaves and is dropped.
//
// With allowed lateness a second input, without rows, has the mark that the stream alone gives
// the window end; the first input's stands behind it. Rows leave as the former passes them, and
// what changes between the two leaves at once, as a correction. Only the latter goes on.
type Emit struct {
	end     int
	passed  []int
	types   []value.Type
	waiting state.Runs
	// sessions, if set, is the frontier at which the sessions close whose ends the rows have.
	sessions  *Frontier
	endOffset int64
}

// NewEmit returns the operator for rows whose window end is column end.
func NewEmit(end int, types []value.Type) *Emit { return &Emit{end: end, types: types} }

// PassMarks passes on the marks of other columns than the window end. No waiting row may be below
// them.
func (e *Emit) PassMarks(cols []int) { e.passed = cols }

// ReleaseAt lets the row of a session leave when the session closes; see plan.Frontier.Prompt. The
// column of its end is endOffset before that end.
func (e *Emit) ReleaseAt(f *Frontier, endOffset int64) { e.sessions, e.endOffset = f, endOffset }

// Name implements Operator.
func (e *Emit) Name() string { return "emit_on_close" }

// Types implements Operator.
func (e *Emit) Types() []value.Type { return e.types }

// States implements Operator.
func (e *Emit) States() []state.Operator { return []state.Operator{&e.waiting} }

// Step implements Operator.
func (e *Emit) Step(ctx *Context, in []Delta) Delta {
	if b := in[0].Rows; b != nil {
		e.hold(ctx, b)
	}
	final := in[0].Mark(e.end)
	w := final
	for _, clock := range in[1:] {
		w = max(w, clock.Mark(e.end))
	}
	if e.sessions != nil && final != window.None {
		w = max(w, e.sessions.Mark()+1-e.endOffset)
	}
	if w == window.None {
		return Delta{}
	}
	var out Delta
	if final != window.None {
		out.Marks = make([]int64, len(e.types))
		for i := range out.Marks {
			out.Marks[i] = window.None
		}
		out.Marks[e.end] = final
		for _, col := range e.passed {
			out.Marks[col] = in[0].Mark(col)
		}
	}
	out.Rows = RowsOrNil(e.release(ctx, MarkKey(e.types[e.end].Kind, w)))
	return out
}

func (e *Emit) hold(ctx *Context, b *batch.Batch) {
	_, size := row.Bounds(b.Cols, b.Len)
	list, rows := ctx.NewEntries(b.Len, 11+size/max(b.Len, 1)), row.NewEncoder(b.Cols)
	key := []*value.Vec{b.Cols[e.end]}
	for i := range b.Len {
		if key[0].IsNull(i) {
			continue
		}
		list.Arena = row.AppendKey(list.Arena, key, i)
		list.Arena = rows.Append(list.Arena, i)
		list.Close(i, b.Weight(i))
	}
	ctx.Wrote(list.AddTo(&e.waiting))
}

// release takes the rows below bound out of the state: all at once, since each is counted as a row
// that is put out.
func (e *Emit) release(ctx *Context, bound []byte) *batch.Batch {
	b := batch.NewBuilder(e.types, 0)
	prefix, fixed, size := len(bound), batch.FixedBytes(e.types), int64(0)
	e.waiting.Version().Scan(nil, bound, func(key, value []byte) bool {
		size += max(fixed, int64(len(key)-prefix))
		ctx.Reserve(size)
		if err := row.DecodeRowInto(b.Cols, key[prefix:]); err != nil {
			panic("operator: own waiting row does not decode: " + err.Error())
		}
		b.Close(WeightOf(value))
		ctx.Bound(b.Len())
		return true
	})
	if b.Len() > 0 {
		e.waiting.FreeBelow(bound)
	}
	return b.Batch()
}
