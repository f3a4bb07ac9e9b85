package ddl

import (
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// cancel removes the successor of a view, with all that would have been swapped in with it. waiting
// are the views among those that were created over a new query, bound to the old ones.
func (d *Runner) cancel(view *catalog.Relation, waiting []*sql.CreateView) *tx.Reject {
	cat := d.s.Catalog()
	d.s.ChargeCatalog(3)
	group, above := cat.ReplacementOf(view.ID), map[uint32]bool{}
	if group == nil {
		return tx.RejectSQL("55000", "materialized view "+quote(view)+" is not being replaced")
	}
	if rej := d.checkNoSwitch(view.ID); rej != nil {
		return rej
	}
	for _, v := range cat.Next().Dependents(view.ID) {
		above[v.ID] = true
	}
	lacksRows := map[uint32]bool{} // the view has no state, and a backfill would now lack rows
	for _, s := range group {
		old := cat.ByID(s.Of)
		if rej := d.checkCancellable(old, s); rej != nil {
			return rej
		}
		lacksRows[old.ID] = d.s.X.Replaced(old.ID) && d.s.X.LacksRows(s)
		if rej := d.mayCancel(old, s, above[old.ID], lacksRows[old.ID]); rej != nil {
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
	for _, w := range waiting {
		if rej := d.startWaiting(w, lacksRows[w.Relation.ID]); rej != nil {
			return rej
		}
	}
	return nil
}

// mayCancel checks that the signer may cancel s, the successor of old. The owner of a view below
// may, so that nobody can hold its replacement up, if s only follows that one or has stopped, and
// if no totals are lost with it.
func (d *Runner) mayCancel(old, s *catalog.Relation, above, lacksRows bool) *tx.Reject {
	st, _ := d.s.X.StatusOf(s.ID)
	stopped := st.State == catalog.Suspended
	hasTotals := lacksRows && (!stopped || st.CanCatchUp())
	if d.s.Member.Network || above && (s.SQL == old.SQL || stopped) && !hasTotals {
		return nil
	}
	rej := d.s.MayOwn(old)
	if rej != nil {
		rej.Detail = "The replacement of " + d.s.Catalog().Describe(old) + " would be cancelled too."
	}
	return rej
}

// checkCancellable checks that a view can do without its successor, s.
func (d *Runner) checkCancellable(old, s *catalog.Relation) *tx.Reject {
	x := d.s.X
	rej := tx.RejectSQL("55000", "cannot cancel the replacement of "+d.s.Catalog().Describe(old))
	switch was := x.Catalog.ByID(s.ID); {
	case was == nil || was.Storage != s.Storage || slices.Contains(d.Created, old.ID):
		rej.Detail, rej.Hint = "This transaction has started it.", "Use ROLLBACK."
	case s.HasInherited() || x.Outdated(old.ID): // since before protocol version 5
		rej.Detail = "The switch to the new query has begun."
		rej.Hint = "Let it finish, and then replace the view by its former query."
	default:
		return nil
	}
	return rej
}

// startWaiting backfills a view that has never run. If rows have expired since it was created, it
// stays suspended until its owner accepts that.
func (d *Runner) startWaiting(w *sql.CreateView, lacksRows bool) *tx.Reject {
	def := w.Relation
	d.s.ChargeCatalog(1)
	if rej := d.s.PayRestart(append(d.s.Catalog().Dependents(def.ID), def)...); rej != nil {
		return rej
	}
	d.noteNamed(def, w.Plan)
	d.s.Define().Replace(def)
	d.s.Defined(def)
	d.noteHalted(lacksRows || slices.ContainsFunc(def.Inputs, func(in uint32) bool {
		return d.suspended(d.s.Catalog().Source(in))
	}), def)
	d.addStep(func(b Block) {
		if b.ReplaceView(def, w.Plan); lacksRows {
			b.Halt(def.ID, replicated.ReasonGoverned)
			b.DropBacklog(def.ID)
		}
	})
	return nil
}
