package execute

import (
	"errors"
	"slices"

	"weir/app/units"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// fillChunk is the maximum number of rows in one backfill chunk.
const fillChunk = 8192

// blobFillChunk is fillChunk for a view that calls a model or module. A larger chunk of such rows
// could exceed view_work on its own, which suspends the view.
const blobFillChunk = 128

// backfill advances the backfills of all views, in dependency order, until the block's budget (the
// parameter backfill_rows) is used up. It runs after the block's last segment.
func (b *blockMaintenance) backfill() {
	if b.fillLeft <= 0 || !b.x.Engine.AnyFilling() {
		return
	}
	for _, r := range b.x.InOrder() {
		if b.x.Engine.Filling(r.ID) {
			b.fill(r.ID)
		}
	}
}

// beginFill starts the backfill of a view that a statement has created or rebuilt. The backfill
// waits for the end of the transaction (see applyAll), if that can have rows too.
func (b *blockState) beginFill(id uint32) {
	if b.x.Engine.CountsLate(id) {
		b.recountLeftOut(id)
	}
	if b.x.Rules.Supports(feature.MixedTransactions) {
		b.started = append(b.started, id)
	} else {
		b.fill(id)
	}
}

// fillStarted backfills the views that a transaction has started and not suspended again.
func (b *blockState) fillStarted() {
	if len(b.started) > 0 && len(b.segment) > 0 {
		b.flush()
	}
	for _, id := range b.started {
		if b.x.Engine.Filling(id) {
			b.fill(id)
		}
	}
	b.started = nil
}

// fill advances the backfill of one view, unless one of its inputs is still being backfilled. Every
// chunk but the last is charged in full, because it may have scanned rows that the view does not
// receive.
func (b *blockState) fill(id uint32) {
	if b.x.Engine.Behind(id) { // it has been suspended, and must catch up first
		return
	}
	def := b.relation(id)
	for _, in := range def.Inputs {
		if b.x.Engine.Filling(b.x.InputOf(def, in)) || b.x.Outdated(in) && b.x.Engine.AwaitsSwap(id) {
			return
		}
	}
	defer func(of *batch.Budget) { b.s.Budget = of }(b.s.Budget)
	for {
		work, left := b.viewWork.BackfillLimits(id, b.fillLeft)
		if left <= 0 {
			return
		}
		env := b.fillEnv(id, work)
		env.Backlogs = b.backlogs()
		res, err := b.x.Engine.Fill(id, env, int(min(b.chunkRows(def), left)))
		b.s.Budget = nil
		if stopped, ok := errors.AsType[*engine.FillError](err); ok {
			if stopped.Panic != nil {
				b.viewsPanicked(map[uint32]*invariant.Panic{id: stopped.Panic})
			}
			b.viewWork.SpentOnBackfill(id, env.Work, 0)
			b.x.SetState(id, catalog.Suspended, stopped.Reason)
			b.noteBacklog(id)
			b.suspend(id, stopped.Reason) // also suspends its dependents
			return
		}
		invariant.Check(err == nil, "view %d cannot be filled: %v", id, err)
		writes := b.viewWrites(&res.ViewResult)
		pages := b.pageWork(work, writes.trees...)
		if pages > work && b.copyWork(work, writes.trees...) > work {
			b.x.Engine.Discard()
			b.viewWork.SpentOnBackfill(id, work, 0)
			b.suspend(id, engine.ReasonBudget)
			return
		}
		cost := max(res.Meter.Cost, pages)
		if reading := env.Budget; reading != nil {
			cost += max(work-reading.Left, work-reading.Bytes/engine.ViewUnitBytes)
		}
		b.applyWrites(writes)
		b.recordView(&res.ViewResult, false)
		b.x.Engine.Accept()
		b.changed = true
		chunk := int64(res.RowsUsed)
		if res.Done {
			chunk = int64(res.RowsRead)
			b.x.SetState(id, catalog.Live, "")
			b.failuresChanged = true
		}
		chunk += res.Meter.Large
		b.viewWork.SpentOnBackfill(id, cost, chunk)
		if b.fillLeft -= chunk; res.Done {
			return
		}
	}
}

// startOver deletes a chunk of the rows that a discarded backfill has left. If there are none, it
// begins the next backfill. work and left are the limits of a chunk.
func (b *blockState) startOver(def *catalog.Relation, work, left int64) {
	b.changed = true
	for _, r := range append(b.x.Catalog.Derived(def.ID), def) {
		gone, size := b.firstRows(r.ID, min(b.chunkRows(def), left))
		if rows := int64(len(gone)); rows > 0 {
			writes := b.writesOf(r.ID, gone)
			cost := max(engine.StoreWork*(rows+int64(writes.indexed)), size/engine.ViewUnitBytes,
				b.pageWork(work, writes.trees...))
			b.applyWrites(writes)
			b.viewWork.SpentOnBackfill(def.ID, cost, rows)
			b.fillLeft -= rows
			return
		}
	}
	b.chargeCompiling(def)
	err := b.x.Engine.Refill(def.ID)
	invariant.Check(err == nil, "view %d cannot be filled: %v", def.ID, err)
	b.restartBackfill(def.ID)
}

// firstRows returns the deletions of at most limit stored rows of a relation, and their size.
func (b *blockState) firstRows(id uint32, limit int64) (gone []state.Change, size int64) {
	prefix := []byte{units.Tag}
	b.ledger.Reader(b.x.RowsOf(id)).Scan(prefix, state.Successor(prefix), func(key, row []byte) bool {
		gone, size = state.AppendChange(gone, slices.Clone(key), nil), size+int64(len(key)+len(row))
		return int64(len(gone)) < limit && size < engine.PieceBytes
	})
	return gone, size
}

// restartBackfill resets the status of a view that the engine has emptied, and begins its backfill.
func (b *blockState) restartBackfill(id uint32) {
	*b.x.Status[id] = catalog.Status{
		State: catalog.Backfilling, CompleteFrom: b.x.CompleteFrom(b.relation(id)),
	}
	b.x.Touched[id] = true
	b.beginFill(id)
}

// chunkRows returns the maximum number of rows in a backfill chunk of a view.
func (b *blockState) chunkRows(def *catalog.Relation) int64 {
	switch {
	case def.Options.Blobs() != nil:
		return blobFillChunk
	case b.x.Rules.Has(legacy.UnmeteredPages):
		return fillChunk
	}
	return max(1, fillChunk/int64(1+b.copiesOf(def.ID))) // each row can copy a leaf of each tree
}

// fillEnv returns the environment and limits for one backfill chunk. Reading the input is
// charged to a budget that temporarily replaces the transaction's.
func (b *blockState) fillEnv(view uint32, work int64) engine.Env {
	b.s.Budget = nil
	if !b.x.Rules.Has(legacy.UnmeteredBackfills) {
		b.s.Budget = &batch.Budget{Left: work, Metered: true, Bytes: work * engine.ViewUnitBytes}
	}
	env := b.s.QueryEnv(nil)
	env.Budget, env.FillIndexes = b.s.Budget, b.copiesOf(view)
	env.KeptFrom = func(stream uint32) int64 {
		return int64(b.ledger.Log(units.Log(stream)).Kept().Offset)
	}
	if !b.x.Rules.Has(legacy.ViewsOverrunBudgets) {
		env.Work, env.Freeing = work, &b.freeing
	}
	return env
}
