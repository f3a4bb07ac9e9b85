package joint

import (
	"slices"

	"weir/stream/catalog"
)

// This file preserves legacy.ScriptsWatchNames.

// LegacyRecord returns the dependencies of a script in the catalog from before it. used lists what
// the script names or changes, and copied those whose rows it takes. It depends on those rows
// if they are in a table that one organisation could change after the others have approved.
func (c Context) LegacyRecord(cat *catalog.Catalog, used, copied []uint32) (out Dependencies) {
	rows := c.closure(cat, copied, nil, func(o, _ catalog.Object) bool {
		return !o.Data() && !c.Collective(o.Owner())
	})
	for _, id := range c.closure(cat, used, nil, func(o, _ catalog.Object) bool {
		return !o.Data() || c.Collective(o.Owner())
	}) {
		o := cat.Upcoming(id)
		d := Dependency{ID: id, Digest: o.Identity()}
		if _, found := slices.BinarySearch(rows, id); found && o.Relation != nil &&
			o.Relation.Kind == catalog.Table && !c.Collective(o.Owner()) {
			d.Storage = o.Relation.StorageID()
		}
		out = append(out, d)
	}
	return out
}
