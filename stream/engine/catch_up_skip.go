package engine

import (
	"cmp"
	"slices"

	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// A row of a table that suspends a view leaves its backlog when it is deleted. A row of a stream
// stays in the log, so the view must step over it: either because it has been retracted, or because
// the view has the option catalog.OnErrorSkip.

func (e *Engine) skipsRows(v *view) bool {
	return e.rels[v.id].def.Options.Get(catalog.OptionOnError) == catalog.OnErrorSkip
}

// mayPassRow reports whether the last piece has failed with rows that PassRow might leave out.
func (e *Engine) mayPassRow(v *view, reason string) bool {
	return e.lastLog > 0 && (reason == ReasonBudget || reason == reasonEntry) &&
		(v.retracts || e.skipsRows(v))
}

// PassRow lets a view continue without the row of a stream with which the last call of CatchUp has
// failed, if that was its only row. It returns the stream, and the offset from which the view is
// then complete, which is 0 if the row has been retracted.
func (e *Engine) PassRow(id uint32, reason string, k *Backlogs) (
	stream uint32, completeFrom int64, ok bool,
) {
	v := e.rels[id].view
	c, log := v.cursor(), e.lastLog-1
	if e.lastPiece != 1 || c.rows < 0 || !e.mayPassRow(v, reason) {
		return 0, 0, false
	}
	stream = e.streamOf(v, v.prog.Inputs[log])
	for _, in := range v.prog.Inputs {
		if !v.retracts || e.input(v, in).def.Kind != catalog.Corrections || e.streamOf(v, in) != stream {
			continue
		}
		found, ok := e.forget(v, changePrefix(keyInserted, in), k, func(group []byte) bool {
			return correctedOffset(group) == c.next[log]
		})
		// Any other row could be retracted later, and the view would subtract what it never added.
		if found && ok {
			e.stepOver(v, &c, log)
			e.writeBacklog(v, c.entry())
		}
		return stream, 0, found && ok
	}
	if !e.skipsRows(v) {
		return 0, 0, false
	}
	c.rows = int64(-1 - log) // only a piece can write a failed row
	e.writeBacklog(v, c.entry())
	return stream, c.next[log] + 1, true
}

// FailedOnStoredRow reports whether the last piece had a single row, which was not from a stream.
func (e *Engine) FailedOnStoredRow() bool { return e.lastPiece == 1 && e.lastLog == 0 }

// SkipTo advances the cursor of a backlog in one log to at least an offset.
func (e *Engine) SkipTo(id, log uint32, offset int64) {
	v := e.rels[id].view
	c, i := v.cursor(), slices.Index(v.prog.Inputs, log)
	c.next[i] = max(c.next[i], offset)
	e.writeBacklog(v, c.entry())
}

func (e *Engine) streamOf(v *view, in uint32) uint32 {
	def := e.input(v, in).def
	return cmp.Or(def.Of, def.ID)
}

// stepOver advances a cursor by one offset, in a log and in those that advance together with it.
func (e *Engine) stepOver(v *view, c *backlogCursor, log int) {
	stream := e.streamOf(v, v.prog.Inputs[log])
	for i, in := range v.prog.Inputs {
		if offsetColumn(e.input(v, in).def) >= 0 && e.streamOf(v, in) == stream && !v.unfilled(in) {
			c.next[i]++
		}
	}
}

// recordSkipped records the row that a piece skips, once, as a failed row of the scan. It has only
// the offset, since the row may be very long, or be erased later.
func (c *catchUp) recordSkipped(ctx *operator.Context) {
	if !c.skips {
		return
	}
	c.skips = false
	in, nodes, scan := c.v.prog.Inputs[c.log-1], 0, 0
	plan.Walk(c.v.plan, func(n plan.Node) {
		nodes++
		if s, ok := n.(*plan.Scan); ok && s.Relation == in {
			scan = cmp.Or(scan, nodes)
		}
	})
	offset := value.NewVec(value.Of(value.Int8), 1)
	offset.AppendInt(c.at.next[c.log-1] - 1)
	ctx.Errors.Add(scan, catalog.HiddenNames[catalog.HiddenOffset], "54000",
		[]*value.Vec{offset}, 0, 1)
}
