package execute

import (
	"encoding/binary"
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/units"
	"weir/protocol/legacy"
)

// expireCorrections clears the copies of expired rows in the corrections of streams, within a quota
// like that of histories. It waits for a backfill that may need a copy to retract its row.
func (b *blockMaintenance) expireCorrections() {
	if b.x.Rules.Has(legacy.CorrectionsKeepExpiredRows) {
		return
	}
	quota := b.maintenanceQuota()
	for _, id := range slices.Sorted(maps.Keys(b.x.Segments)) {
		stream := b.relation(id)
		corrections := b.x.Catalog.CorrectionsOf(stream)
		if corrections == nil || !quota.Left() {
			continue
		}
		key, cleared := units.ClearedCorrectionsKey(id), uint64(0)
		if entry := b.meta.Get(key); entry != nil {
			cleared = binary.BigEndian.Uint64(entry)
		}
		kept := b.ledger.Log(units.Log(id)).Kept().Offset
		if cleared == kept {
			continue
		}
		quota.Rows -= maintenanceStart + int64(b.x.Catalog.Len())
		if b.fillsFrom(corrections.ID) {
			continue
		}
		rows := replicated.NewOverlay(b.ledger.Reader(b.x.RowsOf(corrections.ID)))
		w := table.NewWriter(b.x.Relations[corrections.ID], rows, b.now)
		b.meta.Set(key, binary.BigEndian.AppendUint64(nil, w.Expire(stream, cleared, kept, &quota)))
		b.applyWrites(b.writesOf(corrections.ID, rows.Net()))
		b.changed = true
	}
}
