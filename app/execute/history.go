package execute

import (
	"cmp"
	"encoding/binary"
	"slices"

	"weir/app/ddl"
	"weir/app/table"
	"weir/app/units"
	"weir/internal/invariant"
)

// The background work on all histories in one block.
const (
	upkeepShare = 4        // it reads backfill_rows / upkeepShare entries
	upkeepBytes = 16 << 20 // and so many bytes
	upkeepStart = 64       // entries that each history counts for beside its own
)

// keepHistories seeds and prunes the histories that are due, the one that has waited longest first.
func (b *Block) keepHistories() {
	if !b.x.Rules.Histories {
		return
	}
	type due struct {
		table uint32
		at    int64
	}
	var list []due
	b.meta.Scan(units.UpkeepPrefix, units.UpkeepKey(1<<32-1), func(key, entry []byte) bool {
		if at := table.DecodeUpkeep(entry).Due; at <= b.now {
			list = append(list, due{binary.BigEndian.Uint32(key[len(units.UpkeepPrefix):]), at})
		}
		return true
	})
	slices.SortStableFunc(list, func(x, y due) int { return cmp.Compare(x.at, y.at) })
	quota := table.Quota{Rows: 1 + int64(b.x.Params.BackfillRows/upkeepShare), Bytes: upkeepBytes}
	for _, d := range list {
		if !quota.Left() {
			return
		}
		// A view that is being filled would miss versions between two that it has read.
		def := b.relation(d.table)
		if def.Seeding() || !b.fillsFrom(b.x.Catalog.HistoryOf(def).ID) {
			b.keepHistory(d.table, &quota)
		}
		quota.Rows -= upkeepStart + int64(b.x.Catalog.Len())
	}
}

// fillsFrom reports whether a view is being filled from a relation.
func (b *Block) fillsFrom(relation uint32) bool {
	_, ok := b.x.Engine.Unread(relation)
	return ok
}

func (b *Block) keepHistory(id uint32, quota *table.Quota) {
	b.s.Begin()
	defer b.s.Begin()
	steps, rej := ddl.New(b.s).Upkeep(id, quota)
	invariant.Check(rej == nil, "the upkeep of the history of table %d was refused: %v", id, rej)
	for _, s := range steps {
		b.x.Catalog = s.Catalog
		s.Do(b)
	}
}
