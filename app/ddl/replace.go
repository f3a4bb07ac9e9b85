package ddl

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"weir/app/statement"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
)

// replace changes the query of a materialized view. The new query is backfilled as a successor. The
// views above then receive the difference, except for those that cannot, which are rebuilt.
func (d *Runner) replace(s *sql.CreateView) *tx.Reject {
	if rej := d.checkAcyclic(s.Relation); rej != nil {
		return rej
	}
	if rej := d.s.MayReplace(d.s.Catalog().ByID(s.Relation.ID)); rej != nil {
		return rej
	}
	if old := d.s.Catalog().ByID(s.Relation.ID); old.IsSevered() && !s.Retained {
		return sysunits.Severed(old)
	}
	if rej := d.mayRead(s.Relation, s.Plan); rej != nil {
		return rej
	}
	if rej := d.s.X.CheckInputsLive(s.Relation); rej != nil {
		return rej
	}
	if err := engine.CanRun(s.Plan); err != nil {
		return statement.QueryRefused(err)
	}
	if d.s.X.Rules.Has(legacy.ReplaceRebuildsReaders) {
		return d.legacyReplace(s)
	}
	if rej := d.s.PayRestart(s.Relation); rej != nil {
		return rej
	}
	d.noteNamed(s.Relation, s.Plan)
	d.keepBacklogRetention(s.Relation)
	def, same, rej := d.inherit(s)
	if rej != nil {
		return rej
	}
	d.Created, d.Regranted = append(d.Created, def.ID), append(d.Regranted, def.ID)
	if rej := d.succeedWithReaders(def, s, same); rej != nil {
		return rej
	}
	return d.replaceAll(s.Adapted, HintReplace)
}

// succeedWithReaders stages successors for a view and for the views above it that must be rebuilt.
// same is set if the existing columns of the view keep their values.
func (d *Runner) succeedWithReaders(
	def *catalog.Relation, s *sql.CreateView, same bool,
) *tx.Reject {
	cat := d.s.Catalog()
	if !cat.CanSucceed(spareIDs) {
		return tx.RejectSQL("54000", "the network has run out of ids for relations")
	}
	dependents := cat.Next().Dependents(def.ID)
	if rej := d.s.PayRestart(dependents...); rej != nil {
		return rej
	}
	views, changed := []*catalog.Relation{def}, map[uint32]*catalog.Relation{def.ID: def}
	for _, v := range slices.Backward(dependents) {
		if slices.Contains(s.Unfit, v.ID) && d.checkNoSuccessor(v) == nil {
			continue // see CheckReaders
		}
		rebuild, rej := d.mustRebuild(v, changed, def.ID, same)
		if rebuild && rej == nil {
			rej = d.mayRebuild(v, s.Retained)
			if code := s.Retraced[v.PlanHash]; code != nil {
				next := *v
				next.Plan, next.PlanHash, v = code, sha256.Sum256(code), &next
			}
			views, changed[v.ID] = append(views, v), v
		}
		if rej != nil {
			return rej
		}
	}
	for i, v := range views {
		d.s.ChargeCatalog(1)
		d.noteComparisons(v, s.Retained)
		if slices.ContainsFunc(cat.Readers(v.ID), func(r *catalog.Relation) bool {
			return changed[r.ID] == nil && d.checkNoSuccessor(r) == nil &&
				!slices.Contains(s.Unfit, r.ID)
		}) {
			next := *v
			next.Options, views[i] = v.Options.WithHandover(), &next
		}
	}
	d.startSuccessors(d.s.Define().SucceedAll(views))
	return d.checkNoSwitch(def.ID)
}

// checkNoSwitch rejects a change to the successors in the group of a view, if it has one that had
// begun an irrevocable handover. Nothing may keep that from finishing.
func (d *Runner) checkNoSwitch(view uint32) *tx.Reject {
	before := d.s.X.Catalog
	if !catalog.Switches(before.Successors()) {
		return nil
	}
	d.s.ChargeCatalog(4)
	changed := map[uint32]bool{}
	for _, s := range d.s.Catalog().ReplacementOf(view) {
		changed[s.Of] = true
	}
	for _, group := range before.Replacements() {
		at := slices.IndexFunc(group, func(s *catalog.Relation) bool { return changed[s.Of] })
		if at >= 0 && catalog.Switches(group) {
			rej := tx.RejectSQL("55000", "materialized view "+before.Describe(before.ByID(group[at].Of))+
				" is switching to its new query")
			rej.Hint = "Try again afterwards. The switch finishes by itself, even during a suspension."
			return rej
		}
	}
	return nil
}

// mustRebuild reports whether a view needs a successor because the changed views get one. The
// statement replaces root, and same is as in succeedWithReaders.
func (d *Runner) mustRebuild(
	v *catalog.Relation, changed map[uint32]*catalog.Relation, root uint32, same bool,
) (bool, *tx.Reject) {
	cat := d.s.Catalog()
	source := func(in uint32) uint32 { return cmp.Or(cat.ByID(in).Of, in) }
	if !slices.ContainsFunc(v.Inputs, func(in uint32) bool { return changed[source(in)] != nil }) {
		return false, nil
	}
	if rej := d.checkNoSuccessor(v); rej != nil { // its successor has read the old rows
		if d.mayLoseRows(v) {
			return false, rej
		}
		return true, nil
	}
	p, err := plan.Decode(v.Plan)
	if err != nil { // versions 1 and 2 accepted invalid text
		return true, nil
	}
	rebuild := false
	plan.Walk(p, func(n plan.Node) {
		scan, ok := n.(*plan.Scan)
		if !ok || changed[source(scan.Relation)] == nil {
			return
		}
		old, next := cat.ByID(scan.Relation), changed[source(scan.Relation)]
		columns := scan.Columns
		if old.WasReshaped() {
			columns = sql.CurrentScan(scan, old).Columns
		}
		final := scan.AppendOnly || len(scan.Frozen) > 0 ||
			slices.ContainsFunc(columns, func(c int) bool { return slices.Contains(old.Frozen, c) })
		rebuild = rebuild || old.Kind == catalog.Errors || final && !(same && old.ID == root) ||
			d.s.X.Outdated(old.ID) ||
			old.ExactValues() != next.ExactValues() || old.LongKeys() != next.LongKeys() ||
			// Its successor will be suspended too, and must not keep root waiting for a handover.
			old.ID != root && d.suspendedByItself(old)
	})
	if st, _ := d.s.X.StatusOf(v.ID); st.Reason == engine.ReasonInput && !d.mayLoseRows(v) {
		rebuild = rebuild || !d.canCatchUp(v) // nothing else would start it again
	}
	return rebuild, nil
}

// suspendedByItself reports whether a new successor of a view would be suspended for a reason other
// than its input. The suspension of an earlier successor does not pass to it.
func (d *Runner) suspendedByItself(view *catalog.Relation) bool {
	st, _ := d.s.X.StatusOf(view.ID)
	halted, changed := d.s.Halted[view.ID]
	return (halted || !changed && st.State == catalog.Suspended) && st.Reason != engine.ReasonInput
}

// running reports whether a view is maintained and up to date, after the statements so far.
func (d *Runner) running(view *catalog.Relation) bool {
	_, touched := d.s.Halted[view.ID]
	return !touched && d.s.X.Running(view.ID)
}

// mayLoseRows reports whether an input of a view has lost rows, or has a retention.
func (d *Runner) mayLoseRows(view *catalog.Relation) bool {
	cat := d.s.Catalog()
	return d.checkRetained(view, false, "") != nil ||
		slices.ContainsFunc(view.Inputs, func(id uint32) bool {
			in := cat.ByID(id)
			return in.Kind != catalog.Table &&
				cat.ByID(cmp.Or(in.Of, id)).Retention != catalog.Retention{}
		})
}

// mayRebuild checks that a view above a replaced one may be rebuilt. FROM RETAINED is the consent
// of the signer alone.
func (d *Runner) mayRebuild(view *catalog.Relation, fromRetained bool) *tx.Reject {
	if d.s.Member.Network || d.s.MayOwn(view) == nil || !d.mayLoseRows(view) {
		return d.checkRetained(view, fromRetained, HintReplace)
	}
	rej := rowsDoNotLast(d.s.Catalog(), view)
	rej.Detail = "It relies on rows of the replaced view being final, reads its failed rows, or " +
		"reads a view from before protocol version 3, so it cannot receive the difference."
	rej.Hint = hintNewName
	return rej
}

func rowsDoNotLast(cat *catalog.Catalog, view *catalog.Relation) *tx.Reject {
	return tx.RejectSQL("55000", "materialized view "+cat.Describe(view)+
		" would have to be rebuilt, but the rows of its inputs do not last")
}

// decodeRunning returns the plan of a running view.
func (d *Runner) decodeRunning(m *cost.Meter, view *catalog.Relation) plan.Node {
	m.PayCompile(m.Decode(view.Plan))
	p, err := plan.DecodeLinked(view.Plan, d.s.Catalog().Blob)
	invariant.Check(err == nil, "the plan of view %d does not decode: %v", view.ID, err)
	return p
}

func quote(r *catalog.Relation) string { return txt.Quote(r.Name) }

// rebuildBelowReaders rebuilds a suspended view as its own successor, if a view above it has totals
// that a rebuild would lose. done is false if there is none.
func (d *Runner) rebuildBelowReaders(view *catalog.Relation, fromRetained bool) (
	done bool, _ *tx.Reject,
) {
	if d.s.X.Rules.Has(legacy.ReplaceRebuildsReaders) {
		return false, nil
	}
	d.s.ChargeCatalog(1)
	if !slices.ContainsFunc(d.s.Catalog().Dependents(view.ID), func(v *catalog.Relation) bool {
		d.s.ChargeCatalog(1)
		return d.mayLoseRows(v) && (d.canCatchUp(v) || d.hasEnded(v.ID))
	}) {
		return false, nil
	}
	d.Regranted = append(d.Regranted, view.ID) // so that the views above continue
	return true, d.succeedWithReaders(view, &sql.CreateView{Retained: fromRetained}, false)
}

// resumeReplaced resumes a view that has a successor, next. Either may have the only copy of some
// totals, so the successor is rebuilt only if it cannot catch up, and loses nothing.
func (d *Runner) resumeReplaced(view, next *catalog.Relation, fromRetained bool) *tx.Reject {
	if st, _ := d.s.X.StatusOf(next.ID); st.CanCatchUp() && !fromRetained {
		d.addStep(func(b Block) {
			b.Continue(view.ID)
			b.Continue(next.ID)
		})
		return nil
	}
	if rej := d.checkNoSwitch(view.ID); rej != nil {
		return rej
	}
	rej := d.checkRetained(next, fromRetained, HintResume)
	if next.Inherits() != nil || d.s.X.Outdated(view.ID) {
		rej = tx.RejectSQL("55000", "the new query of materialized view "+quote(view)+
			" has missed changes of the old one")
		rej.Hint = "Repeat CREATE OR REPLACE MATERIALIZED VIEW."
	}
	if st, _ := d.backlogStatus(view.ID); rej != nil && st.CanCatchUp() {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01000", Message: "only the old query is resumed: " + rej.Message, Hint: rej.Hint,
		})
		d.addStep(func(b Block) { b.Continue(view.ID) })
		return nil
	}
	if rej == nil {
		_, rej = d.beforeRebuild(view)
	} else if d.hasEnded(view.ID) || d.hasEnded(next.ID) {
		rej.Hint = sysunits.HintEnded
	}
	d.addStep(func(b Block) { b.Restart(view.ID) })
	return cmp.Or(rej, d.s.PayRestart(view))
}
