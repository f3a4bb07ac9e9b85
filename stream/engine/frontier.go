package engine

import (
	"weir/stream/batch"
	"weir/stream/circuit"
	"weir/stream/operator"
)

// SetPast sets the source of past watermarks for the following steps and backfills.
func (e *Engine) SetPast(past operator.PastWatermarks) { e.past = past }

// Peers returns the late relations of the streams whose past watermarks a view needs. It is nil
// unless the view's results close by several watermarks.
func (e *Engine) Peers(view uint32) (out []uint32) {
	if r := e.rels[view]; r != nil && r.view != nil {
		for _, f := range r.view.prog.Circuit.Frontiers {
			out = append(out, f.Peers()...)
		}
	}
	return out
}

// stepCircuit runs the circuit of a view over its inputs, in as many passes as its late changes
// need; see operator.Frontier. A piece of a backfill stops between two transactions once it has
// used a quarter of its work, and is then unfinished.
func (e *Engine) stepCircuit(a *attempt, ctx *operator.Context) (operator.Delta, circuit.Work) {
	c := a.view.prog.Circuit
	if len(c.Frontiers) == 0 {
		return c.Step(ctx, func(id uint32) operator.Delta { return a.source(ctx, id) })
	}
	for _, f := range c.Frontiers {
		f.Begin(e.past, a.holds)
	}
	marks := map[uint32][]int64{}
	out, work := c.Step(ctx, func(id uint32) operator.Delta {
		d := a.source(ctx, id)
		marks[id] = d.Marks
		return d
	})
	var parts []*batch.Batch
	for passes := 0; ; passes++ {
		if out.Rows != nil {
			parts = append(parts, out.Rows)
		}
		var more, continues bool
		for _, f := range c.Frontiers {
			again, within := f.EndPass(ctx)
			more, continues = more || again, continues || within
		}
		pause := a.piece && passes > 0 && !continues && ctx.TooMuch > 0 && ctx.Work() > ctx.TooMuch/4
		if a.piece {
			a.view.fill.unfinished = more
		}
		if !more || pause {
			break
		}
		var w circuit.Work
		out, w = c.Step(ctx, func(id uint32) operator.Delta { return operator.Delta{Marks: marks[id]} })
		work.Rows, work.Large = work.Rows+w.Rows, work.Large+w.Large
	}
	if out.Rows = nil; len(parts) == 1 {
		out.Rows = parts[0]
	} else if len(parts) > 1 {
		out.Rows = batch.Concat(c.Types(), parts...)
	}
	return out, work
}
