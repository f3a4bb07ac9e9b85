package execute

import (
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/window"
)

// AdvanceWatermark implements ddl.Block. Views see the new watermark in the next step.
func (b *blockState) AdvanceWatermark(stream uint32, k int, to int64) {
	b.x.Relations[stream].Producers[k].Raise(to)
	b.x.Advanced = append(b.x.Advanced, stream)
}

// configureWatermarks applies the delays and the idle timeout of a stream's new definition.
func (b *blockState) configureWatermarks(def *catalog.Relation) {
	for k, p := range b.x.Relations[def.ID].Producers {
		p.Configure(sysunits.WatermarkConfig(def, k), b.now)
	}
}

// updateWatermarks brings State.Used and pendingMarks up to date, and reports whether a watermark
// has changed. It runs before every transaction with a statement, so it visits all streams only
// once for each block and catalog.
func (b *blockState) updateWatermarks() (moved bool) {
	advanced, before := b.x.Advanced, b.x.Used
	b.x.Advanced = nil
	switch {
	case b.x.Rules.Has(legacy.WatermarksAdvanceMidTransaction):
		return b.recomputeWatermarks()
	case b.applying: // the rest of the transaction was classified against the earlier watermarks
		b.x.Used, b.pendingMarks, b.marksCatalog = nil, nil, nil
		return len(before) > 0
	case b.marksCatalog != b.x.Catalog:
		return b.recomputeWatermarks()
	}
	for _, id := range advanced {
		r := b.x.Relations[id]
		if r == nil || r.Producers == nil {
			continue
		}
		if marks := b.watermarksOf(r); !slices.Equal(marks, b.x.Used[r.Marked]) {
			b.x.Used[r.Marked], b.pendingMarks[r.Marked], moved = marks, marks, true
		}
	}
	if invariant.Expensive {
		invariant.Check(maps.EqualFunc(b.watermarks(), b.x.Used, slices.Equal),
			"a watermark has changed without an entry in Advanced")
	}
	return moved
}

// recomputeWatermarks is updateWatermarks for all streams.
func (b *blockState) recomputeWatermarks() (moved bool) {
	before := b.x.Used
	b.x.Used, b.marksCatalog = b.watermarks(), b.x.Catalog
	b.pendingMarks = b.x.Used
	return !maps.EqualFunc(before, b.x.Used, slices.Equal)
}

// watermarks returns the effective watermarks of all streams.
func (b *blockState) watermarks() map[uint32][]int64 {
	out := map[uint32][]int64{}
	b.x.Marked(func(r *replicated.Relation) { out[r.Marked] = b.watermarksOf(r) })
	return out
}

// watermarksOf returns the effective watermarks of a stream, capped at block time. An idle stream's
// watermark follows block time only if a view reads the stream, because only the steps of views are
// metered.
func (b *blockState) watermarksOf(r *replicated.Relation) []int64 {
	if r.Producers[0].Follows() && b.isRead(r.Def.ID) {
		return window.Capped(r.Producers.At(b.now), b.now)
	}
	return window.Capped(r.Producers.Uncapped(), b.now)
}

// Tick fires the idle timeouts that are due at this block's time. It runs before the first
// transaction, so that results do not depend on how transactions were divided into blocks.
//
// Producers beyond the block's limit stay open for now, which can only delay a watermark. The limit
// is divided among the streams' organisations, so that none can delay the watermarks of another.
func (b *blockMaintenance) Tick() {
	if b.x.Rules.Has(legacy.ProducersCloseAtOnce) {
		b.x.Marked(func(r *replicated.Relation) { r.Producers.Tick(b.now) })
		return
	}
	byOwner := map[string][]*window.Producers{}
	b.x.Marked(func(r *replicated.Relation) {
		for _, p := range r.Producers {
			if p.Due(b.now) {
				owner := b.x.Catalog.ByID(r.Def.ID).Owner
				byOwner[owner] = append(byOwner[owner], p)
			}
		}
	})
	if len(byOwner) == 0 {
		return
	}
	shares, byOrg := auth.LoadShares(b.auth), map[string][]*window.Producers{}
	for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
		byOrg[shares.Org(owner)] = append(byOrg[shares.Org(owner)], byOwner[owner]...)
	}
	//weir:unordered each watermark belongs to one organisation
	for _, due := range byOrg {
		window.Expire(due, b.now, max(1, b.x.ClosingLimit()/len(byOrg)))
	}
}
