package ddl

import (
	"weir/app/dml"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// This file connects the jobs of package dml, which execute a large statement over several blocks,
// to the catalog.

// hintRewrite is the hint for a large change under a view that cannot be rebuilt.
const hintRewrite = "The view would be rebuilt without the expired rows. Write in parts."

// Advance executes a step of a job. The first step is rejected if the views over the table could
// not be rebuilt at the end.
func (d *Runner) Advance(s *sql.Attach) (dml.Progress, *tx.Reject) {
	p, rej := dml.Advance(d.s, s)
	if rej == nil && p.Replaces != 0 {
		rej = d.checkLossyRebuild(d.s.Catalog().ByID(p.Replaces), hintRewrite)
	}
	return p, rej
}

// attachResult completes a statement whose rows a job has computed. For DDL it only sets computed,
// and the caller then runs the statement.
func (d *Runner) attachResult(s *sql.Attach) *tx.Reject {
	r, rej := dml.Finish(d.s, s)
	if rej != nil {
		return rej
	}
	if s.Next != nil {
		return d.attachScript(s, r)
	}
	switch r.Statement.(type) {
	case *sql.Alter, *sql.CreateTableAs:
		d.computed = r
		return nil
	case *sql.Insert:
		return d.attach(&sql.Attach{Table: r.Def.ID, Load: r.ID})
	}
	if !r.IsPatch() {
		if rej := d.adoptResult(r, d.s.Catalog().ByID(r.Def.ID)); rej != nil {
			return rej
		}
		d.s.NoteChange(r.Def.ID)
		switch counts := &d.s.Rows(r.Def.ID).Counts; r.Statement.(type) {
		case *sql.Update:
			counts.Updated += d.Rows
		case *sql.Delete:
			counts.Deleted += d.Rows
		}
		return nil
	}
	c, rej := r.ApplyPatch(d.s)
	if rej != nil {
		return rej
	}
	d.Rows = c.Rows()
	return d.finishChange(r.Load, c)
}

// commitStaged commits the writes of a staged job.
func (d *Runner) commitStaged(s *sql.Attach) *tx.Reject {
	c, rej := dml.CommitStaged(d.s, s.Load)
	if rej != nil {
		return rej
	}
	d.Rows = c.Affected()
	d.addStep(func(b Block) {
		for _, change := range c.Changes {
			change.Deltas(b.Stage)
		}
		b.DropLoad(c.Def)
		b.DropChangeLogs(c.Load)
	})
	for _, l := range c.Merged {
		def := d.s.Catalog().ByID(l.Def.ID)
		uniques, ok := dml.LoadFits(l.Def, def)
		if !ok {
			return dml.DefinitionChanged(def.Name)
		}
		checked := func() *tx.Reject { return nil } // by the steps
		if rej := d.adoptLoad(l, def, uniques, hintRewrite, checked); rej != nil {
			return rej
		}
	}
	return nil
}

// attachScript runs the ALTER TABLE statements of a script for their definitions alone, and then
// gives the table the rows of the load, which reflect all statements.
func (d *Runner) attachScript(s *sql.Attach, r *dml.Result) *tx.Reject {
	d.inScript = true
	defer func() { d.inScript, d.reindexed = false, nil }()
	var all []Step
	for _, text := range append([]string{s.Statement}, s.Next...) {
		stmt, rej := d.s.Bind(text, d.s.Path)
		if rej != nil {
			return rej
		}
		if _, alters := stmt.(*sql.Alter); !alters {
			continue
		}
		d.Text = text
		steps, rej := d.Run(stmt)
		if rej != nil {
			return rej
		}
		all = append(all, steps...)
	}
	d.steps = all
	return d.adoptResult(r, d.s.Catalog().ByID(r.Def.ID))
}

// adoptResult replaces the rows of a table with the result of a job.
func (d *Runner) adoptResult(r *dml.Result, def *catalog.Relation) *tx.Reject {
	uniques, ok := dml.LoadFits(r.Def, def)
	if !ok {
		return dml.DefinitionChanged(def.Name)
	}
	d.Rows = int64(r.Rows)
	checkReferences := func() *tx.Reject { return r.CheckReferences(d.s, def.ID) }
	if r.OnlyAlters() { // no column that a view reads changes
		return d.adoptStorage(r.Load, def, uniques, checkReferences)
	}
	return d.adoptLoad(r.Load, def, uniques, hintRewrite, checkReferences)
}

// alterComputed is the end of redefine for rows that a job has rewritten. No column that a view
// reads changes, so views keep running.
func (d *Runner) alterComputed(old *catalog.Relation, s *sql.Alter) *tx.Reject {
	r := d.computed
	uniques, ok := dml.LoadFits(r.Def, s.Relation)
	if !ok {
		return dml.DefinitionChanged(old.Name)
	}
	r.Forget(d.s)
	s.Relation.MoveRows(r.Def.Storage)
	s.Relation.Uniques = uniques
	indexes := withDefinitions(d.takeIndexes(old.ID), s.Reindexed)
	if rej := d.changeWithSequences(s); rej != nil {
		return rej
	}
	d.adoptRows(r.Load, s.Relation)
	if rej := d.makeIndexes(indexes); rej != nil {
		return rej
	}
	return r.CheckReferences(d.s, old.ID)
}
