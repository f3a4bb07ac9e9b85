package app

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
)

// When a stream is dropped, its erasure records leave the replicated state, but its rows remain
// readable at earlier heights. The node therefore stores the records locally as tombstones, for as
// long as it retains a height at which the stream existed.

// saveDroppedErasures stores the erasure records of the streams that a block dropped. It runs
// before the block's checkpoint is written, so if a crash loses them, the block is replayed.
func (a *App) saveDroppedErasures(height int64) error {
	dropped := a.state.DroppedErasures
	a.state.DroppedErasures = nil
	var list []ledger.Tombstone
	for _, id := range slices.Sorted(maps.Keys(dropped)) {
		a.erasures.Add(id, dropped[id])
		for _, e := range dropped[id] {
			a.columns.Erased(id, uint64(e.Height))
			list = append(list, ledger.Tombstone{
				Unit: units.Log(id), Leaf: e.First, Dropped: uint64(height), Record: e.Encode(),
			})
		}
	}
	return a.ledger().SaveTombstones(list)
}

// loadDroppedErasures loads the records that saveDroppedErasures stored.
func (a *App) loadDroppedErasures() error {
	list, err := a.ledger().Tombstones()
	if err != nil {
		return fmt.Errorf("reading the erasures of dropped streams: %w", err)
	}
	for _, t := range list {
		id := uint32(binary.BigEndian.Uint64(t.Unit[1:]))
		e, ok := sysunits.DecodeErasure(t.Leaf, t.Record)
		if !ok {
			return fmt.Errorf("%w: an erasure of dropped stream %d", ledger.ErrCorrupt, id)
		}
		a.erasures.Add(id, []replicated.Erased{e})
		a.columns.Erased(id, uint64(e.Height))
	}
	return nil
}

// CheckNotErased returns 55000 if the rows that a stored relation has in a version may show rows
// that were erased from it, or from an input.
func (a *App) CheckNotErased(def *catalog.Relation, v *ledger.Version) error {
	now, height := a.Snapshot(), int64(v.Height())
	if def.Kind != catalog.View && def.Kind != catalog.Errors || !now.ErasedAfter(0) {
		return now.KeyErasedAfter(def, height)
	}
	leaves := replicated.NewOverlay(v.Reader(units.System(units.KindCatalog)))
	entry := leaves.Get(units.CatalogKey(cmp.Or(def.Of, def.ID), catalog.LeafStatus))
	if st, err := catalog.DecodeStatus(entry); entry == nil ||
		err == nil && st.State == catalog.Live && !now.ErasedAfter(height) {
		return nil // without loading the past state
	}
	then, err := a.SnapshotAt(height)
	if err != nil {
		return err
	}
	return then.ShowsErased(then.Catalog.ByID(def.ID))
}
