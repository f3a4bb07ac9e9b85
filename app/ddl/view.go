package ddl

import (
	"slices"

	"weir/app/members"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Hints on how to backfill a view from the rows that its inputs still retain.
const (
	HintCreate  = "CREATE MATERIALIZED VIEW ... FROM RETAINED AS fills it from the rows that are kept."
	HintResume  = "RESUME ... FROM RETAINED fills it from the rows that are kept."
	HintReplace = "CREATE OR REPLACE MATERIALIZED VIEW ... FROM RETAINED AS fills it from the rows " +
		"that are kept. What it has computed from the expired rows is then lost."
)

// HintForeignView is the hint for a replacement that would rebuild another owner's view without its
// expired rows.
const HintForeignView = "That view has another owner, and would lose what it has computed from " +
	"the expired rows. Create your new query under another name."

// createView defines a materialized view.
func (d *Runner) createView(s *sql.CreateView) *tx.Reject {
	if s.Exists {
		return nil
	}
	if rej := d.checkRetained(s.Relation, s.Retained, HintCreate); rej != nil {
		return rej
	}
	d.noteComparisons(s.Relation, s.Retained)
	return d.create(s.Relation, s.Plan, false)
}

// succeed stages the next definition of a view. It is backfilled as a successor, together with the
// views that read it, while the old ones keep running; see catalog.Succeed.
func (d *Runner) succeed(def *catalog.Relation) { d.startSuccessors(d.s.Define().Succeed(def)) }

func (d *Runner) startSuccessors(made []*catalog.Relation) {
	for _, s := range made {
		s.Storage = d.s.NextStorage(s.Schema)
	}
	d.addStep(func(b Block) { b.Succeed(made) })
}

// checkNoSuccessor rejects a view that has a successor or is one. Statements are bound against the
// next definition, which does not match the view's current rows and state.
func (d *Runner) checkNoSuccessor(def *catalog.Relation) *tx.Reject {
	if d.s.Catalog().ByID(catalog.SuccessorOf(def.ID)) == nil {
		return nil
	}
	rej := tx.RejectSQL("55000", "materialized view "+txt.Quote(def.Name)+" is being replaced")
	rej.Hint = "Try again when its new query has been backfilled."
	return rej
}

// checkOldReaders refuses to drop a table column, or to change its type or values, while the old
// query of a view that is being replaced still reads it. The binder checked only the new queries.
func (d *Runner) checkOldReaders(old *catalog.Relation, s *sql.Alter) *tx.Reject {
	if old.Kind != catalog.Table {
		return nil
	}
	cat := d.s.Catalog()
	history := cat.HistoryOf(old)
	changes := func(c int) bool {
		if c < 0 || c >= len(old.Columns) {
			return false
		}
		was, now := &old.Columns[c], &s.Relation.Columns[c]
		if s.Set != nil {
			if from, kept := s.Set[c].(expr.Column); !kept || from.Index != c {
				return true
			}
		}
		return was.Type != now.Type || was.Dropped() != now.Dropped()
	}
	if s.Set != nil && (old.RowNumber() >= 0 || !slices.Equal(old.Key, s.Relation.Key) ||
		slices.ContainsFunc(old.Key, changes)) {
		if rej := d.checkNoBackfill(old); rej != nil {
			return rej
		}
	}
	for _, next := range cat.Successors() {
		view := cat.ByID(next.Of)
		if !d.s.X.Rules.Has(legacy.MemberUsesUpLimits) && !slices.Contains(view.Inputs, old.ID) &&
			(history == nil || !slices.Contains(view.Inputs, history.ID)) {
			continue // anybody can keep large views in this state
		}
		if rej := d.s.PayRestart(view); rej != nil {
			return rej
		}
		p, err := plan.Decode(view.Plan)
		invariant.Check(err == nil, "the plan of view %d does not decode: %v", view.ID, err)
		reads := false
		plan.Walk(p, func(n plan.Node) {
			scan, ok := n.(*plan.Scan)
			if !ok {
				return
			}
			for _, c := range scan.Columns {
				reads = reads || scan.Relation == old.ID && changes(c) ||
					history != nil && scan.Relation == history.ID && changes(c-old.HistoryColumns())
			}
		})
		if reads {
			return d.checkNoSuccessor(view)
		}
	}
	return nil
}

// checkNoBackfill refuses to change the keys of a table's rows while a view is being backfilled
// from it, because the backfill cursor is a key.
func (d *Runner) checkNoBackfill(table *catalog.Relation) *tx.Reject {
	for _, r := range d.readers(table.ID) {
		if st := d.s.X.Status[r.ID]; st != nil && st.State == catalog.Backfilling &&
			st.Watermark == nil { // a view that is catching up has no such cursor
			rej := tx.RejectSQL("55000",
				"materialized view "+d.s.Catalog().Describe(r)+" is being filled")
			rej.Hint = "Try again when it has read the rows of the table."
			return rej
		}
	}
	return nil
}

// alterView suspends or resumes a view, or cancels its replacement.
func (d *Runner) alterView(s *sql.AlterView) *tx.Reject {
	cat := d.s.Catalog()
	def := cat.ByID(s.View)
	if def == nil || def.Kind != catalog.View {
		return tx.Rejectf(tx.CodeUnknownRelation, "view %d does not exist", s.View)
	}
	if rej := d.s.MayStop(def, s.Resume); rej != nil {
		return rej
	}
	if rej := d.s.PaySuspension(def, cat.Dependents(def.ID)); rej != nil {
		return rej
	}
	if s.Cancel {
		return d.cancel(def, s.Waiting)
	}
	if reason := members.StopReason(d.s.Member); !s.Resume {
		d.noteHalted(true, append(cat.Next().Dependents(def.ID), def)...)
		d.addStep(func(b Block) { b.Halt(def.ID, reason) })
		if s.NoBacklog {
			return d.dropBacklog(def)
		}
		return nil
	}
	if d.resumed == nil {
		d.resumed = map[uint32]bool{}
	}
	for _, v := range cat.Next().ReadBy(def.ID) {
		resumes := d.suspended(v)
		if d.s.X.Rules.Has(legacy.ResumeMissesSuspend) {
			resumes = d.legacyResumes(v)
		}
		if !resumes || v.ID != def.ID && d.feedsByOldQuery(v, def) {
			continue
		}
		if !s.Cascade && v.ID != def.ID {
			rej := tx.Rejectf(tx.CodeSuspended, "%q reads %q, which is suspended", def.Name, v.Name)
			rej.Hint = "Use RESUME CASCADE to resume the inputs first."
			return rej
		}
		if rej := d.s.MayStop(v, true); rej != nil {
			return rej
		}
		if rej := d.resume(v, s); rej != nil {
			return rej
		}
		d.resumed[v.ID] = true
		d.noteHalted(false, v)
		d.Created = append(d.Created, v.ID)
	}
	return d.s.ViewWork.CheckRunningViews(cat, d.s.Member.Org, 0, d.resumed)
}

// feedsByOldQuery reports whether a view keeps a reader supplied although its successor is
// suspended. That must not keep the reader from catching up before its backlog ends.
func (d *Runner) feedsByOldQuery(view, reader *catalog.Relation) bool {
	return !d.s.X.Rules.Has(legacy.ReplaceRebuildsReaders) && d.running(view) &&
		d.checkNoSuccessor(reader) == nil
}
