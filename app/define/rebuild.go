package define

import (
	"weir/app/tx"
	"weir/stream/catalog"
)

// clearRows is how many rows of a view are deleted one by one when it is rebuilt. A larger view
// gets new storage instead, as a truncated table does, so that the work does not grow with its
// rows.
const clearRows = 1024

// beforeRebuild pays for emptying a view that is about to be filled again, and returns the
// definition that it has from then on.
func (d *Body) beforeRebuild(view *catalog.Relation) (*catalog.Relation, *tx.Reject) {
	view = d.s.Catalog().ByID(view.ID)
	switch {
	case !d.s.X.Rules.MeteredExecution:
		return view, nil
	case d.unreplaced(view) != nil: // its successor is rebuilt, and has the next storage already
		d.s.ChargeRebuild(d.s.Catalog().ByID(catalog.SuccessorOf(view.ID)), -1)
		return view, nil
	case d.s.ChargeRebuild(view, clearRows):
		return view, nil
	}
	next := *view
	next.Storage = d.s.NextStorage(view.Schema)
	indexes := d.takeIndexes(view.ID)
	if rej := d.change(&next); rej != nil {
		return nil, rej
	}
	for _, r := range d.s.Catalog().Derived(view.ID) { // which change has just made
		r.Storage = d.s.NextStorage(view.Schema)
	}
	return &next, d.makeIndexes(indexes)
}
