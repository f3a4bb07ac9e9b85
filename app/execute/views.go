package execute

import (
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Define implements ddl.Block. It adds a relation to the in-memory state and to the catalog unit.
func (b *blockState) Define(def *catalog.Relation) {
	err := b.x.AddRelation(def)
	invariant.Check(err == nil, "an accepted definition does not load: %v", err)
	b.configureWatermarks(def)
	b.x.Status[def.ID] = &catalog.Status{State: catalog.Live}
	b.putDefinition(def)
	b.x.Touched[def.ID] = true
	// StartView registers views and their error relations with the engine.
	if k := def.Kind; k != catalog.View && k != catalog.Successor && k != catalog.Errors &&
		!def.Static() {
		err := b.x.Engine.Define(def, nil)
		invariant.Check(err == nil, "the engine refused relation %d: %v", def.ID, err)
	}
	switch {
	case def.Kind == catalog.Stream:
		b.ledger.Create(units.Log(def.ID))
	case def.Stored():
		b.ledger.Create(units.RowsOf(def))
	}
	b.updateConstraintUnits(nil, def)
}

// Redefine implements ddl.Block. It installs the next schema version of a relation. Stored rows are
// not rewritten; readers supply the new columns.
func (b *blockState) Redefine(def *catalog.Relation) {
	if len(b.segment[def.ID]) > 0 { // rows of the previous version
		b.flush()
	}
	old := b.x.Relations[def.ID]
	if old.Def.OnError() != def.OnError() && !b.x.Rules.Has(legacy.FailedRowsOnlyWarn) {
		b.failuresChanged = true
	}
	b.updateConstraintUnits(old.Def, def)
	err := b.x.AddRelation(def)
	invariant.Check(err == nil, "an accepted definition does not load: %v", err)
	b.x.Relations[def.ID].Producers = old.Producers
	b.configureWatermarks(def)
	b.move(old.Def, def)
	b.putDefinition(def)
	if def.Static() {
		return // unknown to the engine
	}
	err = b.x.Engine.Redefine(def)
	invariant.Check(err == nil, "the engine refused relation %d: %v", def.ID, err)
}

// Forget implements ddl.Block. It removes a relation with its rows and catalog leaves. Its id is
// never reused.
func (b *blockState) Forget(def *catalog.Relation) {
	if b.x.Relations[def.ID] == nil {
		return // created by the same transaction
	}
	b.x.DropStates(def)
	err := b.x.Engine.Drop(def.ID)
	invariant.Check(err == nil, "the engine cannot drop relation %d: %v", def.ID, err)
	b.forgetDefinition(def.ID)
	b.s.Overlay(units.RowsOf(def)).Undo(0)
	delete(b.segment, def.ID)
	b.s.Names().Remove(units.RelationNames, def.Named(), def.ID)
	b.meta.Set(units.LeftOutKey(def.ID), nil)
	b.meta.Set(units.RowNumberKey(def.ID), nil)
	if !b.x.Rules.Has(legacy.CorrectionsKeepExpiredRows) && def.Corrected() {
		b.meta.Set(units.ClearedCorrectionsKey(def.ID), nil)
	}
	b.meta.Set(units.SequenceKey(def.ID), nil)
	if b.x.Rules.Supports(feature.SnapshotChecks) {
		b.meta.Set(units.LastChangeKey(def.ID), nil)
	}
	if b.x.Rules.Supports(feature.Histories) {
		b.meta.Set(units.MaintenanceKey(def.ID), nil)
		b.x.DropErasure(def)
	}
	b.dropProducers(def)
	b.DropGrants(def.ID)
	b.dropLinks(def)
	b.retention.Drop(def.ID)
	b.forgetIndexes(def.ID)
	b.updateConstraintUnits(def, nil)
	switch {
	case def.Kind == catalog.Stream:
		b.ledger.Drop(units.Log(def.ID))
	case def.Stored():
		b.dropRows(def)
	}
}

// forgetDefinition removes the definition, status and plan of a relation.
func (b *blockState) forgetDefinition(id uint32) {
	delete(b.x.Relations, id)
	delete(b.x.Status, id)
	delete(b.x.Touched, id)
	for _, l := range []catalog.LeafKind{
		catalog.LeafDefinition, catalog.LeafStatus, catalog.LeafPlan,
	} {
		b.catalogLeaves.Set(units.CatalogKey(id, l), nil)
	}
}

// StartView implements ddl.Block. It builds a view's circuit and starts its backfill. The view
// becomes live in this block if the backfill budget suffices.
func (b *blockState) StartView(def *catalog.Relation, p plan.Node) {
	b.defineView(def, p)
	if reason := b.x.Engine.Suspended(def.ID); reason != "" {
		b.x.SetState(def.ID, catalog.Suspended, reason) // an earlier statement suspended an input
		return
	}
	err := b.x.Engine.Refill(def.ID)
	invariant.Check(err == nil, "view %d cannot be filled: %v", def.ID, err)
	b.x.Status[def.ID].CompleteFrom = b.x.CompleteFrom(def)
	b.x.SetState(def.ID, catalog.Backfilling, "")
	b.beginFill(def.ID)
}

// defineView builds the circuit of a view.
func (b *blockState) defineView(def *catalog.Relation, p plan.Node) {
	err := b.x.Engine.Define(def, p)
	invariant.Check(err == nil, "the engine refused view %d: %v", def.ID, err)
	for _, r := range b.x.Catalog.Derived(def.ID) {
		err := b.x.Engine.Define(r, nil)
		invariant.Check(err == nil, "the engine refused relation %d: %v", r.ID, err)
	}
}

// ReplaceView implements ddl.Block. It replaces a view's definition, and rebuilds the view and its
// dependents. Dependents that were suspended for a reason other than their input stay suspended,
// and the spared ones among them keep their rows.
func (b *blockState) ReplaceView(def *catalog.Relation, p plan.Node, spared ...uint32) {
	for _, id := range spared {
		b.DropBacklog(id)
	}
	dependents := b.x.Catalog.Dependents(def.ID)
	for _, r := range dependents {
		b.unload(r, slices.Contains(spared, r.ID))
	}
	b.unload(b.x.Catalog.ByID(def.ID), false)
	err := b.x.AddRelation(def)
	invariant.Check(err == nil, "an accepted definition does not load: %v", err)
	b.putDefinition(def)
	reason := b.x.Status[def.ID].Reason
	*b.x.Status[def.ID] = catalog.Status{State: catalog.Live}
	if b.StartView(def, p); b.imposed(reason) {
		b.suspend(def.ID, reason)
	}
	for _, r := range slices.Backward(dependents) {
		was := *b.x.Status[r.ID]
		p, err := plan.DecodeLinked(r.Plan, b.x.Catalog.Blob)
		invariant.Check(err == nil, "the plan of view %d does not decode: %v", r.ID, err)
		if slices.Contains(spared, r.ID) {
			b.defineView(r, p)
			_, err := b.x.Engine.Suspend(r.ID, was.Reason)
			invariant.Check(err == nil, "the engine cannot suspend view %d: %v", r.ID, err)
			continue
		}
		*b.x.Status[r.ID] = catalog.Status{State: catalog.Live}
		b.StartView(r, p)
		if was.State == catalog.Suspended && was.Reason != engine.ReasonInput {
			b.suspend(r.ID, was.Reason)
		}
	}
}

// unload removes a view from the engine, but keeps its definition.
func (b *blockState) unload(def *catalog.Relation, keepRows bool) {
	for _, r := range append(b.x.Catalog.Derived(def.ID), def) {
		err := b.x.Engine.Drop(r.ID)
		invariant.Check(err == nil, "the engine cannot drop relation %d: %v", r.ID, err)
		if !keepRows {
			b.clear(r.ID)
		}
	}
	b.x.Touched[def.ID] = true
}

// putDefinition writes the catalog leaves that only DDL changes.
func (b *blockState) putDefinition(def *catalog.Relation) {
	if b.x.Catalog.Named(def.Named()).ID == def.ID { // successors have no names
		b.s.Names().Add(units.RelationNames, def.Named(), def.ID)
	}
	b.catalogLeaves.Set(units.CatalogKey(def.ID, catalog.LeafDefinition),
		catalog.AppendDefinition(nil, def))
	if len(def.Plan) > 0 {
		b.catalogLeaves.Set(units.CatalogKey(def.ID, catalog.LeafPlan), def.Plan)
	}
}

// recordView records all results of a view's step but its viewWrites. If it is among the
// agreedViews, its changes make no script lapse.
func (b *blockState) recordView(v *engine.ViewResult, agreed bool) {
	if len(v.Changes) > 0 {
		if b.changes[v.ID] += len(v.Changes); !agreed {
			b.viewChanged(v.ID)
		}
	}
	b.recordWatermark(v)
	b.countLeftOut(v.ID, uint64(v.LeftOut))
	if len(v.ErrorChanges) > 0 && !b.x.Rules.Has(legacy.FailedRowsOnlyWarn) {
		b.failuresChanged = true // they may be of other groups, even if their number is the same
	}
	if v.ErrorCount != 0 {
		st := b.x.Status[v.ID]
		before := st.ErrorCount
		st.ErrorCount = uint64(int64(before) + v.ErrorCount)
		b.failuresChanged = b.failuresChanged || before == 0 || st.ErrorCount == 0
		b.x.Touched[v.ID] = true
	}
}

// suspend suspends a view and its dependents. They keep their rows; see backlog.go for their state.
func (b *blockState) suspend(id uint32, reason string) {
	all, err := b.x.Engine.Pause(id, reason, b.backlogs())
	invariant.Check(err == nil, "the engine cannot suspend view %d: %v", id, err)
	b.noteSuspended(all)
	b.impose(id, reason)
}

// resume starts to rebuild a suspended view, provided that none of its inputs is suspended.
func (b *blockState) resume(id uint32) {
	if b.x.Status[id].State != catalog.Suspended {
		return
	}
	b.DropBacklog(id)
	if err := b.x.Engine.Resume(id); err != nil {
		return // an input is still suspended
	}
	b.clear(id)
	for _, r := range b.x.Catalog.Derived(id) {
		b.clear(r.ID)
	}
	b.restartBackfill(id)
}

// clear deletes all stored rows of a relation.
func (b *blockState) clear(id uint32) {
	o := replicated.NewOverlay(b.ledger.Reader(b.x.RowsOf(id)))
	writeset.ClearPrefix(o, []byte{units.Tag})
	b.applyWrites(b.writesOf(id, o.Net()))
	b.viewChanged(id)
}

// saveStatuses writes the status leaves that the block has changed.
func (b *blockMaintenance) saveStatuses() {
	for _, id := range slices.Sorted(maps.Keys(b.x.Touched)) {
		b.catalogLeaves.Set(units.CatalogKey(id, catalog.LeafStatus),
			catalog.AppendStatus(nil, b.x.Status[id]))
	}
	b.x.StatusesSaved()
}
