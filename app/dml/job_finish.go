package dml

import (
	"slices"

	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// FinishInsert prepares a load with new rows for being attached to a table. merged reports whether
// the load also holds the table's current rows.
func (l *Load) FinishInsert(s *writeset.State, def *catalog.Relation) (merged bool, _ *tx.Reject) {
	switch {
	case l.Job == nil || l.Job.kind == jobInsert && l.Job.scanned:
		return false, nil
	case l.Job.kind != jobMerge:
		return false, l.incomplete()
	}
	r, rej := newStep(s, l, mergeProgram(def))
	if rej != nil {
		return false, rej
	}
	return true, r.finish()
}

// Result is a load that holds the complete result of a statement, as of now.
type Result struct {
	*Load
	Statement sql.Statement

	p *program
}

// Finish completes the job of the load that st attaches.
func Finish(s *writeset.State, st *sql.Attach) (*Result, *tx.Reject) {
	l, rej := FindLoad(s, st.Load)
	if rej != nil {
		return nil, rej
	}
	p, rej := bindJob(s, st)
	if rej != nil {
		return nil, rej
	}
	r, rej := newStep(s, l, p)
	if rej != nil {
		return nil, rej
	}
	return &Result{l, p.stmt, p}, r.finish()
}

// IsPatch reports whether the load holds only the affected rows.
func (r *Result) IsPatch() bool { return r.p.kind == jobPatch }

// OnlyAlters reports whether the load holds the result of nothing but ALTER TABLE.
func (r *Result) OnlyAlters() bool { return r.p.alters }

// ApplyPatch updates or deletes the affected rows individually. The caller must finish with Done.
func (r *Result) ApplyPatch(s *writeset.State) (*Change, *tx.Reject) {
	if !r.Few() {
		return nil, table.TooManyRows()
	}
	r.stopLogging(s)
	c := Open(s, s.Relation(r.Def.ID), s.Budget, false)
	var keys, entries [][]byte
	s.Overlay(units.RowsOf(r.Def)).Scan(nil, nil, func(key, entry []byte) bool {
		keys, entries = append(keys, slices.Clone(key)), append(entries, slices.Clone(entry))
		return s.Budget.Take(1)
	})
	var next func([]value.Datum) []value.Datum
	if !r.p.deletes {
		next = func([]value.Datum) []value.Datum {
			entry := entries[0]
			entries = entries[1:]
			return c.w.Decode(entry)
		}
	}
	rows := c.w.Lookup(keys, next)
	if s.Budget.Gone() {
		return nil, table.BudgetExceeded()
	}
	invariant.Check(len(rows) == len(keys), "load %d has rows that its table does not", r.ID)
	if r.p.deletes {
		return c, c.w.DeleteRows(rows, nil)
	}
	c.w.Named = r.p.named
	return c, c.w.UpdateRows(rows, nil, nil)
}

// CheckReferences validates the foreign keys from and to the changed columns of a table that has
// adopted the result.
func (r *Result) CheckReferences(s *writeset.State, id uint32) *tx.Reject {
	if r.p.stages == nil {
		return r.p.checkReferences(s, id)
	}
	for _, p := range r.p.stages {
		if rej := p.checkReferences(s, id); rej != nil {
			return rej
		}
	}
	return nil
}

func (p *program) checkReferences(s *writeset.State, id uint32) *tx.Reject {
	if !p.deletes {
		if rej := CheckParents(s, s.Relation(id), p.affects, Checked{}); rej != nil {
			return rej
		}
	}
	if p.alters {
		return CheckChildren(s, id, p.changesNumber)
	}
	return checkReferenced(s, id, p.changes)
}

// affects reports whether a foreign key of the table must be validated after the statement.
func (p *program) affects(f *catalog.Reference) bool {
	changed := slices.ContainsFunc(f.Columns, p.changesNumber)
	if !p.alters {
		return changed
	}
	next := p.next.Reference(f.ID) // f is as the last statement of a script has left it
	if next != nil && needsValidation(p.table, next) {
		return true
	}
	return changed && !f.NotValid
}
