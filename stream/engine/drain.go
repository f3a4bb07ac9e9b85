package engine

import (
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
)

// DrainRows is how many rows an operator moves at once because time passed. What is due moves
// within its step, however much it is, in pieces of this size.
const DrainRows = 10_000

// Due reports whether a step at block time now would move rows of a view even without input, or
// the mark of a history that a view reads, for which rows may wait.
func (e *Engine) Due(now int64) bool { return len(e.dueViews(now)) > 0 }

// behind reports whether a relation is a history whose mark stands before block time now.
func (e *Engine) behind(id uint32, now int64) bool {
	r, m := e.rels[id], e.marks[id]
	return r != nil && r.def.Kind == catalog.History && (m == nil || m[catalog.HistValidFrom] < now)
}

// drain moves the rows of a view that are due, before the step's own rows come, and returns what
// that puts out. Marks stand where the step before left them.
func (e *Engine) drain(v *view, ctx *operator.Context) (out []*batch.Batch) {
	ctx.DrainRows = DrainRows
	for _, f := range v.prog.Circuit.Frontiers {
		f.Begin(nil, true) // late changes wait for stepCircuit, whatever the last step has left
	}
	for v.prog.Circuit.Due(ctx.Env.Now) {
		d, _ := v.prog.Circuit.Step(ctx, func(id uint32) operator.Delta {
			if v.fill != nil {
				return operator.Delta{}
			}
			if v.held != nil {
				return operator.Delta{Marks: v.held[id]}
			}
			return operator.Delta{Marks: e.marks[e.input(v, id).def.ID]}
		})
		if d.Rows != nil {
			out = append(out, d.Rows)
		}
	}
	ctx.DrainRows = 0
	return out
}
