package migrate

import (
	"slices"

	"weir/app"
	"weir/app/sysunits"
	"weir/client/api"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// listRemoved adds the relations that still hold erased rows or dropped values, with the statements
// that rebuild them. It replaces the entry of a view that is also outdated.
func (r *reviewer) listRemoved(all []*catalog.Relation) {
	for _, def := range all {
		o := r.model.byID(def.ID)
		if o == nil {
			continue
		}
		found := api.OutdatedObject{Name: o.name, Kind: o.kind, Owner: o.owner}
		switch {
		case def.Kind == catalog.View && r.holdsErased(def.ID):
			found.SQL = defineView(o, "CREATE OR REPLACE", nil, " FROM RETAINED")
			found.Obstacle = "it may show erased rows, and a rebuild loses what it has computed from " +
				"expired ones"
		case def.Kind == catalog.Table && def.KeepsDropped():
			// One statement would drop the column before it adds it, as in PostgreSQL.
			alter := "ALTER TABLE " + o.name
			found.SQL = alter + " ADD cleared_column int; " + alter + " DROP cleared_column"
			found.Obstacle = "its rows keep the values of dropped columns until it is rewritten"
		default:
			continue
		}
		r.found = append(slices.DeleteFunc(r.found, func(other api.OutdatedObject) bool {
			return other.Name == found.Name && other.Kind == found.Kind
		}), found)
	}
}

// holdsErased reports whether a view is from a version in which ERASE left views alone, and shows
// the rows of a stream or a history that it reads and that has had an erasure.
func (r *reviewer) holdsErased(id uint32) bool {
	cat := r.today.Catalog
	view := cat.ByID(id)
	if !protocol.For(view.DefinedUnder()).Has(legacy.ViewsKeepErasedRows) {
		return false
	}
	return slices.ContainsFunc(view.Inputs, func(in uint32) bool {
		source := cat.Source(in)
		erased := cat.ByID(in).Kind == catalog.History && source.ErasedHeight() > 0 ||
			slices.ContainsFunc(r.today.Erasures(), func(e app.Erasure) bool {
				return e.Stream == source.ID
			})
		return erased && sysunits.Shows(cat, r.today.Status, view, source.ID)
	})
}
