package engine

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/window"
)

// Step runs one segment through every view, inputs before dependents. The result holds until
// Accept or Discard, one of which must follow.
func (e *Engine) Step(seg Segment) (*Result, error) {
	if e.busy {
		return nil, ErrOpen
	}
	e.busy = true
	views := e.views()
	deltas, moves := e.baseDeltas(seg, e.read(views))
	if seg.Freeing != nil && !moves {
		seg.Freeing = new(int64) // what waits to be forgotten waits for a step that all nodes make
	}
	res := &Result{}
	for len(views) > 0 {
		n := 1
		for n < len(views) && views[n].level == views[0].level {
			n++
		}
		e.stepLevel(views[:n], seg, deltas, res)
		views = views[n:]
	}
	slices.SortFunc(res.Views, func(a, b ViewResult) int { return cmp.Compare(a.ID, b.ID) })
	return res, nil
}

// read are the relations that views read, with the columns that they need; nil stands for all.
func (e *Engine) read(views []*view) map[uint32][]bool {
	out := map[uint32][]bool{}
	for _, v := range views {
		for _, id := range v.prog.Inputs {
			r := e.input(v, id)
			if r == nil {
				continue
			}
			switch need, seen := out[r.def.ID]; {
			case !r.def.Log() || v.scans[id] < r.def.Version:
				out[r.def.ID] = nil
			case !seen:
				out[r.def.ID] = make([]bool, len(r.types))
				fallthrough
			case need != nil:
				v.prog.Reads(id, out[r.def.ID])
			}
		}
	}
	return out
}

// baseDeltas joins the batches of each base relation that a view reads and takes the new watermarks
// over. Tables are consolidated once for all views; a log's rows are distinct already. moves tells
// whether there is anything that moves a view.
func (e *Engine) baseDeltas(seg Segment, read map[uint32][]bool) (
	out map[uint32]operator.Delta, moves bool,
) {
	out = map[uint32]operator.Delta{}
	moves = len(seg.Deltas) > 0 || e.Due(seg.BlockTime)
	for _, id := range slices.Sorted(maps.Keys(seg.Watermarks)) {
		r := e.rels[id]
		if r == nil {
			continue
		}
		moves = e.advance(r, seg.Watermarks[id]...) || moves
	}
	// A step that moves nothing leaves no trace: a node that has restarted may make one that the
	// others do not.
	if moves {
		for _, r := range e.histories() {
			e.advance(r, seg.BlockTime)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(seg.Deltas)) {
		r := e.rels[id]
		need, ok := read[id]
		if r == nil || !ok {
			continue
		}
		rows := batch.ConcatColumns(r.types, need, seg.Deltas[id]...)
		if r.def.Stored() {
			rows = rows.Consolidate()
		}
		out[id] = operator.Delta{Rows: emptyOr(rows)}
	}
	return out, moves
}

// advance moves the marks of a base relation, and reports whether it does: a watermark never moves
// back.
func (e *Engine) advance(r *relation, marks ...int64) (moves bool) {
	m, old := streamMarks(r, marks...), e.marks[r.def.ID]
	if m == nil {
		return false
	}
	for i := range m {
		if old != nil {
			m[i] = max(m[i], old[i])
		}
		moves = moves || old == nil || m[i] > old[i]
	}
	if moves {
		e.next[r.def.ID] = m
	}
	return moves
}

// stepLevel runs views that do not depend on each other, then joins their results in order.
func (e *Engine) stepLevel(
	views []*view, seg Segment, deltas map[uint32]operator.Delta, res *Result,
) {
	all := make([]attempt, len(views))
	for i, v := range views {
		if all[i].view = v; v.reason != "" {
			continue
		}
		if e.inputSuspended(v) {
			all[i].out.failed = ReasonInput
			continue
		}
		all[i].rows, all[i].errors = seg.Relations.Relation(v.id), seg.Relations.Relation(v.errors)
		all[i].source = func(id uint32) operator.Delta {
			r := e.input(v, id)
			d := deltas[r.def.ID]
			d.Marks = e.marksOf(r.def.ID)
			if v.fill != nil {
				d = v.fill.live(id, r, d)
			}
			return v.scans.adapt(id, r, d)
		}
	}
	e.runAhead(all, seg, deltas)
	for i := range all {
		if all[i].source != nil {
			e.inTurn(&all[i], seg)
		}
	}
	for i := range all {
		e.settle(all[i].view, all[i].out, deltas, res)
	}
}

// inTurn runs a view within what it may do, unless it has done that ahead.
func (e *Engine) inTurn(a *attempt, seg Segment) {
	var left, tooMuch int64
	if seg.Budget != nil {
		left = max(0, seg.Budget.Left(a.view.id))
		tooMuch = left + 1
	}
	switch {
	case a.ran && a.holds(seg, left):
		if seg.Freeing != nil {
			*seg.Freeing += a.left - a.freeing
		}
	case a.ran:
		a.view.prog.Circuit.Discard()
		fallthrough
	default:
		a.out = e.guard(a, seg, tooMuch)
	}
	if seg.Budget == nil {
		return
	}
	if a.out.failed == "" {
		left = a.out.res.Meter.Rows
	}
	seg.Budget.Spent(a.view.id, left)
}

// settle takes the outcome of one view over into the step.
func (e *Engine) settle(v *view, o outcome, deltas map[uint32]operator.Delta, res *Result) {
	switch {
	case v.reason != "":
		return
	case o.failed != "":
		v.prog.Circuit.Discard()
		e.suspend(v, o.failed)
		res.Suspensions = append(res.Suspensions, Suspension{v.id, o.failed})
		return
	}
	e.open = append(e.open, v)
	if o.res.Marks != nil {
		e.next[v.id] = o.res.Marks
	}
	res.Views = append(res.Views, o.res)
	deltas[v.id] = operator.Delta{Rows: emptyOr(o.res.Delta)}
	if v.errors != 0 {
		deltas[v.errors] = operator.Delta{Rows: emptyOr(o.res.ErrorDelta)}
	}
}

// outcome is what running one view gave: a result, or the reason of its failure.
type outcome struct {
	res    ViewResult
	forgot int64 // entries of state
	failed string
}

// guard runs a view's circuit and sinks. A failure is this view's alone, and the same at every
// validator: what a circuit does follows from rows and plan. Only trouble of this node's disk
// passes. tooMuch is as in operator.Context.
func (e *Engine) guard(a *attempt, seg Segment, tooMuch int64) (o outcome) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case invariant.Fault:
			panic(r)
		case operator.TooManyRows, operator.TooManyRounds:
			o = outcome{failed: ReasonBudget}
		default:
			o = outcome{failed: ReasonInternal}
		}
	}()
	return e.run(a, seg, tooMuch)
}

// SinkWork is how many units a row counts that a view writes, where calls count: it is hashed.
const SinkWork = 4

// run steps a view's circuit and nets its outputs against the stored relations.
func (e *Engine) run(a *attempt, seg Segment, tooMuch int64) outcome {
	v := a.view
	ctx := &operator.Context{
		Env:    fn.Env{Now: seg.BlockTime, Meter: fn.NewMeter(seg.CallWork, math.MaxInt64)},
		Errors: operator.NewErrors(), MaxRows: e.cfg.Limits.MaxStepRows, Wide: seg.Wide,
		Freeing: seg.Freeing, MeteredPatterns: seg.MeteredPatterns,
	}
	moved := e.drain(v, ctx)
	ctx.Inner, ctx.Done, ctx.TooMuch = 0, 0, tooMuch
	if tooMuch == 0 {
		tooMuch = math.MaxInt64
	}
	ctx.Env.Meter = fn.NewMeter(seg.CallWork, tooMuch-1).WithPatterns(seg.MeteredPatterns)
	out, work := v.prog.Circuit.Step(ctx, a.source)
	rows, sunk := out.Rows, ctx.Count(out.Rows)
	if len(moved) > 0 {
		if rows != nil {
			moved = append(moved, rows)
		}
		rows = batch.Concat(v.prog.Circuit.Types(), moved...)
	}
	if ctx.Env.Meter != nil {
		ctx.Afford(SinkWork * sunk) // before they are written
	}
	w := v.sink.Write(rows, a.rows, ctx.Errors)
	ew := v.errSink.Write(ctx.Errors.Rows(), a.errors, nil)
	written := ctx.Count(w.Delta)
	if sunk = min(sunk, written); len(moved) == 0 {
		sunk = written
	}
	if ctx.Env.Meter != nil {
		sunk = SinkWork*sunk + ctx.Env.Meter.Units
	}
	m := Meter{
		RowsIn: work.In, RowsOut: int64(w.Delta.Len), Rows: work.Rows + ctx.Inner + sunk,
		StateEntries: ctx.Entries, StateBytes: ctx.Bytes, Large: work.Large,
	}
	return outcome{forgot: ctx.Forgotten, res: ViewResult{
		ID: v.id, Changes: w.Changes, Delta: w.Delta,
		ErrorsID: v.errors, ErrorChanges: ew.Changes, ErrorDelta: ew.Delta,
		ErrorCount: ew.Weight, Marks: keepMarks(out.Marks), Meter: m,
		OverBudget: m.Rows > e.cfg.Limits.StepRows, Filling: v.fill != nil,
	}}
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
