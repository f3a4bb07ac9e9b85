package execute

import (
	"cmp"
	"encoding/binary"
	"slices"

	"weir/app/ddl"
	"weir/app/table"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// Limits on the maintenance of all histories in one block.
const (
	maintenanceShare = 4        // reads backfill_rows / maintenanceShare entries
	maintenanceBytes = 16 << 20 // and at most this many bytes
	maintenanceStart = 64       // fixed cost of each history, in entries
)

// maintainHistories seeds and prunes the histories that are due, longest overdue first.
func (b *blockMaintenance) maintainHistories() {
	if !b.x.Rules.Supports(feature.Histories) {
		return
	}
	type due struct {
		table uint32
		at    int64
	}
	var list []due
	b.meta.Scan(units.MaintenancePrefix, units.MaintenanceKey(1<<32-1), func(key, entry []byte) bool {
		if at := table.DecodeMaintenance(entry).Due; at <= b.now {
			list = append(list, due{binary.BigEndian.Uint32(key[len(units.MaintenancePrefix):]), at})
		}
		return true
	})
	slices.SortStableFunc(list, func(x, y due) int { return cmp.Compare(x.at, y.at) })
	quota := b.maintenanceQuota()
	for _, d := range list {
		if !quota.Left() {
			return
		}
		// Pruning during a backfill would leave the view with a gap between versions.
		def := b.relation(d.table)
		if def.Seeding() || !b.fillsFrom(b.x.Catalog.HistoryOf(def).ID) {
			b.maintainHistory(d.table, &quota)
		}
		quota.Rows -= maintenanceStart + int64(b.x.Catalog.Len())
	}
}

func (b *blockMaintenance) maintenanceQuota() table.Quota {
	return table.Quota{
		Rows:  1 + int64(b.x.Params.BackfillRows/maintenanceShare),
		Bytes: maintenanceBytes,
	}
}

// fillsFrom reports whether any view is being backfilled from a relation.
func (b *blockMaintenance) fillsFrom(relation uint32) bool {
	if !b.x.Rules.Has(legacy.InterruptedBackfillLosesRows) {
		return slices.Contains(b.x.BackfilledInputs(), relation)
	}
	_, ok := b.x.Engine.Unread(relation)
	return ok
}

func (b *blockMaintenance) maintainHistory(id uint32, quota *table.Quota) {
	b.s.Begin()
	defer b.s.Begin()
	steps, rej := ddl.New(b.s).MaintainHistory(id, quota)
	invariant.Check(rej == nil, "history maintenance of table %d was rejected: %v", id, rej)
	b.applySteps(steps)
}
