package engine

import (
	"math"

	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/failure"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/state"
	"weir/stream/window"
)

// Prices of the work that views do. All but SinkWork apply only to metered steps. They are
// calibrated so that a unit takes roughly the same time whatever it is spent on.
const (
	// SinkWork is the work for hashing a row that a view writes. It applies if function calls are
	// metered.
	SinkWork = 4
	// ViewUnitBytes is the number of bytes that a view may use per unit of its work budget.
	ViewUnitBytes = 64
	// ViewCallWeight is the work that a view is charged for one unit of function calls.
	ViewCallWeight = 3
	// StoreWork is the work per row, in addition to SinkWork, for each Merkle tree that stores it.
	StoreWork = 6
	// StepWork is the fixed work of running a view in a step.
	StepWork = 16
	// TreeWork is the fixed work of modifying a Merkle tree, which copies a path to its root.
	TreeWork = 32
	// ExtentWork is charged, as bytes, for each extent of operator state in which a step seeks. It
	// covers reading the extent from disk, and holding it until the block ends.
	ExtentWork = 256
	// LegacyExtentWork replaces it under legacy.CheapScatteredKeys.
	LegacyExtentWork = 128
	// SmallViewEntries is the entry count up to which a view pays for no extents.
	SmallViewEntries = 2048
)

// outcome is the result of running one view, or the reason why it failed.
type outcome struct {
	res      ViewResult
	freed    int64 // number of state entries freed
	failed   string
	panicked *invariant.Panic // set with ReasonInternal
}

// contain recovers a panic in the work of one view and records it as that view's failure. It must
// be deferred. Every validator sees the same failure, because a circuit's behaviour depends only on
// its plan and input rows. Storage faults are local to the node and are re-raised.
func (o *outcome) contain() {
	switch r := recover().(type) {
	case nil:
	case operator.TooManyRows, operator.TooManyRounds, operator.TooManyDuplicates:
		*o = outcome{failed: ReasonBudget}
	case missingRows:
		*o = outcome{failed: ReasonFailedRows}
	default:
		*o = outcome{failed: ReasonInternal, panicked: invariant.Contain(r)}
	}
}

// guard runs a view's circuit and sinks, converting panics into failures. tooMuch is the value for
// operator.Context.TooMuch.
func (e *Engine) guard(a *attempt, seg Segment, tooMuch int64) (o outcome) {
	defer o.contain()
	return e.run(a, seg, tooMuch)
}

// begin creates the operator context for a view's step and drains the rows that have become due
// through the passage of time. It returns both.
func (e *Engine) begin(v *view, seg Segment, tooMuch int64) (*operator.Context, []*batch.Batch) {
	ctx := &operator.Context{
		Env:    fn.Env{Now: seg.BlockTime, Meter: fn.NewMeter(seg.CallWork, math.MaxInt64)},
		Errors: operator.NewErrors(), MaxRows: e.cfg.Limits.MaxStepRows, Rules: seg.Rules,
		Freeing: seg.Freeing, NullForFailedAggregates: v.rules.Has(legacy.FailedMatchAggregateIsNull),
	}
	ctx.Env.Limits = fn.LimitsFor(v.sink.LongKeys) // as in catalog.Relation.Limits
	patterns := !seg.Rules.Has(legacy.UnmeteredPatterns)
	if seg.metered {
		ctx.TooMuch = tooMuch
		ctx.Cost = operator.Cost{
			MaxBytes: max(1, (tooMuch-1)*ViewUnitBytes), CallWeight: ViewCallWeight, Work: StepWork,
		}
		ctx.Env.Meter = fn.NewMeter(seg.CallWork, (tooMuch-1)/ViewCallWeight).WithPatterns(patterns)
		ctx.Env.Meter.Detailed = true
		ctx.Env.Meter.Inputs = !seg.Rules.Has(legacy.CheapFailedCasts)
		ctx.Errors.ChargeTo(ctx)
		if !seg.Rules.Has(legacy.UnmeteredSeeks) && e.StateEntries(v.id) > SmallViewEntries {
			price := int64(ExtentWork)
			if seg.Rules.Has(legacy.CheapScatteredKeys) {
				price = LegacyExtentWork
			}
			v.meterSeeks(&state.Meter{
				Charge:   func(n int) { ctx.Charge(0, int64(n)*price*ViewUnitBytes) },
				Prefetch: int(min(tooMuch, math.MaxInt32) * state.ExtentBytes / price),
			})
		}
		return ctx, e.drain(v, ctx)
	}
	moved := e.drain(v, ctx) // free of charge
	ctx.Inner, ctx.Done, ctx.TooMuch = 0, 0, tooMuch
	if tooMuch == 0 {
		tooMuch = math.MaxInt64
	}
	ctx.Env.Meter = fn.NewMeter(seg.CallWork, tooMuch-1).WithPatterns(patterns)
	return ctx, moved
}

// meterSeeks sets the meter of all states of the view.
func (v *view) meterSeeks(m *state.Meter) {
	for _, s := range v.prog.Circuit.States() {
		state.RunsOf(s).Meter(m)
	}
}

// run steps a view's circuit and computes the net changes to the view's stored rows and errors.
func (e *Engine) run(a *attempt, seg Segment, tooMuch int64) outcome {
	v := a.view
	e.observeGroups(v)
	defer v.meterSeeks(nil)
	ctx, moved := e.begin(v, seg, tooMuch)
	drained := ctx.Done - ctx.Inner
	out, work := e.stepCircuit(a, ctx)
	v.heir.inheritErrors(ctx, a)
	v.discardErrorsOfOtherPeriods(ctx)
	rows, sunk := out.Rows, ctx.Count(out.Rows)
	if len(moved) > 0 {
		if rows != nil {
			moved = append(moved, rows)
		}
		rows = batch.Concat(v.prog.Circuit.Types(), moved...)
	}
	if seg.metered {
		ctx.CountDuplicates(ctx.Errors.Rows())
		ctx.StoreDuplicates(v.prog.Duplicates)
		sunk = ctx.Count(rows)
		chargeStore(ctx, rows, 1+seg.indexes(v.id))
		chargeStore(ctx, ctx.Errors.Rows(), 1)
		if rows != nil { // an index decodes the whole row
			ctx.Parse(&batch.Batch{Cols: keyColumns(e.rels[v.id], rows), Len: rows.Len}, 1)
			ctx.Parse(rows, seg.indexes(v.id))
		}
	}
	if ctx.Env.Meter != nil {
		ctx.Afford(SinkWork * sunk) // check the budget before writing
	}
	cost := ctx.Work() + SinkWork*sunk
	lookups := lookupMeter{price: seg.Lookups, limit: tooMuch - 1}
	w := v.sink.Write(rows, lookups.on(v.id, a.rows), ctx.Errors)
	cost += e.compare(ctx, a, w.Delta)
	ew := v.errSink.Write(ctx.Errors.Rows(), lookups.on(v.errors, a.errors), nil)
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
	if m.Cost = m.Rows; seg.metered {
		m.Cost = max(cost, ctx.Cost.Bytes/ViewUnitBytes, lookups.work)
	}
	return outcome{freed: ctx.Forgotten, res: ViewResult{
		ID: v.id, Changes: w.Changes, Delta: w.Delta,
		ErrorsID: v.errors, ErrorChanges: ew.Changes, ErrorDelta: ew.Delta,
		ErrorCount: ew.Weight, LeftOut: int64(len(ctx.LeftOut)), Marks: nonEmptyMarks(out.Marks),
		Meter:      m,
		OverBudget: m.Rows > e.cfg.Limits.StepRows, Filling: v.fill != nil,
	}}
}

// discardErrorsOfOtherPeriods forgets the rows that have failed in a query whose results for them
// the view would discard. That depends only on the row, so a retraction meets the same fate.
func (v *view) discardErrorsOfOtherPeriods(ctx *operator.Context) {
	if v.periods == nil {
		return
	}
	t := *v.periods
	t.Env, t.Pay = ctx.Env, func(work int64) bool {
		ctx.Charge(work, 0)
		return true
	}
	ctx.Errors.Keep(func(op int64, input string) bool { return t.Affects(failure.Result, op, input) })
}

// chargeStore charges for writing rows to the given number of trees: the relation's own and those
// of its indexes.
func chargeStore(ctx *operator.Context, rows *batch.Batch, trees int64) {
	if rows != nil {
		ctx.Charge(trees*(TreeWork+StoreWork*int64(rows.Len)),
			trees*batch.StoredByteWeight*rows.MeteredBytes())
	}
}

func (s *Segment) indexes(view uint32) int64 {
	if s.Indexes == nil {
		return 0
	}
	return int64(s.Indexes(view))
}

// nonEmptyMarks returns m, or nil if no column in it has a watermark.
func nonEmptyMarks(m []int64) []int64 {
	for _, w := range m {
		if w != window.None {
			return m
		}
	}
	return nil
}
