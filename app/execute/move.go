package execute

import (
	"weir/app/units"
	"weir/stream/catalog"
)

// move updates the name and storage of a relation, and the names of its indexes, to match its next
// definition. The rows for new storage are already in its overlay.
func (b *blockState) move(old, now *catalog.Relation) {
	if old.Named() != now.Named() {
		b.s.Names().Remove(units.RelationNames, old.Named(), old.ID)
	}
	if old.Stored() && old.StorageID() != now.StorageID() {
		if old.Kind == catalog.View {
			b.x.DropStates(old)
		}
		b.dropRows(old)
		b.ledger.Create(units.RowsOf(now))
	}
	for _, k := range b.x.Indexes[now.ID] {
		x := b.x.Catalog.IndexByID(k.Def.ID)
		if x == nil || x.Named() == k.Def.Named() {
			continue // dropped or unchanged
		}
		b.s.Names().Remove(units.RelationNames, k.Def.Named(), x.ID)
		k.Def = x
		b.putIndex(k)
	}
}
