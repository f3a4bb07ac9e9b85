package execute

import (
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Succeed implements ddl.Block. It starts the backfill of successors in dependency order. Live
// views keep running if the network's view limit allows both versions, and are paused otherwise.
func (b *blockState) Succeed(made []*catalog.Relation) {
	for _, s := range slices.Backward(made) {
		if r := b.x.Relations[s.ID]; r != nil { // an earlier successor, which this one replaces
			b.Forget(r.Def)
		}
	}
	views := slices.DeleteFunc(slices.Clone(made), func(s *catalog.Relation) bool {
		return s.Kind != catalog.Successor
	})
	stay := b.x.CanRunMore(len(views))
	for _, s := range slices.Backward(views) {
		st := b.x.Status[s.Of]
		own := st.State == catalog.Suspended && st.Reason != engine.ReasonInput && s != views[0]
		if own || stay && b.x.Running(s.Of) || s.Inherits() != nil {
			continue
		}
		if !b.x.Rules.Has(legacy.ReplaceRebuildsReaders) {
			b.retire(s.Of)
			continue
		}
		_, err := b.x.Engine.Suspend(s.Of, engine.ReasonReplaced)
		invariant.Check(err == nil, "view %d cannot stand still: %v", s.Of, err)
		b.x.SetState(s.Of, catalog.Backfilling, "")
	}
	for _, s := range made {
		b.Define(s)
		for _, x := range b.x.Catalog.Indexes(s.ID) {
			b.defineIndex(x, false)
		}
	}
	for _, s := range views {
		p, err := plan.DecodeLinked(s.Plan, b.x.Catalog.Blob)
		invariant.Check(err == nil, "the plan of view %d does not decode: %v", s.ID, err)
		if b.StartView(s, p); s.Inherits() != nil {
			b.x.InheritCompleteFrom(s)
		}
		if was := b.x.Status[s.Of]; was.State == catalog.Suspended {
			b.suspend(s.ID, was.Reason)
		}
	}
}

// Cancel implements ddl.Block. A view that had been retired is suspended, without a backlog.
func (b *blockState) Cancel(gone []*catalog.Relation) {
	var retired []engine.Suspension
	for _, s := range slices.Backward(gone) {
		// The catalog no longer has the successor, so State.Replaced does not apply.
		if s.Kind == catalog.Successor && b.x.Engine.Unretire(s.Of) {
			reason := b.x.Status[s.ID].Reason
			if !b.imposed(reason) && reason != sysunits.ReasonErased {
				reason = replicated.ReasonGoverned
			}
			retired = append(retired, engine.Suspension{ID: s.Of, Reason: reason})
		}
		b.Forget(s)
	}
	b.noteSuspended(retired)
	for _, s := range retired {
		b.suspend(s.ID, s.Reason) // for the views above it
	}
}

// promote replaces views with their successors wherever those are ready.
func (b *blockState) promote() {
	groups := b.x.Catalog.Replacements()
	for _, group := range groups {
		if b.x.Ready(group) && b.x.Settled(group) {
			b.takeOver(group)
			b.swapped(group)
		}
	}
	if len(groups) > 0 {
		b.holdReaders()
	}
}

// takeOver replaces a group of views with their successors. Rows, states and indexes are not moved,
// because the definitions refer to their storage.
func (b *blockState) takeOver(group []*catalog.Relation) {
	cat := b.x.Catalog.Clone()
	var now []*catalog.Relation
	for _, s := range group {
		now = append(now, cat.Promote(s)...)
	}
	for _, def := range now {
		old, from := b.x.Relations[def.ID].Def, catalog.SuccessorOf(def.ID)
		if def.Reshapes(old) {
			err := auth.MoveColumns(b.auth, def.ID, def.Places(old, true))
			invariant.Check(err == nil, "the grants on view %d cannot be read: %v", def.ID, err)
		}
		b.x.DropStates(old)
		b.dropRows(old)
		b.forgetIndexes(def.ID)
		for _, k := range b.x.Indexes[from] {
			k.Def = cat.IndexByID(k.Def.ID)
			b.x.Indexes[def.ID] = append(b.x.Indexes[def.ID], k)
			b.putIndex(k)
		}
		delete(b.x.Indexes, from)
		err := b.x.AddRelation(def)
		invariant.Check(err == nil, "a successor does not load: %v", err)
		b.x.Status[def.ID] = b.x.Status[from]
		b.x.Touched[def.ID] = true
		b.inheritLeftOut(def.ID, from)
		b.inheritWatermark(def.ID, from)
		b.forgetDefinition(from)
		b.putDefinition(def)
	}
	err := b.x.Engine.Promote(now)
	invariant.Check(err == nil, "successors cannot take their places: %v", err)
	b.x.Catalog, b.failuresChanged = cat, true
}

// Halt implements ddl.Block. It suspends a view and its successor, if any.
func (b *blockState) Halt(id uint32, reason string) {
	if b.x.Rules.Has(legacy.ReplaceRebuildsReaders) || !b.x.Replaced(id) {
		b.suspend(id, reason)
	}
	if s := b.x.Upcoming(id); s != id {
		b.suspend(s, reason)
	}
}

// Restart implements ddl.Block. It starts to rebuild a suspended view, or its successor if it has
// one.
func (b *blockState) Restart(id uint32) {
	s := b.x.Upcoming(id)
	switch {
	case s == id:
	case b.x.Rules.Has(legacy.ReplaceRebuildsReaders):
		if b.x.Status[id].State == catalog.Suspended {
			b.x.SetState(id, catalog.Backfilling, "")
		}
	case catalog.Switches(b.x.Catalog.ReplacementOf(id)):
		b.Continue(s)
		return
	case b.relation(s).Inherits() != nil: // it can only be replaced again
		b.Continue(id)
		return
	case !b.x.Running(id):
		b.retire(id)
	}
	b.resume(s)
}
