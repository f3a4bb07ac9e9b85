package ddl

import (
	"maps"

	"weir/app/link"
	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// clearRows is the maximum number of rows that are deleted individually when a view is rebuilt. A
// larger view gets new storage instead, like a truncated table, so that the work does not grow with
// its size. So does one that links must compare again.
const clearRows = 1024

// beforeRebuild charges for emptying a view that is about to be rebuilt, and returns its definition
// from then on.
func (d *Runner) beforeRebuild(view *catalog.Relation) (*catalog.Relation, *tx.Reject) {
	view = d.s.Catalog().ByID(view.ID)
	switch {
	case d.s.X.Rules.Has(legacy.UnmeteredRebuilds):
		return view, nil
	case d.checkNoSuccessor(view) != nil: // its successor is rebuilt, and already has new storage
		d.s.ChargeRebuild(d.s.Catalog().ByID(catalog.SuccessorOf(view.ID)), -1)
		return view, nil
	case d.s.ChargeRebuild(view, clearRows) && !link.NeedsNewStorage(view, d.s.X.Rules):
		return view, nil
	}
	next := *view
	next.Storage = d.s.NextStorage(view.Schema)
	indexes := d.takeIndexes(view.ID)
	if rej := d.change(&next); rej != nil {
		return nil, rej
	}
	for _, r := range d.s.Catalog().Derived(view.ID) { // just created by change
		r.Storage = d.s.NextStorage(view.Schema)
	}
	return &next, d.makeIndexes(indexes)
}

// MaxTruncatedRows is the maximum number of rows that TRUNCATE passes as deletions to views that
// cannot be rebuilt.
const MaxTruncatedRows = 200_000

// Hints for rejected statements that would leave a view with incorrect rows.
const (
	HintTruncate = "The view would be rebuilt without the expired rows. DELETE in parts."
	HintCopy     = "The view would be rebuilt without the expired rows. COPY in parts."
)

// checkLossyRebuild refuses to rebuild the views over a table if one of them, or a view downstream,
// also reads a stream whose rows have expired.
func (d *Runner) checkLossyRebuild(table *catalog.Relation, hint string) *tx.Reject {
	x := d.s.X
	if x.Rules.Has(legacy.RebuildsLoseExpiredRows) {
		return nil
	}
	for _, r := range d.readers(table.ID) {
		if rej := d.checkBacklogsKept(r, table, false); rej != nil {
			return rej
		}
		if d.staysSuspended(r) {
			continue
		}
		if !x.Rules.Has(legacy.RebuildsLoseExpiredRows) {
			d.s.ChargeCatalog(1)
		}
		for _, v := range append(d.s.Catalog().Dependents(r.ID), r) {
			if d.staysSuspendedAbove(v) {
				continue
			}
			if rej := d.checkRetained(v, false, hint); rej != nil {
				return rej
			}
			// A view has no backlog while it is rebuilt, so a REVOKE would then let its rows expire.
			if !x.Rules.Has(legacy.SuspensionDiscardsState) && d.mayLoseRows(v) && d.s.MayOwn(v) != nil {
				rej := rowsDoNotLast(d.s.Catalog(), v)
				rej.Hint = hint
				return rej
			}
		}
	}
	return nil
}

// staysSuspended reports whether a rebuild skips the view. RESUME will backfill it later, and
// require FROM RETAINED.
func (d *Runner) staysSuspended(view *catalog.Relation) bool {
	return !d.s.X.Rules.Has(legacy.RebuildsLoseExpiredRows) && view.Kind == catalog.View &&
		d.checkNoSuccessor(view) == nil && d.suspended(view)
}

// staysSuspendedAbove is staysSuspended for a view whose input is rebuilt. One that was suspended
// only because of an input restarts with it.
func (d *Runner) staysSuspendedAbove(view *catalog.Relation) bool {
	st, _ := d.s.X.StatusOf(view.ID)
	return d.staysSuspended(view) && st.State == catalog.Suspended && st.Reason != engine.ReasonInput
}

// suspended reports whether a view is suspended, taking the statements so far into account.
func (d *Runner) suspended(view *catalog.Relation) bool {
	if halted, ok := d.s.Halted[view.ID]; ok {
		return halted
	}
	st := d.s.X.Status[d.s.X.Upcoming(view.ID)]
	return st != nil && st.State == catalog.Suspended
}

// noteHalted records that the transaction suspends or restarts the given views.
func (d *Runner) noteHalted(halted bool, views ...*catalog.Relation) {
	next := make(map[uint32]bool, len(d.s.Halted)+len(views))
	maps.Copy(next, d.s.Halted)
	for _, v := range views {
		next[v.ID] = halted
	}
	d.s.Halted = next
}
