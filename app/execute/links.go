package execute

import (
	"slices"

	"weir/app/link"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/value"
)

// recordWatermark stores the watermark of a view that other networks may import.
func (b *blockState) recordWatermark(v *engine.ViewResult) {
	if !b.x.Rules.Supports(feature.Links) {
		return
	}
	def := b.x.Relations[v.ID].Def
	if !link.Windowed(def) {
		return
	}
	// A watermark that merely follows block time would change the app hash in every empty block.
	if key := def.Key[0]; v.Marks != nil && !v.Filling && len(v.Changes) == 0 && !b.delivered &&
		def.Columns[key].Type.Kind != value.Date &&
		(v.Marks[key] == b.now || v.Marks[key]%1_000_000 != 0) {
		return
	}
	b.producers.Set(units.ViewMarkKey(v.ID), link.ViewWatermark(def, v.Marks))
}

// inheritWatermark moves the recorded watermark from a promoted successor to its view.
func (b *blockState) inheritWatermark(view, successor uint32) {
	if b.x.Rules.Supports(feature.Links) {
		b.producers.Set(units.ViewMarkKey(view), b.producers.Get(units.ViewMarkKey(successor)))
		b.producers.Delete(units.ViewMarkKey(successor))
	}
}

// dropLinks deletes the links of a relation that is being dropped.
func (b *blockState) dropLinks(def *catalog.Relation) {
	if def.Linked() {
		writeset.ClearPrefix(b.links, link.Key(def.ID, ""))
		b.s.Overlay(link.Unit(def.ID)).Undo(0)
		b.ledger.Drop(link.Unit(def.ID))
	}
}

// saveLinks writes the positions of the block's imports, and updates the summary of links in the
// status of each relation that depends on one.
func (b *blockMaintenance) saveLinks() {
	slices.Sort(b.imported)
	for _, id := range slices.Compact(b.imported) {
		net := b.s.Overlay(link.Unit(id)).Net()
		b.rows += uint64(len(net))
		b.apply(link.Unit(id), net)
	}
	if !b.x.Rules.Has(legacy.StaleLinksAreRead) {
		b.linksChanged = true // time alone can make a link stale
	}
	if !b.x.Rules.Supports(feature.Links) || !b.linksChanged && len(b.x.Touched) == 0 ||
		!b.hasServers() {
		return
	}
	all := map[uint32]catalog.Imports{}
	if b.linksChanged {
		for _, l := range link.All(b.links) {
			m := all[l.Relation]
			m.Merge(l.Imports(b.links, b.x.Catalog, b.x.Rules, b.now))
			all[l.Relation] = m
		}
	}
	for _, def := range b.x.Catalog.All() {
		if st := b.x.Status[def.ID]; st != nil && st.State == catalog.Live {
			if text := b.imports(def, all).String(); text != st.Links {
				st.Links, b.x.Touched[def.ID] = text, true
			}
		}
	}
}

func (b *blockMaintenance) hasServers() (found bool) {
	b.links.Scan(link.ServerKey(""), link.Key(0, ""), func(_, _ []byte) bool {
		found = true
		return false
	})
	return found
}

// imports returns the summary of the links that a relation depends on.
func (b *blockMaintenance) imports(
	def *catalog.Relation, memo map[uint32]catalog.Imports,
) catalog.Imports {
	if def == nil {
		return catalog.Imports{}
	}
	m, known := memo[def.ID]
	switch {
	case known && def.Linked() && m.Level == 0:
		m.Level = catalog.UnknownLevel
	case known:
	case def.Linked():
		m = b.x.Status[def.ID].Imports()
	case def.Kind == catalog.View:
		for _, id := range def.Inputs {
			m.Merge(b.imports(b.x.Catalog.ByID(id), memo))
		}
		if def.EmitOnClose {
			m.Stale = "" // its rows are final
		}
	case def.Kind != catalog.Successor && def.Of != 0:
		m = b.imports(b.x.Catalog.ByID(def.Of), memo)
	}
	memo[def.ID] = m
	return m
}
