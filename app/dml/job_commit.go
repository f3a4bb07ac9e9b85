package dml

import (
	"cmp"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/sql"
)

// This file commits a staged job. Only the patches of rows take effect. Their triggers, referential
// actions and checks have run, and validateStaged shows that their outcomes still hold.
//
// A small patch is applied row by row. If that is too much for a block, a merge job first copies
// the table with its patch applied, and the table adopts the copy.

// NothingToMerge is the message that rejects a merge if each patch has one.
const NothingToMerge = "no table of the load is left to merge"

// openPatchMerge returns the step of a merge for a staged job. A new one takes the table with the
// most changes.
func openPatchMerge(s *writeset.State, st *sql.Attach) (*step, *tx.Reject) {
	of, rej := findStaged(s, st.Merge)
	if rej != nil {
		return nil, rej
	}
	defer of.save(s)
	of.touch(s)
	var own, largest *stagedTable
	for i := range of.Job.staged.tables {
		switch t := &of.Job.staged.tables[i]; {
		case t.merge == st.Load:
			own = t
		case t.merge != 0: // it must not expire while it waits
			if l := lookupLoad(s, t.merge); l != nil && l.checkOwner(s) == nil {
				l.touch(s)
				l.save(s)
			}
		case t.changed > 0 && (largest == nil || t.changed > largest.changed):
			largest = t
		}
	}
	if own != nil {
		return of.mergeStep(s, own)
	}
	if largest == nil || lookupLoad(s, st.Load) != nil {
		return nil, tx.RejectSQL("55000", NothingToMerge)
	}
	p := of.mergeProgram(s, largest)
	l, rej := newLoad(s, st.Load, p.table)
	if rej != nil {
		return nil, rej
	}
	largest.merge, l.Job = l.ID, &Job{kind: jobMerge, fingerprint: p.fingerprint(s), began: s.Began}
	l.save(s)
	r, rej := of.mergeStep(s, largest)
	if rej != nil {
		return nil, rej
	}
	r.Replaces = p.table.ID
	return r, l.startLogging(s, p.table.ID, logTarget)
}

// findStaged returns a staged job that is ready to commit.
func findStaged(s *writeset.State, id uint64) (*Load, *tx.Reject) {
	l, rej := FindLoad(s, id)
	if rej == nil {
		rej = l.validateStaged(s)
	}
	if rej == nil && l.Job.fingerprint != (Job{}).fingerprint && !l.Job.scanned {
		rej = l.incomplete()
	}
	return l, rej
}

// mergeProgram returns the program of a table's merge. Its fingerprint ties the merge to l, so that
// nothing else can advance or attach it.
func (l *Load) mergeProgram(s *writeset.State, t *stagedTable) *program {
	p := mergeProgram(s.Catalog().ByID(t.id))
	p.patchedBy = l.Def.StorageID()
	return p
}

func (l *Load) mergeStep(s *writeset.State, t *stagedTable) (*step, *tx.Reject) {
	merge, rej := FindLoad(s, t.merge)
	if rej != nil {
		return nil, rej
	}
	r, rej := newStep(s, merge, l.mergeProgram(s, t))
	if rej != nil {
		return nil, rej
	}
	patch := l.patchOf(s, units.RowsOf(r.p.table))
	r.rows = replicated.NewOverlay(&replicated.Patched{Base: r.targetRows(), Patch: patch})
	return r, nil
}

// Commit is what remains to be done with a staged job.
type Commit struct {
	*Load
	Changes []*Change // the patches that have been applied
	Merged  []*Load   // the copies that tables must adopt
}

// CommitStaged applies the patches of a staged job that have no merge, and completes the merges.
func CommitStaged(s *writeset.State, id uint64) (*Commit, *tx.Reject) {
	l, rej := findStaged(s, id)
	if rej != nil {
		return nil, rej
	}
	c, tables, rows := &Commit{Load: l}, l.Job.staged.tables, int64(0)
	for _, t := range tables {
		if t.merge == 0 {
			rows += t.changed
		}
	}
	if rows > table.StatementRows {
		return nil, table.TooManyRows()
	}
	l.Forget(s)
	for i := 0; i < len(tables) && rej == nil; i++ {
		switch t := &tables[i]; {
		case t.merge != 0:
			rej = c.finishMerge(s, t)
		case t.changed > 0:
			rej = c.applyPatch(s, s.Relation(t.id))
		}
	}
	return c, rej
}

// Affected returns the row count of the job's statement.
func (c *Commit) Affected() int64 { return c.Job.staged.affected }

func (c *Commit) finishMerge(s *writeset.State, t *stagedTable) *tx.Reject {
	r, rej := c.mergeStep(s, t)
	if rej != nil {
		return rej
	}
	c.Merged = append(c.Merged, r.l)
	s.NoteChange(t.id)
	return r.finish()
}

func (c *Commit) applyPatch(s *writeset.State, rel *replicated.Relation) *tx.Reject {
	change := Open(s, rel, s.Budget, false)
	change.w.Triggers = nil
	if w, ok := change.w.Watch.(*watcher); ok {
		w.children, w.skipParents = nil, true
	}
	var keys, entries [][]byte
	c.patchOf(s, units.RowsOf(rel.Def)).Scan(nil, nil, func(key, stored []byte) bool {
		if entry, changed := replicated.Unpatch(stored); changed {
			keys, entries = append(keys, slices.Clone(key)), append(entries, slices.Clone(entry))
		}
		return s.Budget.Take(1)
	})
	c.Changes = append(c.Changes, change)
	return cmp.Or(change.w.Replace(keys, entries), change.Done())
}

// relation returns the load's definition in the form that a table.Writer needs.
func (l *Load) relation(s *writeset.State) *replicated.Relation {
	rel, err := replicated.NewRelation(l.Def)
	invariant.Check(err == nil, "the definition of load %d does not load: %v", l.ID, err)
	s.Budget.Charge(rel.OpenWork, 0)
	return rel
}
