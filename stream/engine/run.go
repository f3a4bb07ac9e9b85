package engine

import (
	"math"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/window"
)

// Prices of the work of views. All but the first hold in metered steps, where they make a unit take
// about as long whatever it is spent on.
const (
	// SinkWork is how many units a row counts that a view writes, where calls count: it is hashed.
	SinkWork = 4
	// ViewUnitBytes is how many bytes a view may use for each unit of work that it has.
	ViewUnitBytes = 64
	// ViewCallWeight is how many units of a view one unit of function calls counts as.
	ViewCallWeight = 3
	// StoreWork is what a row counts beside SinkWork for each tree that stores it.
	StoreWork = 6
	// StepWork is the work of running a view at all.
	StepWork = 16
	// TreeWork is the work of changing a tree at all: a path to its root is copied.
	TreeWork = 32
)

// outcome is what running one view gave: a result, or the reason of its failure.
type outcome struct {
	res      ViewResult
	forgot   int64 // entries of state
	failed   string
	panicked *invariant.Panic // set with ReasonInternal
}

// contain is deferred around the work of one view. A failure is this view's alone, and the same at
// every validator: what a circuit does follows from rows and plan. Only storage faults pass.
func (o *outcome) contain() {
	switch r := recover().(type) {
	case nil:
	case operator.TooManyRows, operator.TooManyRounds:
		*o = outcome{failed: ReasonBudget}
	default:
		*o = outcome{failed: ReasonInternal, panicked: invariant.Contain(r)}
	}
}

// guard runs a view's circuit and sinks. tooMuch is as in operator.Context.
func (e *Engine) guard(a *attempt, seg Segment, tooMuch int64) (o outcome) {
	defer o.contain()
	return e.run(a, seg, tooMuch)
}

// begin moves the rows of a view that are due, and returns them with the context of its step.
func (e *Engine) begin(v *view, seg Segment, tooMuch int64) (*operator.Context, []*batch.Batch) {
	ctx := &operator.Context{
		Env:    fn.Env{Now: seg.BlockTime, Meter: fn.NewMeter(seg.CallWork, math.MaxInt64)},
		Errors: operator.NewErrors(), MaxRows: e.cfg.Limits.MaxStepRows, Wide: seg.Wide,
		Freeing: seg.Freeing, MeteredPatterns: seg.MeteredPatterns,
	}
	if seg.Metered {
		ctx.TooMuch = tooMuch
		ctx.Cost = operator.Cost{
			MaxBytes: max(1, (tooMuch-1)*ViewUnitBytes), CallWeight: ViewCallWeight, Work: StepWork,
		}
		ctx.Env.Meter = fn.NewMeter(seg.CallWork, (tooMuch-1)/ViewCallWeight).
			WithPatterns(seg.MeteredPatterns)
		ctx.Env.Meter.Detailed = true
		ctx.Errors.ChargeTo(ctx)
		return ctx, e.drain(v, ctx)
	}
	moved := e.drain(v, ctx)
	ctx.Inner, ctx.Done, ctx.TooMuch = 0, 0, tooMuch
	if tooMuch == 0 {
		tooMuch = math.MaxInt64
	}
	ctx.Env.Meter = fn.NewMeter(seg.CallWork, tooMuch-1).WithPatterns(seg.MeteredPatterns)
	return ctx, moved
}

// run steps a view's circuit and nets its outputs against the stored relations.
func (e *Engine) run(a *attempt, seg Segment, tooMuch int64) outcome {
	v := a.view
	ctx, moved := e.begin(v, seg, tooMuch)
	drained := ctx.Done - ctx.Inner
	out, work := v.prog.Circuit.Step(ctx, a.source)
	rows, sunk := out.Rows, ctx.Count(out.Rows)
	if len(moved) > 0 {
		if rows != nil {
			moved = append(moved, rows)
		}
		rows = batch.Concat(v.prog.Circuit.Types(), moved...)
	}
	if seg.Metered {
		sunk = ctx.Count(rows)
		chargeStore(ctx, rows, 1+seg.indexes(v.id))
		chargeStore(ctx, ctx.Errors.Rows(), 1)
	}
	if ctx.Env.Meter != nil {
		ctx.Afford(SinkWork * sunk) // before they are written
	}
	cost := ctx.Work() + SinkWork*sunk
	w := v.sink.Write(rows, a.rows, ctx.Errors)
	ew := v.errSink.Write(ctx.Errors.Rows(), a.errors, nil)
	written := ctx.Count(w.Delta)
	if sunk = min(sunk, written); len(moved) == 0 {
		sunk = written
	}
	if ctx.Env.Meter != nil {
		sunk = SinkWork*sunk + ctx.Env.Meter.Plain()
	}
	m := Meter{
		RowsIn: work.In, RowsOut: int64(w.Delta.Len), Rows: drained + work.Rows + ctx.Inner + sunk,
		StateEntries: ctx.Entries, StateBytes: ctx.Bytes, Large: work.Large,
	}
	if m.Cost = m.Rows; seg.Metered {
		m.Cost = max(cost, ctx.Cost.Bytes/ViewUnitBytes)
	}
	return outcome{forgot: ctx.Forgotten, res: ViewResult{
		ID: v.id, Changes: w.Changes, Delta: w.Delta,
		ErrorsID: v.errors, ErrorChanges: ew.Changes, ErrorDelta: ew.Delta,
		ErrorCount: ew.Weight, LeftOut: int64(len(ctx.LeftOut)), Marks: keepMarks(out.Marks), Meter: m,
		OverBudget: m.Rows > e.cfg.Limits.StepRows, Filling: v.fill != nil,
	}}
}

// chargeStore charges for writing rows to some trees: that of a relation, and those of its indexes.
func chargeStore(ctx *operator.Context, rows *batch.Batch, trees int64) {
	if rows != nil {
		ctx.Charge(trees*(TreeWork+StoreWork*int64(rows.Len)), trees*batch.KeptWeight*rows.MeteredBytes())
	}
}

func (s *Segment) indexes(view uint32) int64 {
	if s.Indexes == nil {
		return 0
	}
	return int64(s.Indexes(view))
}

// keepMarks drops marks that say nothing.
func keepMarks(m []int64) []int64 {
	for _, w := range m {
		if w != window.None {
			return m
		}
	}
	return nil
}
