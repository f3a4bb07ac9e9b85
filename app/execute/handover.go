package execute

import (
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// handChunk is the number of changed rows that the readers of a replaced view receive in one step.
// It is small because each may meet many rows in a join.
const handChunk = 1024

// handOver prepares the swap of each group of successors that has been backfilled. They inherit
// their operators, and the readers of their views receive the difference, as far as the block's
// backfill budget reaches.
func (b *blockState) handOver() {
	if b.x.Rules.Has(legacy.ReplaceRebuildsReaders) {
		return
	}
	for _, group := range b.x.Catalog.Replacements() {
		if !b.x.Ready(group) || !slices.ContainsFunc(group, b.x.Unsettled) ||
			slices.ContainsFunc(group, b.awaitsReaders) || !b.inheritAll(group) {
			continue
		}
		for _, s := range slices.Backward(group) {
			b.retire(s.Of)
		}
		b.holdReaders()
		b.beginSwitch(group)
		for _, s := range group {
			b.hand(b.relation(s.ID))
		}
	}
}

// beginSwitch marks a group whose views have been retired, unless a rebuild could restore them.
func (b *blockState) beginSwitch(group []*catalog.Relation) {
	final := func(s *catalog.Relation) bool {
		return b.x.Reshaping(s) || b.x.Irreplaceable(b.x.Catalog, s)
	}
	if b.x.Rules.Has(legacy.SuspensionStopsSwitch) || catalog.Switches(group) ||
		!slices.ContainsFunc(group, final) && !slices.ContainsFunc(group, b.hasInherited) {
		return
	}
	b.x.Catalog = b.x.Catalog.Clone()
	for _, s := range group {
		if s.HandsOver() {
			b.redefineSuccessor(b.x.Catalog.BeginSwitch(s.ID))
		}
	}
}

func (b *blockState) hasInherited(s *catalog.Relation) bool {
	return b.relation(s.ID).HasInherited()
}

// redefineSuccessor installs a definition that differs only in its options.
func (b *blockState) redefineSuccessor(def *catalog.Relation) {
	err := b.x.AddRelation(def)
	invariant.Check(err == nil, "a successor does not load: %v", err)
	err = b.x.Engine.Redefine(def)
	invariant.Check(err == nil, "the engine refused view %d: %v", def.ID, err)
	b.putDefinition(def)
	b.changed = true
}

// awaitsReaders reports whether a backfill still needs the stored rows of a view, which the
// handover of its successor would outdate.
func (b *blockState) awaitsReaders(s *catalog.Relation) bool {
	return b.x.Reshaping(s) && b.x.Engine.PartlyRead(s.Of)
}

// retire stops a view that has a successor, and makes it unreadable until the swap.
func (b *blockState) retire(id uint32) {
	b.x.Engine.Retire(id)
	b.x.SetState(id, catalog.Backfilling, "")
	b.noteBacklog(id)
}

// inheritAll lets a group of successors inherit their operators, and reports whether all have.
func (b *blockState) inheritAll(group []*catalog.Relation) bool {
	for _, s := range group {
		if s.Inherits() == nil {
			continue
		}
		names := b.x.InheritStates(s)
		if names == nil {
			b.suspend(s.ID, engine.ReasonInternal)
			return false
		}
		b.retire(s.Of)
		b.x.Catalog = b.x.Catalog.Clone()
		b.redefineSuccessor(b.x.Catalog.Inherited(s.ID, names))
		b.recountLeftOut(s.ID) // the inherited operators have counted all late rows so far
		b.countLeftOut(s.ID, replicated.LeftOut(b.meta, s.Of))
	}
	return true
}

// hand passes what a successor owes to the readers of its view.
func (b *blockState) hand(s *catalog.Relation) {
	successor, view, limits := s.ID, s.Of, b.viewWork.BackfillLimits
	if s.Switching() {
		limits = b.viewWork.LimitsWithoutInputs
	}
	for (s.Switching() || b.x.Status[successor].State == catalog.Live) && b.x.Engine.Owes(successor) {
		work, left := limits(successor, b.fillLeft)
		if left <= 0 {
			return
		}
		res, failed := b.x.Engine.Hand(successor, b.ledger.Reader(b.x.RowsOf(view)),
			int(min(handChunk, left, b.chunkRows(b.relation(view)))))
		if failed != nil {
			if failed.Panic != nil {
				b.viewsPanicked(map[uint32]*invariant.Panic{successor: failed.Panic})
			}
			if b.suspend(successor, failed.Reason); s.Switching() { // it will try again
				b.viewWork.SpentOnBackfill(successor, work, 0)
			}
			return
		}
		writes, rows := b.writesOf(view, res.Changes), int64(res.Delta.Len)
		cost := max(res.Meter.Cost, b.pageWork(work, writes.trees...))
		b.viewWork.SpentOnBackfill(successor, cost, rows)
		b.fillLeft -= rows
		b.applyWrites(writes)
		b.segment[view] = append(b.segment[view], res.Delta)
		b.flush()
	}
}

// swapped completes the swap of a group of successors for the views that have received a
// difference.
func (b *blockState) swapped(group []*catalog.Relation) {
	for _, s := range group {
		if st := b.x.Status[s.Of]; s.Switching() && st.State == catalog.Suspended {
			b.suspend(s.Of, st.Reason) // for the views above it
		}
	}
	for _, s := range group {
		if !s.HandsOver() {
			continue
		}
		b.x.FollowCompleteFrom(s.Of)
		b.continueReaders() // the old query may have been suspended
	}
}

// holdReaders makes the views above a retired view unreadable, because they may have received only
// part of the difference, and releases those that no longer have one below them.
func (b *blockState) holdReaders() {
	if b.x.Rules.Has(legacy.ReplaceRebuildsReaders) {
		return
	}
	held := map[uint32]bool{}
	all, _ := b.x.Catalog.InOrder()
	for _, def := range all {
		st := b.x.Status[def.ID]
		held[def.ID] = held[def.Of] || b.x.Replaced(def.ID) ||
			slices.ContainsFunc(def.Inputs, func(in uint32) bool { return held[in] })
		switch {
		case def.Kind != catalog.View:
		case held[def.ID] && st.State == catalog.Live:
			b.x.SetState(def.ID, catalog.Backfilling, sysunits.ReasonHandover)
		case !held[def.ID] && st.Reason == sysunits.ReasonHandover:
			b.x.SetState(def.ID, catalog.Live, "")
			b.failuresChanged = true
		}
	}
}
