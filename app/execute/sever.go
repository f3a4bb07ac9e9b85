package execute

import (
	"weir/app/ddl"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Sever implements ddl.Block.
func (b *blockState) Sever(defs []*catalog.Relation) {
	var views []uint32
	for _, def := range defs {
		var p plan.Node
		var err error
		if def.Kind == catalog.View {
			p, err = plan.Decode(def.Plan)
			invariant.Check(err == nil, "the plan of view %d does not decode: %v", def.ID, err)
			views = append(views, def.ID)
		}
		for _, err := range []error{
			b.x.AddRelation(def), b.x.Engine.Drop(def.ID), b.x.Engine.Define(def, p),
		} {
			invariant.Check(err == nil, "relation %d cannot be severed: %v", def.ID, err)
		}
		b.putDefinition(def)
	}
	for _, id := range views { // last, because each definition invalidates the engine's graph
		st, reason := b.x.Status[id], replicated.ReasonGoverned
		if st.Reason == replicated.ReasonVoted || st.Reason == sysunits.ReasonErased {
			reason = st.Reason
		}
		_, err := b.x.Engine.Suspend(id, reason)
		invariant.Check(err == nil, "the engine cannot suspend view %d: %v", id, err)
		*st = catalog.Status{
			State: catalog.Suspended, Reason: reason, Rows: st.Rows, ErrorCount: st.ErrorCount,
		}
		b.x.Touched[id], b.changed = true, true
	}
}

// unlinkJointTables drops the foreign keys that organisations have to joint tables.
func (b *blockMaintenance) unlinkJointTables() {
	tables := ddl.Unlinked(b.s.Members().Joint(), b.x.Catalog)
	b.x.Catalog = b.x.Catalog.Clone()
	for _, def := range b.x.Catalog.Rewrite(tables, nil) {
		b.Redefine(def)
	}
}
