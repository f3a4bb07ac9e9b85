package ddl

import (
	"slices"

	"weir/app/tx"
	"weir/stream/catalog"
)

// cancel removes the successor of a view, with all that would have been swapped in with it.
func (d *Runner) cancel(view *catalog.Relation) *tx.Reject {
	cat := d.s.Catalog()
	d.s.ChargeCatalog(3)
	group, above := cat.ReplacementOf(view.ID), map[uint32]bool{}
	if group == nil {
		return tx.RejectSQL("55000", "materialized view "+quote(view)+" is not being replaced")
	}
	for _, v := range cat.Next().Dependents(view.ID) {
		above[v.ID] = true
	}
	for _, s := range group {
		old := cat.ByID(s.Of)
		if follows := above[old.ID] && s.SQL == old.SQL; !follows && !d.s.Member.Network {
			if rej := d.s.MayOwn(old); rej != nil {
				rej.Detail = "The replacement of " + cat.Describe(old) + " would be cancelled too."
				return rej
			}
		}
		if rej := d.checkCancellable(old, s); rej != nil {
			return rej
		}
		if _, noted := d.s.Halted[old.ID]; !noted { // later statements must not go by the successor
			st, _ := d.s.X.StatusOf(old.ID)
			d.noteHalted(st.State == catalog.Suspended || d.s.X.Replaced(old.ID), old)
		}
		d.Regranted = append(d.Regranted, old.ID) // the old query may now stop or continue
	}
	gone := d.s.Define().Cancel(group)
	for _, r := range gone {
		d.s.Dropped(r.ID)
	}
	d.addStep(func(b Block) { b.Cancel(gone) })
	return nil
}

// checkCancellable checks that a view can do without its successor, s.
func (d *Runner) checkCancellable(old, s *catalog.Relation) *tx.Reject {
	x := d.s.X
	rej := tx.RejectSQL("55000", "cannot cancel the replacement of "+d.s.Catalog().Describe(old))
	switch was := x.Catalog.ByID(s.ID); {
	case was == nil || was.Storage != s.Storage || slices.Contains(d.Created, old.ID):
		rej.Detail, rej.Hint = "This transaction has started it.", "Use ROLLBACK."
	case s.HasInherited() || x.Outdated(old.ID):
		rej.Detail = "The switch to the new query has begun."
		rej.Hint = "Let it finish, and then replace the view by its former query."
	case x.Replaced(old.ID) && x.Catalog.ReadsNext(s):
		rej.Detail = "It has no running query, and waits for the new query of its input."
		rej.Hint = "Let the replacement finish, or drop that view first."
	default:
		return nil
	}
	return rej
}
