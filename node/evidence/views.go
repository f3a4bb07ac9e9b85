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
func proveViews(e *verify.Evidence, snap *app.Snapshot, views []uint32) error {
	for _, id := range views {
		if r := snap.Catalog.ByID(id); r.Kind != catalog.PlainView && r.Kind != catalog.Enum &&
			r.Kind != catalog.View {
			return &api.Error{
				SQLState: "0A000", Hint: "Cast to a composite type, or query it without a proof.",
				Message: fmt.Sprintf("a query that names the row type of %q cannot be proven", r.Name),
			}
		}
		lo, hi := verify.ViewRange(id)
		leaves, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
		if err != nil {
			return err
		}
		e.Views = append(e.Views, verify.Relation{ID: id, Catalog: leaves})
	}
	return nil
}

// proveBelow proves the error counts of the materialized views on which the views in read depend.
func proveBelow(e *verify.Evidence, snap *app.Snapshot, read []uint32) error {
	below, err := liveParents(snap, read)
	if err != nil {
		return err
	}
	catalog.Failures(read, func(id uint32) (*catalog.Relation, uint64) {
		def := snap.Catalog.ByID(id)
		if def.Kind != catalog.View {
			return nil, 0
		}
		if !slices.Contains(read, id) {
			below = append(below, id)
		}
		return def, 0
	})
	slices.Sort(below)
	for _, id := range slices.Compact(below) {
		lo, hi := verify.CatalogRange(id)
		leaves, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
		if err != nil {
			return err
		}
		e.Below = append(e.Below, verify.Relation{ID: id, Catalog: leaves})
	}
	return nil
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
