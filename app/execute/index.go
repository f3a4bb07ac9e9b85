package execute

import (
	"bytes"
	"maps"
	"slices"

	"weir/app/ddl"
	"weir/app/logrows"
	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/index"
	"weir/stream/state"
	"weir/stream/value"
)

// DefineIndex implements ddl.Block. The backfill starts at the end of the block.
func (b *blockState) DefineIndex(x *catalog.Index) { b.defineIndex(x, true) }

// defineIndex adds an index. fill specifies whether it needs a backfill.
func (b *blockState) defineIndex(x *catalog.Index, fill bool) {
	k := &replicated.Index{Def: x, Filling: fill}
	b.x.Indexes[x.Of] = append(b.x.Indexes[x.Of], k)
	b.ledger.Create(units.Index(x.ID))
	b.putIndex(k)
}

// putIndex writes the catalog leaves of an index.
func (b *blockState) putIndex(k *replicated.Index) {
	b.catalogLeaves.Set(units.CatalogKey(k.Def.ID, catalog.LeafIndex),
		catalog.AppendIndex(nil, k.Def))
	if b.relation(k.Def.Of).Kind != catalog.Successor {
		b.s.Names().Add(units.RelationNames, k.Def.Named(), k.Def.ID)
	}
	b.saveIndex(k)
}

// ForgetIndex implements ddl.Block. It removes an index with its entries and catalog leaves.
func (b *blockState) ForgetIndex(x *catalog.Index) {
	b.x.Indexes[x.Of] = slices.DeleteFunc(b.x.Indexes[x.Of], func(k *replicated.Index) bool {
		return k.Def.ID == x.ID
	})
	if len(b.x.Indexes[x.Of]) == 0 {
		delete(b.x.Indexes, x.Of)
	}
	b.catalogLeaves.Set(units.CatalogKey(x.ID, catalog.LeafIndex), nil)
	b.catalogLeaves.Set(units.CatalogKey(x.ID, catalog.LeafIndexFill), nil)
	b.s.Names().Remove(units.RelationNames, x.Named(), x.ID)
	b.ledger.Drop(units.Index(x.ID))
}

// forgetIndexes removes the indexes of a dropped relation.
func (b *blockState) forgetIndexes(relation uint32) {
	for _, k := range slices.Clone(b.x.Indexes[relation]) {
		b.ForgetIndex(k.Def)
	}
}

// saveIndex writes the backfill cursor of an index.
func (b *blockState) saveIndex(k *replicated.Index) {
	var leaf []byte
	if k.Filling {
		leaf = catalog.AppendIndexFill(nil, k.Read)
	}
	b.catalogLeaves.Set(units.CatalogKey(k.Def.ID, catalog.LeafIndexFill), leaf)
}

// fillIndexes advances the backfills of indexes in id order, using the backfill budget that views
// have left. It runs after the block's last write to rows. Every chunk but the last is charged in
// full.
func (b *blockMaintenance) fillIndexes() {
	for _, k := range b.fillingIndexes() {
		for k.Filling && b.fillLeft > 0 && !b.waits(k.Def.Of) {
			b.fillIndex(k, int(min(fillChunk, b.fillLeft)))
		}
	}
}

// fillingIndexes returns the indexes that are being backfilled, in id order.
func (b *blockMaintenance) fillingIndexes() (list []*replicated.Index) {
	for _, id := range slices.Sorted(maps.Keys(b.x.Indexes)) {
		for _, k := range b.x.Indexes[id] {
			if k.Filling {
				list = append(list, k)
			}
		}
	}
	slices.SortFunc(list, func(x, y *replicated.Index) int { return int(x.Def.ID) - int(y.Def.ID) })
	return list
}

// fillIndex backfills up to limit rows into an index.
func (b *blockMaintenance) fillIndex(k *replicated.Index, limit int) {
	var rows []state.Change
	size, padding := int64(0), engine.FillBytes(b.x.Relations[k.Def.Of].Def, 0)
	k.Filling = false
	from := slices.Concat(k.Read, []byte{0})
	b.ledger.Reader(b.x.RowsOf(k.Def.Of)).Scan(from, nil, func(key, value []byte) bool {
		if k.Filling = len(rows) == limit || size >= engine.PieceBytes; !k.Filling {
			if !b.x.Rules.Has(legacy.UnmeteredBackfills) {
				size += int64(len(key)+len(value)) + padding + b.keyBytes(k.Def, value)
			}
			rows = append(rows, state.Change{Key: bytes.Clone(key), Value: bytes.Clone(value)})
		}
		return !k.Filling
	})
	def := b.x.Relations[k.Def.Of].Def
	entries := index.Fill(def, k.Def, b.x.Decoder(def.ID), rows)
	b.applyFilled(ledger.Write{Unit: units.Index(k.Def.ID), Changes: entries}, int64(len(rows)))
	b.fillLeft -= int64(limit) + size/replicated.FillRowBytes
	if !k.Filling {
		b.fillLeft += int64(limit - len(rows))
		k.Read = nil
	} else {
		k.Read = rows[len(rows)-1].Key
	}
	b.changed = true
	b.saveIndex(k)
}

// keyBytes returns the number of bytes that a backfill is charged for a stored row beyond its size:
// for its documents and arrays, and for the expressions of the index. Both are processed once here
// and once for the key.
func (b *blockMaintenance) keyBytes(x *catalog.Index, entry []byte) (size int64) {
	rel := b.x.Relations[x.Of]
	nested := slices.ContainsFunc(rel.Types, func(t value.Type) bool { return t.Kind >= value.JSONB })
	if !nested && !catalog.HasExpression(x.Columns) {
		return 0
	}
	row := batch.NewBuilder(rel.Types, 1)
	err := b.x.Decoder(x.Of)(row.Cols, entry)
	invariant.Check(err == nil, "a row of relation %d is broken: %v", x.Of, err)
	vals := logrows.Values(row.Cols, 0)
	keys, work, _ := index.Values(x.Columns, vals)
	return value.Elements(vals...) + 2*value.Elements(keys...) +
		2*work*replicated.FillRowBytes/ddl.RowCalls
}
