package execute

import (
	"errors"

	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// fillChunk is how many rows of history one piece of a backfill reads at most.
const fillChunk = 8192

// backfill lets every view that is being filled read on, inputs before those that read them,
// until the block's share (the parameter backfill_rows) is used up. It comes after the block's
// last segment.
func (b *Block) backfill() {
	if b.fillLeft <= 0 || !b.x.Engine.AnyFilling() {
		return
	}
	for _, r := range b.x.InOrder() {
		if b.x.Engine.Filling(r.ID) {
			b.fill(r.ID)
		}
	}
}

// beginFill fills a view that a statement has begun anew: see applyAll. In version 1 a body with
// definitions has no rows, and the view is filled at once.
func (b *Block) beginFill(id uint32) {
	if b.x.Engine.CountsLate(id) {
		b.recountLeftOut(id)
	}
	if b.x.Rules.Programs {
		b.begun = append(b.begun, id)
	} else {
		b.fill(id)
	}
}

// fillBegun fills the views that a body has begun, but for those that it has stopped since.
func (b *Block) fillBegun() {
	if len(b.begun) > 0 && len(b.segment) > 0 {
		b.flush()
	}
	for _, id := range b.begun {
		if b.x.Engine.Filling(id) {
			b.fill(id)
		}
	}
	b.begun = nil
}

// fill lets one view read on, unless it waits for an input that is being filled itself. A piece
// that does not end the backfill counts in full: it may have looked at rows that the view does
// not show.
func (b *Block) fill(id uint32) {
	def := b.relation(id)
	for _, in := range def.Inputs {
		if b.x.Engine.Filling(b.x.InputOf(def, in)) {
			return
		}
	}
	defer func(of *batch.Budget) { b.s.Budget = of }(b.s.Budget)
	for {
		work, left := b.viewed.Fills(id, b.fillLeft)
		if left <= 0 {
			return
		}
		env := b.fillEnv(id, work)
		piece := min(fillChunk, left)
		res, err := b.x.Engine.Fill(id, env, int(piece))
		b.s.Budget = nil
		if stopped, ok := errors.AsType[*engine.FillError](err); ok {
			if stopped.Panic != nil {
				b.viewsPanicked(map[uint32]*invariant.Panic{id: stopped.Panic})
			}
			b.viewed.Filled(id, env.Work, 0)
			b.x.SetState(id, catalog.Suspended, stopped.Reason)
			b.suspend(id, stopped.Reason) // what reads it
			return
		}
		invariant.Check(err == nil, "view %d cannot be filled: %v", id, err)
		cost := res.Meter.Cost
		if reading := env.Budget; reading != nil {
			cost += max(work-reading.Left, work-reading.Bytes/engine.ViewUnitBytes)
		}
		b.applyView(&res.ViewResult)
		b.x.Engine.Accept()
		b.changed = true
		if res.Done {
			piece = int64(res.RowsRead)
			b.x.SetState(id, catalog.Live, "")
		}
		piece += res.Meter.Large
		b.viewed.Filled(id, cost, piece)
		if b.fillLeft -= piece; res.Done {
			return
		}
	}
}

// fillEnv is what a piece of a backfill reads, and may do. Under metered execution its input is
// paid from a budget that takes the place of the transaction's.
func (b *Block) fillEnv(view uint32, work int64) engine.Env {
	b.s.Budget = nil
	if b.x.Rules.MeteredExecution {
		b.s.Budget = &batch.Budget{Left: work, Metered: true, Bytes: work * engine.ViewUnitBytes}
	}
	env := b.s.QueryEnv(nil)
	env.Budget, env.FillIndexes = b.s.Budget, len(b.x.Indexes[view])
	env.KeptFrom = func(stream uint32) int64 {
		return int64(b.ledger.Log(units.Log(stream)).Kept().Offset)
	}
	if b.x.Rules.CallWork {
		env.Work, env.Freeing = work, &b.freeing
	}
	return env
}
