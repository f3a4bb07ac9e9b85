package execute

import (
	"errors"
	"slices"

	"weir/app/ddl"
	"weir/app/link"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// A view that is suspended keeps its state, and the engine keeps a backlog of what it misses.
//
//	live ──► suspended with a backlog ──► catching up (catalog.Backfilling) ──► live
//	                   │ too old or too large       ▲ RESUME WITH GAP
//	                   ▼                            │
//	         its backlog has ended; it has its state only if totals depend on that
//	                   │ RESUME [FROM RETAINED]
//	                   ▼
//	                rebuilt
//
// The status of a view has a watermark exactly while it has a backlog, because sessions validate
// statements without the engine.

// backlogs returns what the engine needs to keep backlogs, or nil if it keeps none.
func (b *blockState) backlogs() *engine.Backlogs {
	if b.x.Rules.Has(legacy.SuspensionDiscardsState) {
		return nil
	}
	guaranteed := map[uint32][]uint32{} // by input
	return &engine.Backlogs{
		Rules: b.x.Rules, Now: b.now,
		Stepped: func(stream uint32) int64 {
			if offset, ok := b.unstepped[stream]; ok {
				return int64(offset)
			}
			return int64(b.nextOffset(stream))
		},
		Afford: func(view uint32, work int64) bool {
			ok := b.viewWork.AffordBacklog(view, work)
			if ok {
				b.rows += uint64(work)
				b.changed = true
			}
			return ok
		},
		Overdraw: func(view, input uint32, work int64) bool {
			if _, known := guaranteed[input]; !known {
				guaranteed[input] = sysunits.GuaranteedReaders(b.x.Catalog, b.x.StatusOf, input)
			}
			if !slices.Contains(guaranteed[input], view) {
				return false
			}
			b.rows, b.changed = b.rows+uint64(work), true
			return true
		},
		KeepsFill: func(view uint32) bool { return b.x.Irreplaceable(b.x.Catalog, b.relation(view)) },
	}
}

func (b *blockState) nextOffset(stream uint32) uint64 {
	return b.ledger.Log(units.Log(stream)).Next()
}

// noteSuspended updates the statuses of views that the engine has suspended.
func (b *blockState) noteSuspended(views []engine.Suspension) {
	for _, s := range views {
		b.x.SetState(s.ID, catalog.Suspended, s.Reason)
		b.noteBacklog(s.ID)
		b.stopped = append(b.stopped, s.ID)
	}
}

// noteBacklog updates the watermark in the status of a view.
func (b *blockState) noteBacklog(id uint32) {
	switch st := b.x.Status[id]; {
	case b.x.Engine.Behind(id):
		st.Watermark, b.x.Touched[id] = new(b.x.Engine.Backlog(id).Since), true
	case st.Watermark != nil:
		st.Watermark, b.x.Touched[id] = nil, true
	}
}

// DropBacklog implements ddl.Block. The views above may have backlogs although this one has none.
func (b *blockState) DropBacklog(id uint32) {
	if b.x.Status[id] != nil && b.x.Status[id].Debt > 0 && !b.x.Rules.Has(legacy.OverrunNeedsResume) {
		b.x.Status[id].Debt, b.x.Touched[id] = 0, true // or it would be taken for overflown
	}
	if b.backlogs() != nil && (b.x.Engine.Behind(id) || b.x.Engine.Suspended(id) != "") {
		b.discardState(id, replicated.ReasonGoverned, true)
	}
}

// dropBacklog ends a backlog that has exceeded a limit. The view keeps its rows, so the views above
// it keep their backlogs if they can receive the difference of its rebuild.
func (b *blockState) dropBacklog(id uint32, reason string) {
	if b.x.Engine.Behind(id) {
		b.discardState(id, reason, false)
	}
}

// discardState calls engine.DropBacklog. A view that is catching up is suspended with the reason.
func (b *blockState) discardState(id uint32, reason string, emptied bool) {
	if b.x.Engine.Suspended(id) == "" {
		b.suspend(id, reason)
	}
	for _, v := range b.x.Engine.DropBacklog(id, emptied) {
		b.noteBacklog(v)
	}
	b.changed = true
}

// checkRestart refuses the operation resume_view if its rebuild would cost a view above its totals,
// or escape the notice of a link.
func (b *blockState) checkRestart(id uint32) *tx.Reject {
	if b.backlogs() == nil {
		return nil
	}
	for _, v := range b.x.Catalog.Dependents(id) {
		if b.x.Engine.Behind(v.ID) && b.x.Irreplaceable(b.x.Catalog, v) {
			rej := tx.RejectSQL("55000", "materialized view "+b.x.Catalog.Describe(v)+
				" is suspended, and could no longer catch up")
			rej.Hint = "Use ALTER MATERIALIZED VIEW ... RESUME, which passes the difference to it."
			return rej
		}
	}
	if def := b.x.Catalog.ByID(id); link.NeedsNewStorage(def, b.x.Rules) && b.x.Upcoming(id) == id {
		rej := tx.RejectSQL("55000", "materialized view "+b.x.Catalog.Describe(def)+
			" cannot be rebuilt by this operation")
		rej.Hint = "Use ALTER MATERIALIZED VIEW ... RESUME."
		return rej
	}
	return nil
}

// keepsState reports whether a view has a backlog, or would get one if it were suspended now.
func (b *blockState) keepsState(id uint32) bool {
	def := b.x.Catalog.ByID(id)
	return b.backlogs() != nil && def != nil && def.Kind == catalog.View && b.x.Upcoming(id) == id &&
		(b.x.Status[id].CanCatchUp() || b.x.Status[id].State == catalog.Live)
}

// mayContinue reports whether a suspended view can run again without a statement of its owner. It
// needs a backlog, unless it is a successor; see restartReplacements.
func (b *blockState) mayContinue(id uint32) bool {
	return b.x.Engine.Behind(id) ||
		catalog.Succeeds(id) != id && !b.x.Rules.Has(legacy.ReplacementStalls)
}

// awaitsResume reports whether a view that mayContinue stays suspended until it is resumed.
// One that has lost a privilege or an input continues by itself.
func (b *blockState) awaitsResume(id uint32) bool {
	st := b.x.Status[id]
	return b.mayContinue(id) && st.State == catalog.Suspended &&
		st.Reason != engine.ReasonInput && st.Reason != replicated.ReasonRevoked
}

// Continue implements ddl.Block.
func (b *blockState) Continue(id uint32) {
	st := b.x.Status[id]
	if next := b.x.Upcoming(id); next != id && b.x.Status[next].State != catalog.Suspended {
		return // its successor will take its place, and would miss what it catches up on
	}
	if b.x.Upcoming(id) != id && b.x.Engine.Filling(id) {
		return // its backfill would have the status of a retired view; see State.Replaced
	}
	if st.State == catalog.Suspended && b.hasGap(id) {
		b.endBacklog(id) // its owner must decide
		return
	}
	if st.State == catalog.Suspended && b.x.Engine.Continue(id) {
		b.noteBacklog(id) // it may have ended
		st.Debt, b.continued = 0, true
		b.x.CheckedEntries = 0 // boundStates has skipped it, and it may not change in this block
		b.x.SetState(id, catalog.Backfilling, "")
	}
}

// continueWaiting ends a transaction that has changed privileges or resumed a view. The views that
// were suspended only for the lack of these begin to catch up.
func (b *blockState) continueWaiting(regranted, unauthorized []uint32) {
	if len(regranted) == 0 && !b.continued || b.backlogs() == nil {
		return
	}
	for _, view := range ddl.Authorized(b.s, regranted, unauthorized) {
		// During a handover, it is the successor that has the totals and the backlog.
		for _, id := range []uint32{view, b.x.Upcoming(view)} {
			if b.mayContinue(id) && b.x.Status[id].Reason == replicated.ReasonRevoked {
				b.x.SetState(id, catalog.Suspended, engine.ReasonInput)
			}
		}
	}
	if b.continueReaders(); b.continued {
		b.catchUpAll()
	}
	b.continued = false
}

// continueReaders lets the views catch up that were waiting for inputs which are now running.
func (b *blockState) continueReaders() {
	for _, id := range b.x.Engine.AllBehind() {
		if b.x.Status[id].Reason == engine.ReasonInput {
			b.Continue(id)
		}
	}
}

// catchUpAll lets views catch up, inputs first, until the budget of backfills is used up.
func (b *blockState) catchUpAll() {
	if b.fillLeft <= 0 || b.backlogs() == nil {
		return
	}
	running := func(id uint32) bool {
		return b.x.Engine.Behind(id) && b.x.Engine.Suspended(id) == ""
	}
	views := b.x.Engine.AllBehind()
	if !slices.ContainsFunc(views, running) {
		return
	}
	b.flush()
	defer func(of *batch.Budget) { b.s.Budget = of }(b.s.Budget)
	for _, id := range views {
		for running(id) && b.catchUp(b.relation(id)) {
		}
	}
}

// pieceWork is the work of a piece of a catch-up for each input, whatever its rows are.
const pieceWork = 64

// catchUp runs one piece of a view's backlog, and reports whether the budget has allowed that.
func (b *blockState) catchUp(def *catalog.Relation) bool {
	id := def.ID
	work, left := b.viewWork.BackfillLimits(id, b.fillLeft)
	if left <= 0 || b.x.Engine.Purging(id) {
		return false
	}
	if b.x.Engine.StartsOver(id) {
		b.startOver(def, work, left)
		return true
	}
	// Limits on state are checked after each block, so every RESUME could otherwise add to it.
	if b.x.Engine.StateEntries(id) > b.x.Params.ViewEntries+b.x.Params.ViewWork {
		b.suspend(id, replicated.ReasonState)
		return false
	}
	env := b.fillEnv(id, work)
	res, err := b.x.Engine.CatchUp(id, env, min(b.chunkRows(def), left), b.backlogs())
	b.s.Budget, b.changed = nil, true
	if stopped, ok := errors.AsType[*engine.FillError](err); ok {
		if stopped.Panic != nil {
			b.viewsPanicked(map[uint32]*invariant.Panic{id: stopped.Panic})
		}
		b.failPiece(id, work, stopped.Reason)
		return true
	}
	replicated.OrFault(err)
	writes := b.viewWrites(&res.ViewResult)
	pages := b.pageWork(work, writes.trees...)
	if pages > work {
		b.x.Engine.Discard()
		b.failPiece(id, work, engine.ReasonBudget)
		return true
	}
	b.applyWrites(writes)
	b.recordView(&res.ViewResult, false)
	b.x.Engine.Accept()
	if b.noteBacklog(id); res.Done {
		b.caughtUp(def)
	}
	reading := max(work-env.Budget.Left, work-env.Budget.Bytes/engine.ViewUnitBytes)
	cost := max(res.Meter.Cost, pages) + reading + pieceWork*int64(1+len(def.Inputs))
	rows := int64(res.RowsRead) + res.Meter.Large
	b.viewWork.SpentOnBackfill(id, cost, rows)
	b.fillLeft -= rows
	return true
}

// failPiece charges a piece that has failed with its whole limit. The view tries again with smaller
// pieces if they may help, or without the row that has failed. Otherwise it is suspended, with its
// backlog.
func (b *blockState) failPiece(id uint32, work int64, reason string) {
	b.viewWork.SpentOnBackfill(id, work, 0)
	if b.x.Engine.Narrow(id, reason) {
		return
	}
	stream, completeFrom, ok := b.x.Engine.PassRow(id, reason, b.backlogs())
	if !ok {
		if reason == engine.ReasonBudget && b.healing(id) && b.x.Engine.FailedOnStoredRow() {
			b.stuck = append(b.stuck, id)
		}
		b.suspend(id, reason)
		return
	}
	def := b.relation(id)
	for i, in := range def.Inputs {
		if b.x.Source(in) == stream {
			b.x.RaiseInputCompleteFrom(def, i, uint64(completeFrom))
		}
	}
}

// caughtUp makes a view live, unless it was suspended during its backfill. It lacks the erased rows
// that the views below it have missed.
func (b *blockState) caughtUp(def *catalog.Relation) {
	if b.x.Status[def.ID].Debt = 0; !b.x.Engine.Filling(def.ID) {
		b.x.SetState(def.ID, catalog.Live, "")
	}
	b.failuresChanged, b.linksChanged = true, true
	for i, in := range def.Inputs {
		if below := b.x.InputOf(def, in); b.relation(b.x.Source(in)).Kind == catalog.View {
			b.x.RaiseInputCompleteFrom(def, i, slices.Max(append(
				slices.Clip(b.x.Status[below].CompleteFrom), 0)))
		}
	}
}

// expireBacklogs ends the backlogs of suspended views that have reached the backlog_retention of an
// input. A view that is healing is suspended halfway, which leaves its owner time to act.
func (b *blockMaintenance) expireBacklogs() {
	kept := b.x.KeptForTotals()
	for _, id := range b.x.Engine.AllBehind() {
		st := b.x.Status[id]
		if !st.CanCatchUp() {
			continue
		}
		since := *st.Watermark
		deadline := b.x.Catalog.BacklogDeadline(b.relation(id), since)
		if b.healing(id) && b.now-since > (deadline-since)/2 {
			b.suspend(id, replicated.ReasonBudget)
			b.changed = true
		}
		switch {
		case st.State != catalog.Suspended || deadline > b.now:
		case kept[id]:
			b.endBacklog(id)
		default:
			b.dropBacklog(id, replicated.ReasonGoverned)
		}
	}
}

// boundBacklogs adds milestones to the backlogs, and ends the largest backlog of each organisation
// that has exceeded its limit. It runs after the last step of a block.
func (b *blockMaintenance) boundBacklogs() {
	views, k := b.x.Engine.AllBehind(), b.backlogs()
	if b.x.Backlogs = nil; len(views) == 0 {
		return
	}
	for _, id := range views {
		b.x.Engine.AddMilestone(id, k)
	}
	sizes := b.viewWork.MeasureBacklogs(views, b.now, b.nextOffset)
	kept, largest, counted := b.x.KeptForTotals(), map[string]uint32{}, map[uint32]uint64{}
	for _, id := range views {
		s := sizes[id]
		if counted[id] = s.Entries; kept[id] {
			counted[id] -= b.x.Engine.Backlog(id).Entries
		}
		if s.Used > s.Limit && counted[id] >= counted[largest[s.Org]] {
			largest[s.Org] = id
		}
	}
	for _, id := range views {
		switch over := largest[sizes[id].Org] == id; {
		case over && !kept[id], kept[id] && sizes[id].Entries-counted[id] > b.x.Params.ViewEntries:
			b.dropBacklog(id, replicated.ReasonState)
		case over && b.x.Engine.Behind(id):
			b.endBacklog(id)
		}
	}
	b.x.Backlogs = sizes
}

// eraseFromBacklogs makes the views with backlogs skip erased rows that they have yet to read.
func (b *blockState) eraseFromBacklogs(stream *catalog.Relation, e replicated.Erased) {
	b.eachBehind(stream.ID, func(view *catalog.Relation, in uint32) (missed uint64, ok bool) {
		found, ok := false, true
		if b.relation(in).Kind == catalog.Corrections {
			found, ok = b.x.Engine.ForgetCorrections(view.ID, in, int64(e.Offset), int64(e.Last),
				b.backlogs())
		} else {
			found = uint64(b.x.Engine.Backlog(view.ID).Unread[in]) < e.Last
		}
		if !found {
			return 0, ok
		}
		return e.Last, ok
	})
}

// purgeBacklogs deletes the corrections of erased and skipped rows from backlogs, with the budget
// that the changes of the block have left.
func (b *blockMaintenance) purgeBacklogs() {
	for _, id := range b.x.Engine.AllBehind() {
		for more := true; more && b.x.Engine.Purging(id); {
			in, end, finished := b.x.Engine.Purge(id, b.backlogs())
			def := b.relation(id)
			b.x.RaiseInputCompleteFrom(def, slices.Index(def.Inputs, in), uint64(end))
			more = finished
		}
	}
}

// Withhold implements ddl.Block. A view that a row has suspended can thus be resumed after its
// erasure.
func (b *blockState) Withhold(id, source uint32, e *replicated.Erased, discard bool) {
	if e != nil && b.x.Upcoming(id) == id && b.x.Engine.Behind(id) && !b.x.Engine.Filling(id) {
		logs, read := 0, false
		for _, in := range b.relation(id).Inputs {
			if b.x.Source(in) == source && b.relation(in).Log() {
				logs, read = logs+1, read || uint64(b.x.Engine.Backlog(id).Unread[in]) > e.Offset
			}
		}
		if logs > 0 && !read {
			return
		}
	}
	if b.Halt(id, sysunits.ReasonErased); discard {
		b.DropBacklog(id)
	}
}

// EraseKey implements ddl.Block. The rows of the table need nothing: their insertions and
// deletions cancel in a backlog.
func (b *blockState) EraseKey(history uint32, key []byte) {
	b.eachBehind(b.x.Source(history), func(view *catalog.Relation, in uint32) (uint64, bool) {
		if in != history {
			return 0, true
		}
		found, ok := b.x.Engine.ForgetVersions(view.ID, in, key, b.backlogs())
		if !found {
			return 0, ok
		}
		return catalog.PrunedHistory, ok
	})
}

// eachBehind calls erase for each input of a view with a backlog that belongs to source. That
// returns the offset from which the view is then complete, and false if it has exhausted the
// budget.
func (b *blockState) eachBehind(
	source uint32, erase func(view *catalog.Relation, in uint32) (completeFrom uint64, ok bool),
) {
	if len(b.x.Engine.AllBehind()) == 0 {
		return
	}
	b.flush() // the transaction may have written rows that it now erases
	for _, id := range b.x.Engine.AllBehind() {
		view := b.relation(id)
		for i, in := range view.Inputs {
			if b.x.Source(in) != source || !b.x.Engine.Behind(id) {
				continue
			}
			from, ok := erase(view, in)
			if b.x.RaiseInputCompleteFrom(view, i, from); !ok {
				b.dropBacklog(id, replicated.ReasonBudget)
			}
		}
	}
}
