package evidence

import (
	"fmt"
	"slices"

	"weir/app"
	"weir/client/api"
	"weir/client/verify"
	"weir/stream/catalog"
)

// proveViews proves the definitions of the plain views that a query refers to.
func proveViews(e *verify.Evidence, snap *app.Snapshot, views []uint32) (err error) {
	for _, id := range views {
		if r := snap.Catalog.ByID(id); r.Kind != catalog.PlainView && r.Kind != catalog.Enum &&
			r.Kind != catalog.View {
			return &api.Error{
				SQLState: "0A000", Hint: "Cast to a composite type, or query it without a proof.",
				Message: fmt.Sprintf("a query that names the row type of %q cannot be proven", r.Name),
			}
		}
	}
	e.Views, err = proveLeaves(snap, views, verify.ViewRange)
	return err
}

// proveBelow proves the error counts of the materialized views on which the views in read depend.
func proveBelow(e *verify.Evidence, snap *app.Snapshot, read []uint32) error {
	below, err := liveParents(snap, read)
	if err != nil {
		return err
	}
	for _, id := range viewsOf(snap, read) {
		if !slices.Contains(read, id) {
			below = append(below, id)
		}
	}
	slices.Sort(below)
	e.Below, err = proveLeaves(snap, slices.Compact(below), verify.CatalogRange)
	return err
}

// viewsOf returns the materialized views in read and below them, in ascending order.
func viewsOf(snap *app.Snapshot, read []uint32) (ids []uint32) {
	catalog.Failures(read, func(id uint32) (*catalog.Relation, uint64) {
		def := snap.Catalog.ByID(id)
		if def.Kind == catalog.View {
			ids = append(ids, id)
		}
		return def, 0
	})
	slices.Sort(ids)
	return slices.Compact(ids)
}

// proveLeaves proves a range of the catalog for each of some relations.
func proveLeaves(snap *app.Snapshot, ids []uint32, rangeOf func(uint32) (lo, hi []byte)) (
	out []verify.Relation, err error,
) {
	for _, id := range ids {
		lo, hi := rangeOf(id)
		leaves, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
		if err != nil {
			return nil, err
		}
		out = append(out, verify.Relation{ID: id, Catalog: leaves})
	}
	return out, nil
}

// liveParents returns the views outside read whose status must accompany their error relations.
func liveParents(snap *app.Snapshot, read []uint32) (ids []uint32, err error) {
	for _, id := range read {
		def := snap.Catalog.ByID(id)
		if !verify.NeedsLiveParent(def, uint64(snap.Rules().Version())) || slices.Contains(read, def.Of) {
			continue
		}
		if st, _ := snap.Status(def.Of); st.State != catalog.Live {
			return nil, &api.Error{
				SQLState: "0A000", Hint: "Query it without a proof.",
				Message: fmt.Sprintf("%q cannot be proven while its view is not live", def.Name),
			}
		}
		ids = append(ids, def.Of)
	}
	return ids, nil
}
