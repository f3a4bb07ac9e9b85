package replicated

import (
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// This file preserves legacy.IdleViewsReserveWork. Without it, any number of views may run.

// RunningViews returns the maximum number of running views, such that their budgets and the
// backfill budget fit into view_work.
func (x *State) RunningViews() uint64 {
	return (x.Params.ViewWork - x.Params.BackfillRows) / x.Params.StepRows
}

// CanRunMore reports whether n more views can run in addition to the running ones.
func (x *State) CanRunMore(n int) bool {
	if !x.Rules.Has(legacy.IdleViewsReserveWork) {
		return true
	}
	for _, r := range append(x.Catalog.All(), x.Catalog.Successors()...) {
		if st := x.Status[r.ID]; (r.Kind == catalog.View || r.Kind == catalog.Successor) &&
			st != nil && st.State != catalog.Suspended {
			n++
		}
	}
	return uint64(n) <= x.RunningViews()
}

// CheckRunningViews rejects starting more views if view_work, or the organisation's share of it,
// does not allow that many to run.
func (w *SharedWork) CheckRunningViews(
	cat *catalog.Catalog, org string, more int, resumed map[uint32]bool,
) *tx.Reject {
	if !w.x.Rules.Has(legacy.IdleViewsReserveWork) {
		return nil
	}
	all, own := w.count(cat, org, func(r *catalog.Relation) bool {
		st := w.x.Status[r.ID]
		return st == nil || st.State != catalog.Suspended || resumed[r.ID]
	})
	total, allowed := w.x.RunningViews(), w.parts().Of(org, w.x.RunningViews())
	if all+uint64(more) <= total && (own+uint64(more) <= allowed || !w.parts().Several()) {
		return nil
	}
	who := "the network's limit for the work of views"
	if all+uint64(more) <= total {
		who = "of which organisation " + txt.Quote(org) + " has a share"
	}
	rej := tx.RejectSQL("54000", "another view would exceed view_work, "+who)
	rej.Hint = "Drop or suspend a view."
	return rej
}
