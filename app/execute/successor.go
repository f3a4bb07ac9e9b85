package execute

import (
	"slices"

	"weir/app/units"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Succeed implements define.Block. It starts to fill successors, inputs first. Views that answer
// go on to do so if the network has room for both, and stand still otherwise.
func (b *Block) Succeed(made []*catalog.Relation) {
	for _, s := range slices.Backward(made) {
		if r := b.x.Relations[s.ID]; r != nil { // an earlier one, which this one replaces
			b.Forget(r.Def)
		}
	}
	views := slices.DeleteFunc(slices.Clone(made), func(s *catalog.Relation) bool {
		return s.Kind != catalog.Successor
	})
	stay := b.x.RoomFor(len(views))
	for _, s := range slices.Backward(views) {
		st := b.x.Status[s.Of]
		own := st.State == catalog.Suspended && st.Reason != engine.ReasonInput && s != views[0]
		if own || stay && st.State == catalog.Live {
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
		p, err := plan.Decode(s.Plan)
		invariant.Check(err == nil, "the plan of view %d does not decode: %v", s.ID, err)
		b.StartView(s, p)
		if was := b.x.Status[s.Of]; was.State == catalog.Suspended {
			b.suspend(s.ID, was.Reason)
		}
	}
}

// promote puts successors in the places of their views where it is time for that.
func (b *Block) promote() {
	for _, group := range b.x.Catalog.Replacements() {
		if b.x.Ready(group) {
			b.takeOver(group)
		}
	}
}

// takeOver puts successors in the places of their views. Rows, states and indexes stay where they
// are: the definitions name them.
func (b *Block) takeOver(group []*catalog.Relation) {
	cat := b.x.Catalog.Clone()
	var now []*catalog.Relation
	for _, s := range group {
		now = append(now, cat.Promote(s)...)
	}
	for _, def := range now {
		old, from := b.x.Relations[def.ID].Def, catalog.SuccessorOf(def.ID)
		b.x.DropStates(old)
		b.ledger.Drop(units.RowsOf(old))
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
		b.forgetDefinition(from)
		b.putDefinition(def)
	}
	err := b.x.Engine.Promote(now)
	invariant.Check(err == nil, "successors cannot take their places: %v", err)
	b.x.Catalog = cat
}

// Halt implements define.Block. It suspends a view, and what is to succeed it.
func (b *Block) Halt(id uint32, reason string) {
	b.suspend(id, reason)
	if s := b.x.Upcoming(id); s != id {
		b.suspend(s, reason)
	}
}

// Restart implements define.Block. It starts to rebuild a view that is suspended, or what is to
// succeed it.
func (b *Block) Restart(id uint32) {
	s := b.x.Upcoming(id)
	if s != id && b.x.Status[id].State == catalog.Suspended {
		b.x.SetState(id, catalog.Backfilling, "")
	}
	b.resume(s)
}
