package ddl

import (
	"encoding/binary"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// attach adds the rows of a load to a table. It is a statement rather than a separate kind of
// operation because it must be ordered among the transaction's statements: after a CREATE TABLE or
// TRUNCATE that precedes the COPY, and before statements that read the rows.
//
// An empty table adopts the load's storage, whatever its size. A load of up to table.StatementRows
// rows is instead inserted row by row if the table is not empty, or if a view, a history or a
// foreign key depends on the rows. A larger one must first be merged with the table's rows.
func (d *Runner) attach(s *sql.Attach) *tx.Reject {
	switch {
	case s.Step > 0:
		return tx.RejectSQL("25001", "a step of a load must be a transaction of its own")
	case s.Staged:
		return d.commitStaged(s)
	case s.Statement != "":
		return d.attachResult(s)
	case d.s.Catalog().ByID(s.Table).Kind == catalog.Stream:
		return d.appendLoad(s)
	}
	rel, rej := d.s.Target(s.Table, sql.PrivInsert)
	if rej != nil {
		return rej
	}
	if rej := dml.RefuseTriggers(rel.Def, catalog.OnInsert, "a bulk load"); rej != nil {
		return rej
	}
	l, rej := dml.FindLoad(d.s, s.Load)
	if rej != nil {
		return rej
	}
	def := rel.Def
	uniques, ok := dml.LoadFits(l.Def, def)
	if !ok || l.Def.ID != 0 && l.Def.ID != def.ID ||
		!d.s.X.Rules.Has(legacy.LoadKeepsOldGeneration) && !l.Generates(def) {
		return dml.DefinitionChanged(def.Name)
	}
	merged, rej := l.FinishInsert(d.s, def)
	if rej != nil {
		return rej
	}
	checked, rej := l.CheckedParents(d.s, def)
	if rej != nil {
		return rej
	}
	d.Rows = int64(l.Rows)
	few, empty := l.Few(), dml.IsEmpty(d.s.Rows(def.ID))
	followed := len(def.References) > 0 || len(d.readers(def.ID)) > 0
	switch {
	case merged, empty && !def.Versioned && l.Refers(def) && !(followed && few):
		return d.adoptLoad(l, def, uniques, HintCopy, func() *tx.Reject {
			d.s.Rows(def.ID).Counts.Inserted += int64(l.Rows)
			all := func(*catalog.Reference) bool { return true }
			return dml.CheckParents(d.s, d.s.Relation(def.ID), all, checked)
		})
	case few:
		return d.insertLoad(l, rel, checked)
	}
	return dml.LoadTooLarge(def, empty)
}

// appendLoad adds the rows of a load to a stream, and drops the load unless it still holds them.
func (d *Runner) appendLoad(s *sql.Attach) *tx.Reject {
	l, rej := dml.FindLoad(d.s, s.Load)
	if rej != nil {
		return rej
	}
	if rej := dml.AppendLoad(d.s, s.Table, l); rej != nil {
		return rej
	}
	if d.Rows = int64(l.Rows); !l.Attached() {
		l.Forget(d.s)
		d.addStep(func(b Block) { b.DropLoad(l.Def) })
	}
	return nil
}

// adoptLoad makes a load's storage the storage of its table. The table's indexes and the views that
// read it are rebuilt. hint is for a view that cannot be rebuilt, and checkReferences validates the
// foreign keys.
func (d *Runner) adoptLoad(
	l *dml.Load, def *catalog.Relation, uniques []catalog.Unique, hint string,
	checkReferences func() *tx.Reject,
) *tx.Reject {
	d.s.Budget.Take(1 + int64(d.s.Catalog().Len()/copiedPerUnit))
	if rej := idsLeft(d.s.Catalog()); rej != nil {
		return rej
	}
	if rej := d.checkLossyRebuild(def, hint); rej != nil {
		return rej
	}
	if rej := d.rebuildReaders(def); rej != nil {
		return rej
	}
	return d.adoptStorage(l, def, uniques, checkReferences)
}

// adoptStorage is adoptLoad without rebuilding the views.
func (d *Runner) adoptStorage(
	l *dml.Load, def *catalog.Relation, uniques []catalog.Unique, checkReferences func() *tx.Reject,
) *tx.Reject {
	l.Forget(d.s)
	next := *def
	if next.Uniques = uniques; l.HasTableRows() {
		next.MoveRows(l.Def.Storage)
	} else {
		next.ReplaceRows(l.Def.Storage)
	}
	anew := withDefinitions(d.takeIndexes(def.ID), d.reindexed)
	if rej := d.change(&next); rej != nil {
		return rej
	}
	d.adoptRows(l, &next)
	if rej := checkReferences(); rej != nil {
		return rej
	}
	return d.makeIndexes(anew)
}

// adoptRows completes the adoption of a load, once its storage is in the table's definition.
func (d *Runner) adoptRows(l *dml.Load, def *catalog.Relation) {
	d.s.Rows(def.ID) // the overlay holds parts staged in this block
	if c := def.RowNumber(); c >= 0 {
		meta, key := d.s.System(units.KindMeta), units.RowNumberKey(def.ID)
		if v := meta.Get(key); v == nil || binary.BigEndian.Uint64(v) < l.Next {
			meta.Set(key, binary.BigEndian.AppendUint64(nil, l.Next))
		}
	}
	d.addStep(func(b Block) { b.DropChangeLogs(l) })
}

// insertLoad inserts the rows of a load individually, and drops the load.
func (d *Runner) insertLoad(l *dml.Load, rel *replicated.Relation, checked dml.Checked) *tx.Reject {
	from, err := replicated.NewRelation(l.Def)
	invariant.Check(err == nil, "the definition of load %d does not load: %v", l.ID, err)
	if !d.s.Budget.Take(int64(l.Rows)) {
		return table.BudgetExceeded()
	}
	c := dml.Open(d.s, rel, d.s.Budget, false)
	c.Skip(checked)
	var rej *tx.Reject
	d.s.Overlay(units.RowsOf(l.Def)).Scan(nil, nil, func(_, entry []byte) bool {
		_, vals, err := from.Shape.DecodeEntry(entry)
		invariant.Check(err == nil, "a row of load %d is broken: %v", l.ID, err)
		rej = c.Writer().InsertRows([][]value.Datum{vals}, nil, nil)
		return rej == nil
	})
	if rej != nil {
		return rej
	}
	return d.finishChange(l, c)
}

// finishChange completes a change that has applied the rows of a load individually, and drops the
// load.
func (d *Runner) finishChange(l *dml.Load, c *dml.Change) *tx.Reject {
	if rej := c.Done(); rej != nil {
		return rej
	}
	l.Forget(d.s)
	d.addStep(func(b Block) {
		c.Deltas(b.Stage)
		b.DropLoad(l.Def)
		b.DropChangeLogs(l)
	})
	return nil
}
