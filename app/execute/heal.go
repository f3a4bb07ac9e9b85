package execute

import (
	"slices"

	"weir/app/replicated"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/engine"
)

// spareIDs is more than the indexes of one group of successors need.
const spareIDs = 1 << 20

// heal lets those of the views catch up at once that have just exceeded their budget. Only a step
// or its debt leads here. A view that fails while it catches up, or in a backfill, stays suspended,
// so it never repeats work without new input.
func (b *blockState) heal(stopped []uint32) {
	if b.x.Rules.Has(legacy.OverrunNeedsResume) {
		return
	}
	var overrun []uint32
	for _, id := range stopped {
		switch st := b.x.Status[id]; {
		case st.Reason != replicated.ReasonBudget:
		case b.mayContinue(id):
			b.x.SetState(id, catalog.Suspended, engine.ReasonInput) // only an input can hold it up
			overrun = append(overrun, id)
		default: // see overflown
			st.Debt, b.x.Touched[id], b.x.DebtFree = b.x.Params.StepDebt+1, true, false
		}
	}
	if len(overrun) == 0 {
		return
	}
	continued := b.continued // no transaction has asked for the catch-up, so it waits for the last
	b.continueReaders()
	b.continued = continued
	for _, id := range overrun {
		if st := b.x.Status[id]; st.State == catalog.Backfilling {
			st.Debt, b.x.DebtFree = b.x.Params.StepDebt+1, false
		}
	}
}

// healing reports whether a view is catching up because of heal. RESUME leaves a view no debt.
func (b *blockState) healing(id uint32) bool {
	st := b.x.Status[id]
	return st.State == catalog.Backfilling && st.Watermark != nil && st.Debt > 0
}

// overflown reports whether a view has exceeded its budget, cannot catch up because its changes
// were also too many for a backlog, and has yet to be considered for a rebuild.
func (b *blockState) overflown(id uint32) bool {
	st := b.x.Status[id]
	return st.Debt > 0 && st.State == catalog.Suspended && st.Reason == replicated.ReasonBudget &&
		!b.mayContinue(id) && !b.x.Rules.Has(legacy.OverrunNeedsResume)
}

// rebuildOverflown tries to rebuild each of those views once, as soon as its organisation has work
// left for that.
func (b *blockMaintenance) rebuildOverflown(views []uint32) {
	suspended := func(in uint32) bool {
		st, _ := b.x.StatusOf(b.x.Source(in))
		return st.State == catalog.Suspended
	}
	for _, id := range views {
		if _, rows := b.viewWork.LimitsWithoutInputs(id, b.fillLeft); rows <= 0 || !b.overflown(id) {
			continue
		}
		b.x.Status[id].Debt, b.x.Touched[id], b.changed = 0, true, true
		b.viewWork.SpentOnBackfill(id, int64(b.x.Catalog.Len()), 0) // for mayRebuild
		if !slices.ContainsFunc(b.relation(id).Inputs, suspended) {
			b.rebuildStuck([]uint32{id})
		}
	}
}

// rebuildStuck rebuilds the views that could not heal because a single change of a table or view
// exceeds their budget, such as that of a tariff which all readings have. A backfill divides the
// same work by the rows of the other input. A failed piece uses up the work of its organisation,
// which bounds the number of these views.
func (b *blockMaintenance) rebuildStuck(views []uint32) {
	for _, id := range views {
		def := *b.relation(id)
		if !b.mayRebuild(&def) {
			continue
		}
		if len(b.x.Catalog.Readers(id)) > 0 {
			def.Options = def.Options.WithHandover()
		}
		b.succeedAgain([]*catalog.Relation{&def})
		b.continueReaders()
	}
}

// mayRebuild reports whether a view can be its own successor, without any loss for it or for the
// views above it.
func (b *blockMaintenance) mayRebuild(view *catalog.Relation) bool {
	cat := b.x.Catalog
	if view.Kind != catalog.View || !cat.CanSucceed(spareIDs) || cat.ReadsNext(view) ||
		b.x.Irreplaceable(cat, view) || b.x.Status[view.ID].CompleteFrom != nil ||
		len(cat.Readers(view.ID)) > 0 && !view.PassesDifference() {
		return false
	}
	replaced := func(v *catalog.Relation) bool { return b.x.Upcoming(v.ID) != v.ID }
	read := func(errors *catalog.Relation) bool { return len(cat.Readers(errors.ID)) > 0 }
	above := slices.Concat(cat.Dependents(view.ID), cat.Next().Dependents(view.ID))
	return !slices.ContainsFunc(append(above, view), replaced) &&
		!slices.ContainsFunc(cat.Derived(view.ID), read)
}

// restartReplacements starts each group of successors anew that was suspended without a backlog,
// once its privileges and inputs have returned.
func (b *blockMaintenance) restartReplacements() {
	if b.x.Rules.Has(legacy.ReplacementStalls) {
		return
	}
	stalled := func(s *catalog.Relation) bool {
		return b.x.Status[s.ID].State == catalog.Suspended && !b.x.Engine.Behind(s.ID)
	}
	for _, group := range b.x.Catalog.Replacements() {
		if !slices.ContainsFunc(group, stalled) || catalog.Switches(group) ||
			slices.ContainsFunc(group, b.preventsRestart) {
			continue
		}
		if _, rows := b.viewWork.BackfillLimits(group[0].ID, b.fillLeft); rows > 0 {
			b.succeedAgain(group)
		}
	}
}

// preventsRestart reports whether a successor cannot run yet, or whether its restart would lose
// rows that it has read, or state of its view.
func (b *blockMaintenance) preventsRestart(s *catalog.Relation) bool {
	st := b.x.Status[s.ID]
	if b.awaitsResume(s.ID) || st.Reason == replicated.ReasonRevoked || s.HasInherited() ||
		b.x.Outdated(s.Of) || b.x.Engine.Behind(s.Of) || s.Inherits() != nil && !b.x.Running(s.Of) ||
		!b.x.Catalog.CanSucceed(spareIDs) {
		return true
	}
	return b.x.LacksRows(s) || slices.ContainsFunc(s.Inputs, func(in uint32) bool {
		input := b.relation(b.x.InputOf(s, in))
		return input.Kind == catalog.View && b.x.Status[input.ID].State == catalog.Suspended
	})
}

// succeedAgain gives views new successors with the same definitions.
func (b *blockMaintenance) succeedAgain(views []*catalog.Relation) {
	b.x.Catalog = b.x.Catalog.Clone()
	made := b.x.Catalog.SucceedAgain(views)
	for _, s := range made {
		if s.Storage = b.s.NextStorage(s.Schema); s.Kind == catalog.Successor {
			b.chargeCompiling(s)
		}
	}
	b.Succeed(made)
	b.changed, b.linksChanged = true, true
}

// chargeCompiling charges for a new circuit of a view like a backfill.
func (b *blockState) chargeCompiling(view *catalog.Relation) {
	m := cost.New(cost.MaxWork)
	_ = m.Run(func() { m.PayCompile(m.Decode(view.Plan)) }) // an old plan may exceed the limit
	b.viewWork.SpentOnBackfill(view.ID, m.Used()+int64(b.x.Catalog.Len()), 0)
}
