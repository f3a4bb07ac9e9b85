package engine

import (
	"cmp"
	"maps"
	"slices"

	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/operator"
)

// Step runs one segment through every view, inputs before dependents. The result holds until
// Accept or Discard, one of which must follow.
func (e *Engine) Step(seg Segment) (*Result, error) {
	if e.busy {
		return nil, ErrOpen
	}
	e.busy, seg.metered = true, seg.Budget != nil && !seg.Rules.Has(legacy.UnmeteredBytes)
	g := e.graph()
	deltas, moves := e.baseDeltas(seg, g.columns)
	if seg.Freeing != nil && !moves {
		seg.Freeing = new(int64) // what waits to be forgotten waits for a step that all nodes make
	}
	res := &Result{}
	plan := e.schedule(seg, deltas)
	for views := plan.next(); len(views) > 0; views = plan.next() {
		e.stepLevel(views, seg, plan, res)
	}
	if k := seg.backlogs(); k != nil {
		k.Overflown = e.recordAll(plan, k.affordChanges)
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
				need = out[r.def.ID]
				for _, c := range v.uses[id].columns {
					need[c] = true
				}
			}
		}
	}
	return out
}

// baseDeltas joins the batches of each base relation that a view reads and takes the new watermarks
// over. Tables are consolidated once for all views; a log's rows are distinct already. moves tells
// whether there is anything that moves a view.
func (e *Engine) baseDeltas(seg Segment, read map[uint32][]bool) (
	out map[uint32]*batch.Batch, moves bool,
) {
	out = map[uint32]*batch.Batch{}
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
	if at := e.instant(seg.BlockTime); moves && !at.histories {
		at.histories = true
		for _, r := range e.graph().histories {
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
		out[id] = emptyOr(rows)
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
func (e *Engine) stepLevel(views []*view, seg Segment, plan *schedule, res *Result) {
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
		all[i].source = func(ctx *operator.Context, id uint32) operator.Delta {
			r := e.input(v, id)
			part, marks := plan.rows(v, r.def.ID), e.marksOf(r.def.ID)
			if v.fill != nil {
				part, marks = v.fill.live(ctx, id, r, part), nil
			}
			d := v.scans.adapt(id, r, operator.Delta{Rows: part.rows, Marks: marks})
			if part.sel != nil {
				d.Rows = v.gather(ctx, id, d.Rows, part.sel)
			}
			return d
		}
	}
	e.speculate(all, seg, plan)
	for i := range all {
		if all[i].source != nil {
			e.inTurn(&all[i], seg)
			e.keepScratch(all[i].view)
		}
	}
	for i := range all {
		e.settle(all[i].view, all[i].out, seg.backlogs(), plan, res)
	}
}

// inTurn runs a view within what it may do, unless it has done that ahead.
func (e *Engine) inTurn(a *attempt, seg Segment) {
	var left, tooMuch int64
	if seg.Budget != nil {
		left = max(0, seg.Budget.Left(a.view.id))
		tooMuch = left + 1
	}
	repeated := a.ran && !a.valid(seg, left)
	switch {
	case a.ran && !repeated:
		if seg.Freeing != nil {
			*seg.Freeing += a.left - a.freeing
		}
	case a.ran:
		a.view.prog.Circuit.Discard()
		fallthrough
	default:
		a.out, a.stored = e.guard(a, seg, tooMuch), false
	}
	if seg.backlogs() != nil {
		a.out = a.view.checkEntries(a.out)
	}
	if seg.Storage != nil && a.out.failed == "" {
		if !a.stored {
			a.storage = seg.Storage(&a.out.res, left)
		}
		if a.out.res.Meter.Cost = max(a.out.res.Meter.Cost, a.storage); a.storage > left {
			a.out = outcome{failed: ReasonBudget}
		}
	}
	a.learn(repeated)
	if seg.Budget == nil {
		return
	}
	if a.out.failed == "" {
		left = a.out.res.Meter.Cost
	}
	seg.Budget.Spent(a.view.id, left)
}

// settle takes the outcome of one view over into the step.
func (e *Engine) settle(v *view, o outcome, k *Backlogs, plan *schedule, res *Result) {
	switch {
	case v.reason != "":
		return
	case o.failed != "":
		v.prog.Circuit.Discard()
		e.stop(v, o.failed, k)
		plan.missing = append(plan.missing, v)
		res.Suspensions = append(res.Suspensions, Suspension{v.id, o.failed})
		if o.panicked != nil {
			if res.Panics == nil {
				res.Panics = map[uint32]*invariant.Panic{}
			}
			res.Panics[v.id] = o.panicked
		}
		plan.failed(v)
		return
	}
	e.open = append(e.open, v)
	if o.res.Marks != nil {
		e.next[v.id] = o.res.Marks
	}
	res.Views = append(res.Views, o.res)
	e.deliverGroups(v, plan)
	plan.changed(v.id, emptyOr(o.res.Delta))
	if v.errors != 0 {
		plan.changed(v.errors, emptyOr(o.res.ErrorDelta))
	}
}
