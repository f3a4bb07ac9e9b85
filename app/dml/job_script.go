package dml

import (
	"cmp"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// A script is a rewrite job for several ALTER TABLE, UPDATE and DELETE statements on one table, as
// in a migration that adds, fills and constrains a column. Steps see only committed state, so they
// cannot build on an earlier statement of an open transaction. A script instead takes each
// committed row through all the statements, which are its stages.
//
// No stage may change a key. A row of the load is therefore found under the key of its original.

// bindScript returns the program of a script, and checks the signer's privileges. Each statement is
// bound under the definition that the previous ones give the table.
func bindScript(s *writeset.State, texts []string) (*program, *tx.Reject) {
	defer s.Undo(s.Mark())
	p := &program{kind: jobRewrite, alters: true}
	for _, text := range texts {
		stage, rej := bindStage(s, text, p.table)
		if rej != nil {
			return nil, rej
		}
		p.stages, p.alters = append(p.stages, stage), p.alters && stage.alters
		p.stmt, p.table, p.next = stage.stmt, cmp.Or(p.table, stage.table), stage.next
		p.encoded = canon.AppendString(p.encoded, stage.encode(s.Catalog()))
		if st, ok := stage.stmt.(*sql.Alter); ok {
			cat := s.Define()
			for _, id := range st.Indexes {
				cat.DropIndex(id)
			}
			_, err := cat.Change(stage.next)
			invariant.Check(err == nil, "table %d keeps its name, but cannot change: %v", p.table.ID, err)
			s.Defined(stage.next)
		}
	}
	return p, nil
}

// bindStage binds a statement of a script on the table target, which is nil for the first.
func bindStage(s *writeset.State, text string, target *catalog.Relation) (*program, *tx.Reject) {
	stmt, rej := s.Bind(text, s.Path)
	if rej != nil {
		return nil, rej
	}
	p := &program{stmt: stmt, kind: jobRewrite, isStage: true}
	if rej := p.compile(s.Catalog(), false); rej != nil {
		return nil, rej
	}
	st, _ := stmt.(*sql.Alter)
	switch {
	case p.kind != jobRewrite || target != nil && p.table.ID != target.ID:
		return nil, NotInSteps("It is combined with an insert, or with a change to another table.")
	case p.movesRows():
		return nil, NotInSteps("It is combined with other changes, and one of them changes the key.")
	case p.table.Named() != p.next.Named() || p.table.Owner != p.next.Owner ||
		st != nil && len(st.Drops) > 0:
		return nil, NotInSteps("It is combined with a new name or owner, or with dropping a view.")
	}
	// The definitions of a step are not real, so only a role that could make them may use them.
	if rej := s.MayOwn(p.table); rej != nil {
		return nil, rej
	}
	return p, p.authorize(s)
}

// inputs returns the relations that the program reads, other than the rows that it changes.
func (p *program) inputs() (out []uint32) {
	if p.stages == nil {
		return JobInputs(p.stmt)
	}
	for _, stage := range p.stages {
		out = append(out, stage.inputs()...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// processScript adds to the load what the stages make of the given rows.
func (r *step) processScript(rows []stored) *tx.Reject {
	r.Affected += int64(len(rows)) // for the signer's quota, as if ALTER TABLE rewrote them
	size := entryBytes(rows)
	rows, affected, rej := r.runStages(rows)
	if rej != nil {
		return rej
	}
	r.l.Rows += uint64(affected)
	r.grown += uint64(max(0, entryBytes(rows)-size))
	for _, row := range rows {
		var vals []value.Datum
		if r.w.Watch != nil {
			vals = r.w.Decode(row.entry)
		}
		r.Written++
		if rej := r.w.Store(row.key, row.entry, vals); rej != nil {
			return rej
		}
	}
	return nil
}

func entryBytes(rows []stored) (n int) {
	for _, row := range rows {
		n += len(row.entry)
	}
	return n
}

// retractScript removes from the load what processScript has made of the given rows.
func (r *step) retractScript(rows []stored) *tx.Reject {
	earlier, last := r.p.stages[:len(r.p.stages)-1], r.p.stages[len(r.p.stages)-1]
	if !last.alters { // it has a row count
		if !last.repeatable() || slices.ContainsFunc(earlier, (*program).volatile) {
			return volatileConflict()
		}
		_, affected, rej := r.runStages(rows)
		if rej != nil {
			return rej
		}
		r.l.Rows -= uint64(affected)
	}
	for _, row := range rows {
		if r.staged.Get(row.key) != nil {
			r.w.Discard(row.key)
		}
	}
	return nil
}

// volatile reports whether the statement may give a row different results.
func (p *program) volatile() bool {
	return !p.repeatable() || slices.ContainsFunc(p.set, expr.Draws)
}

// runStages returns what remains of the rows after all stages, and the row count of the last.
func (r *step) runStages(rows []stored) (_ []stored, affected int64, rej *tx.Reject) {
	for _, p := range r.p.stages {
		st, _ := p.stmt.(*sql.Alter)
		if affected = 0; len(rows) == 0 || st != nil && st.Set == nil && !st.Verify {
			continue // stored rows are valid under the new definition
		}
		r.s.Custom = p.stmt.Common().Custom
		stage := &step{s: r.s, l: r.l, job: r.job, p: p}
		stage.old, stage.w = r.stageWriter(p.table), r.stageWriter(p.next)
		if stage.w.Named = p.named; st != nil {
			stage.w.KeptChecks = st.KeptChecks
		}
		if st != nil && st.Set == nil {
			rej = stage.validate(rows)
		} else {
			rows, affected, rej = stage.transform(rows)
		}
		if rej != nil {
			return nil, 0, rej
		}
	}
	return rows, affected, nil
}

// stageWriter returns a writer that decodes, validates and encodes rows, but stores none.
func (r *step) stageWriter(def *catalog.Relation) *table.Writer {
	rel, err := replicated.NewRelation(def)
	invariant.Check(err == nil, "a definition of load %d does not load: %v", r.l.ID, err)
	r.s.Budget.Charge(rel.OpenWork, 0)
	w := table.NewWriter(rel, nil, r.s.Now)
	w.Rules, w.Budget, w.Wide, w.Conceal = r.s.X.Rules, r.s.Budget, r.s.Budget, r.w.Conceal
	w.SetEnv(r.s.Env())
	return w
}

// validate checks rows against the definition that a stage gives their table.
func (r *step) validate(rows []stored) *tx.Reject {
	for _, row := range rows {
		if !r.s.Budget.Take(1) {
			return table.BudgetExceeded()
		}
		if rej := r.w.ValidateExisting(r.w.Decode(row.entry)); rej != nil {
			return rej
		}
	}
	return nil
}

// transform returns the rows as a stage leaves them, and its row count.
func (r *step) transform(rows []stored) (out []stored, affected int64, rej *tx.Reject) {
	outcomes, rej := r.evaluate(rows, true)
	if rej != nil {
		return nil, 0, rej
	}
	for i, o := range outcomes {
		row := rows[i]
		if o.affected && !r.p.alters {
			affected++
		}
		if o.affected && r.p.deletes {
			continue
		}
		if o.affected {
			if row.entry, rej = r.w.Encode(o.next, o.old, r.p.alters); rej != nil {
				return nil, 0, rej
			}
			if !r.s.Budget.Charge(0, int64(len(row.entry))) {
				return nil, 0, table.BudgetExceeded()
			}
		}
		out = append(out, row)
	}
	return out, affected, nil
}

// keyAsCondition returns the WHERE clause of a statement that names one row by its key.
func (p *program) keyAsCondition() expr.Expr {
	return sql.Changed(p.table, p.stmt).(*plan.Filter).Pred
}
