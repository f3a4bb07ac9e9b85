package execute

import (
	"weir/app/units"
	"weir/stream/catalog"
)

// move takes a relation from its old name and storage to those of its next definition, and its
// indexes to theirs. What stands in new storage has been written to its overlay.
func (b *Block) move(old, now *catalog.Relation) {
	if old.Named() != now.Named() {
		b.s.Names().Remove(units.RelationNames, old.Named(), old.ID)
	}
	if old.Stored() && old.StorageID() != now.StorageID() {
		if old.Kind == catalog.View {
			b.x.DropStates(old)
		}
		b.ledger.Drop(units.RowsOf(old))
		b.ledger.Create(units.RowsOf(now))
	}
	for _, k := range b.x.Indexes[now.ID] {
		x := b.x.Catalog.IndexByID(k.Def.ID)
		if x == nil || x.Named() == k.Def.Named() {
			continue // it goes, or stays as it is
		}
		b.s.Names().Remove(units.RelationNames, k.Def.Named(), x.ID)
		k.Def = x
		b.putIndex(k)
	}
}
