package ddl

import (
	"maps"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/engine"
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

// MaxTruncatedRows is how many rows TRUNCATE passes on as deletions to views that cannot be filled
// again.
const MaxTruncatedRows = 200_000

// Hints of statements that would leave a view wrong.
const (
	HintTruncate    = "The view would be filled again without the forgotten rows. DELETE in parts."
	HintCopy        = "The view would be filled again without the forgotten rows. COPY in parts."
	HintResumeLater = "Commit the SUSPEND first."
)

// Guards reports whether a refusal is one that only a rehearsal makes under versions 1 and 2.
func Guards(rej *tx.Reject) bool {
	return rej.Hint == HintTruncate || rej.Hint == HintCopy || rej.Hint == HintResumeLater
}

// lossyRefill refuses to fill the views over a table again if one of them, or a view above, also
// reads a stream that has forgotten rows. Blocks of version 2 fill them anyway.
func (d *Body) lossyRefill(table *catalog.Relation, hint string) *tx.Reject {
	x := d.s.X
	if !x.Rules.CompleteViews && !d.s.Rehearsing() {
		return nil
	}
	for _, r := range d.readers(table.ID) {
		if d.staysSuspended(r) {
			continue
		}
		if x.Rules.CompleteViews {
			d.s.ChargeCatalog(1)
		}
		for _, v := range append(d.s.Catalog().Dependents(r.ID), r) {
			// A view that has only stopped with an input starts again with the refill.
			if st := x.Status[v.ID]; d.staysSuspended(v) && st != nil &&
				st.State == catalog.Suspended && st.Reason != engine.ReasonInput {
				continue
			}
			if rej := x.Retained(v, false, hint); rej != nil {
				return rej
			}
		}
	}
	return nil
}

// staysSuspended reports whether a refill leaves a view alone. RESUME will fill it, and ask for
// FROM RETAINED.
func (d *Body) staysSuspended(view *catalog.Relation) bool {
	return d.s.X.Rules.CompleteViews && view.Kind == catalog.View && d.unreplaced(view) == nil &&
		d.suspended(view)
}

// suspended reports whether a view is suspended after the statements so far.
func (d *Body) suspended(view *catalog.Relation) bool {
	if halted, ok := d.s.Halted[view.ID]; ok {
		return halted
	}
	st := d.s.X.Status[d.s.X.Upcoming(view.ID)]
	return st != nil && st.State == catalog.Suspended
}

// noteHalted records that the body suspends or restarts some views.
func (d *Body) noteHalted(halted bool, views ...*catalog.Relation) {
	next := make(map[uint32]bool, len(d.s.Halted)+len(views))
	maps.Copy(next, d.s.Halted)
	for _, v := range views {
		next[v.ID] = halted
	}
	d.s.Halted = next
}
