package app

import (
	"math"
	"slices"

	"weir/app/execute"
	"weir/app/replicated"
	"weir/stream/catalog"
)

// backpressure limits the rows that this node proposes for each relation, so that producers wait
// instead of driving views into suspension. It extrapolates from the last block that had rows for
// the relation. Validators do not enforce the limits, so they may differ between nodes.
//
// A view slows down only the relations of its own organisation, and never below batch_rows per
// block. A view that cannot keep up with that is suspended as usual.
type backpressure struct {
	catalog *catalog.Catalog
	sources map[uint32][]uint32 // by view: the streams and tables that it may slow down
	rows    map[uint32]uint64   // by stream or table; absent: no limit
}

// observe updates the limits after a block.
func (p *backpressure) observe(x *replicated.State, b *execute.Block) {
	floor := uint64(x.Params.BatchRows)
	if p.catalog != x.Catalog {
		p.findSources(x.Catalog, b.Org, floor)
	}
	written := b.InputRows()
	//weir:unordered each relation has its own entry
	for id := range written {
		if _, limited := p.rows[id]; limited {
			p.rows[id] = math.MaxUint64
		}
	}
	for view, headroom := range b.Headroom() {
		for _, id := range p.sources[view] {
			if n := written[id]; n > 0 {
				p.rows[id] = min(p.rows[id], max(floor, n*min(headroom, maxHeadroom)/100))
			}
		}
	}
}

// maxHeadroom prevents an overflow.
const maxHeadroom = 1 << 30

// findSources adopts a new catalog. The sources of new and replaced views start at floor.
func (p *backpressure) findSources(cat *catalog.Catalog, org func(string) string, floor uint64) {
	sources, rows, bases := map[uint32][]uint32{}, map[uint32]uint64{}, map[uint32][]uint32{}
	for _, view := range cat.All() {
		if view.Kind != catalog.View && view.Kind != catalog.Successor {
			continue
		}
		known := p.catalog != nil && p.catalog.ByID(view.ID) == view
		for _, id := range baseRelations(cat, view.ID, bases) {
			if org(cat.ByID(id).Owner) != org(view.Owner) {
				continue
			}
			sources[view.ID] = append(sources[view.ID], id)
			if !known {
				rows[id] = floor
			} else if rows[id] == 0 {
				rows[id] = max(floor, p.rows[id])
			}
		}
	}
	p.catalog, p.sources, p.rows = cat, sources, rows
}

// maxSources bounds the relations that are tracked for one view, and so the time of findSources.
const maxSources = 64

// baseRelations returns the streams and tables that a relation derives from.
func baseRelations(cat *catalog.Catalog, id uint32, memo map[uint32][]uint32) []uint32 {
	def := cat.ByID(id)
	if bases, done := memo[id]; done || def == nil {
		return bases
	}
	memo[id] = nil
	var bases []uint32
	switch def.Kind {
	case catalog.Stream, catalog.Table:
		bases = []uint32{id}
	case catalog.View, catalog.Successor:
		for _, input := range def.Inputs {
			bases = append(bases, baseRelations(cat, input, memo)...)
		}
		slices.Sort(bases)
		bases = slices.Compact(bases)
	default:
		bases = baseRelations(cat, def.Of, memo)
	}
	memo[id] = bases[:min(len(bases), maxSources)]
	return memo[id]
}
