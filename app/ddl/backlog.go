package ddl

import (
	"fmt"
	"slices"

	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// resume lets a suspended view catch up. It is rebuilt instead if it cannot, or if the statement
// says FROM RETAINED, which is how erased rows are purged from a view.
func (d *Runner) resume(view *catalog.Relation, s *sql.AlterView) *tx.Reject {
	fromRetained := s.Retained
	if !fromRetained {
		if rej := d.checkNoErasedCopies(view); rej != nil {
			return rej
		}
	}
	next := d.s.Catalog().ByID(catalog.SuccessorOf(view.ID))
	if s.Gap && (d.hasEnded(view.ID) || next != nil && d.hasEnded(next.ID)) {
		d.warnOfErasures(view)
		d.addStep(func(b Block) { b.SkipGap(view.ID) })
		return nil
	}
	if next != nil && !d.s.X.Rules.Has(legacy.ReplaceRebuildsReaders) {
		return d.resumeReplaced(view, next, fromRetained)
	}
	missedNothing := d.hasEnded(view.ID) && d.checkRetained(view, false, "") == nil
	if !fromRetained && (d.canCatchUp(view) || missedNothing) {
		d.warnOfErasures(view)
		d.addStep(func(b Block) { b.Continue(view.ID) })
		return nil
	}
	hint := HintResume
	if d.hasEnded(view.ID) {
		hint = sysunits.HintEnded
	} else if !d.s.X.Rules.Has(legacy.SuspensionDiscardsState) {
		hint = "It can no longer catch up. " + hint + " What it has computed from the others is lost."
	}
	if rej := d.checkRetained(view, fromRetained, hint); rej != nil {
		return rej
	}
	if rej := d.s.PayRestart(view); rej != nil {
		return rej
	}
	if done, rej := d.rebuildBelowReaders(view, fromRetained); done {
		return rej
	}
	if rej := d.checkBacklogsKept(view, view, true); rej != nil {
		return rej
	}
	if _, rej := d.beforeRebuild(view); rej != nil {
		return rej
	}
	d.noteEmptied(view)
	d.addStep(func(b Block) { b.Restart(view.ID) })
	return nil
}

// dropBacklog is the rest of SUSPEND WITHOUT BACKLOG.
func (d *Runner) dropBacklog(view *catalog.Relation) *tx.Reject {
	if rej := d.checkBacklogsKept(view, view, true); rej != nil {
		return rej
	}
	d.noteEmptied(view)
	d.addStep(func(b Block) { b.DropBacklog(view.ID) })
	return nil
}

// canCatchUp reports whether a view is suspended and has a backlog, taking the statements so far
// into account.
func (d *Runner) canCatchUp(view *catalog.Relation) bool {
	return !d.s.X.Rules.Has(legacy.SuspensionDiscardsState) && d.checkNoSuccessor(view) == nil &&
		d.hasBacklog(view.ID)
}

// hasBacklog is like canCatchUp, but also holds for a view that is being replaced, or a successor.
func (d *Runner) hasBacklog(id uint32) bool {
	deadlines := sysunits.CatchUpDeadlines{Catalog: d.s.Catalog(), Status: d.backlogStatus}
	deadline, ok := deadlines.Of(id)
	return ok && deadline > d.s.Now
}

// hasEnded reports whether a view or a successor still has its state after the end of its backlog.
func (d *Runner) hasEnded(id uint32) bool {
	st, _ := d.backlogStatus(id)
	return st.Ended()
}

// backlogStatus returns the state and the watermark that a view has after the statements so far.
func (d *Runner) backlogStatus(id uint32) (catalog.Status, bool) {
	st, ok := d.s.X.StatusOf(id)
	if halted, changed := d.s.Halted[id]; changed && !halted {
		st.State = catalog.Backfilling
	} else if halted {
		if d.s.X.Running(id) { // also one that is held during a handover below it
			st.Watermark = &d.s.Now
		}
		st.State = catalog.Suspended
	}
	if slices.Contains(d.s.Emptied, id) {
		st.Watermark = nil
	}
	return st, ok
}

// noteEmptied records that a view and those above it lose their state.
func (d *Runner) noteEmptied(view *catalog.Relation) {
	if d.s.X.Rules.Has(legacy.SuspensionDiscardsState) {
		return
	}
	d.s.ChargeCatalog(1)
	d.s.Emptied = append(slices.Clip(d.s.Emptied), view.ID)
	for _, v := range d.s.Catalog().Dependents(view.ID) {
		d.s.Emptied = append(d.s.Emptied, v.ID)
	}
}

// checkBacklogsKept refuses to empty a view because of a statement about cause, if that would cost
// it or a view above it a backlog that a rebuild cannot replace. If consent is set, the signer
// accepts that for its own views.
func (d *Runner) checkBacklogsKept(view, cause *catalog.Relation, consent bool) *tx.Reject {
	if d.s.X.Rules.Has(legacy.SuspensionDiscardsState) {
		return nil
	}
	d.s.ChargeCatalog(1)
	cat := d.s.Catalog()
	for _, v := range append(cat.Dependents(view.ID), view) {
		if !d.suspended(v) {
			continue
		}
		// While a view is being replaced, either query may have the only copy of its totals.
		kept := d.hasBacklog(v.ID) || d.checkNoSuccessor(v) != nil &&
			d.hasBacklog(catalog.SuccessorOf(v.ID))
		if d.s.ChargeCatalog(1); !kept || !d.s.X.Irreplaceable(cat, v) ||
			consent && (d.s.Member.Network || d.s.MayOwn(v) == nil) {
			continue
		}
		rej := tx.RejectSQL("55000", fmt.Sprintf("materialized view %s is suspended, and could no "+
			"longer catch up", cat.Describe(v)))
		rej.Hint = txt.Sprintf("It would lose what it has computed from expired rows. To accept that, "+
			"its owner can SUSPEND it WITHOUT BACKLOG. Otherwise its backlog ends at the "+
			"backlog_retention of %q.", cause.Name)
		return rej
	}
	return nil
}

// keepBacklogRetention completes next, the new definition of a relation. If that lowers
// backlog_retention under the views of other roles, they keep the former bound until it has passed.
// Otherwise this and a REVOKE would discard their state before their owners could act.
func (d *Runner) keepBacklogRetention(next *catalog.Relation) {
	cat := d.s.Catalog()
	old := cat.ByID(next.ID)
	was, _ := old.BacklogRetention()
	is, _ := next.BacklogRetention()
	lowered := is < was
	if lowered {
		d.s.ChargeCatalog(2)
		lowered = slices.ContainsFunc(append(cat.Dependents(old.ID), cat.Next().Dependents(old.ID)...),
			func(v *catalog.Relation) bool { return d.s.MayOwn(v) != nil })
	}
	if next.KeepBacklogRetention(old, d.s.Now, lowered); lowered {
		_, until := next.FormerBacklogRetention()
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "00000",
			Message: txt.Sprintf("the former backlog_retention of %q applies until %s, because views of "+
				"other roles depend on it", old.Name, sysunits.TimeText(until)),
		})
	}
}

// hasErasedInput reports whether rows have ever been erased from an input of a view.
func (d *Runner) hasErasedInput(view *catalog.Relation) bool {
	cat := d.s.Catalog()
	return slices.ContainsFunc(view.Inputs, func(in uint32) bool {
		def, source := cat.ByID(in), d.s.X.Source(in)
		if def.Kind == catalog.History {
			return cat.ByID(source).ErasedHeight() > 0
		}
		return len(d.s.X.Erased(source)) > 0 || len(d.s.ErasedFrom(source)) > 0
	})
}

// warnOfErasures says that catching up is no way to purge erased rows.
func (d *Runner) warnOfErasures(view *catalog.Relation) {
	if !d.hasErasedInput(view) {
		return
	}
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "01000",
		Message: fmt.Sprintf("materialized view %s keeps what it has computed from erased rows, and "+
			"skips those that it had not read", d.s.Catalog().Describe(view)),
		Hint: "SUSPEND and RESUME FROM RETAINED rebuild it without erased or expired rows.",
	})
}
