package ddl

import (
	"slices"
	"strconv"

	"weir/app/dml"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// truncate empties tables by giving each new storage, so that the work does not grow with the
// number of rows.
//
// Views and histories receive up to table.StatementRows rows as deletions. Beyond that, views are
// rebuilt, and a table with a history is rejected, because a history cannot take backdated
// versions. If a rebuild would lose rows, the view instead receives up to MaxTruncatedRows
// deletions.
func (d *Runner) truncate(s *sql.Truncate) *tx.Reject {
	if s.Restart {
		d.restartSequences(s.Tables)
	}
	for _, id := range s.Tables {
		def := d.s.Catalog().ByID(id)
		if def == nil {
			return unknown(id)
		}
		if rej := d.s.MayOwn(def); rej != nil {
			return rej
		}
		if rej := d.s.CheckAppendOnly(def, false); rej != nil {
			return rej
		}
		if rej := d.propagateTruncate(def); rej != nil {
			if rej.SQLState == "55000" && rej.Hint != HintTruncate {
				rej.Hint += " Or DELETE in parts."
			}
			return rej
		}
		next := *def
		next.ReplaceRows(d.s.NextStorage(def.Schema))
		indexes := d.takeIndexes(id)
		if rej := d.change(&next); rej != nil {
			return rej
		}
		if rej := d.makeIndexes(indexes); rej != nil {
			return rej
		}
		if dml.RequireValidated(d.s, def) != nil { // no rows are left to validate
			d.s.System(units.KindMeta).Set(units.ValidationKey(id), nil)
		}
	}
	return nil
}

// propagateTruncate passes the removal of all rows of a table on to its views and its history.
func (d *Runner) propagateTruncate(def *catalog.Relation) *tx.Reject {
	if len(d.readers(def.ID)) == 0 && !def.Versioned {
		return nil
	}
	w, limit := dml.Writer(d.s, d.s.Relation(def.ID), d.s.Budget), table.StatementRows
	few, rej := w.Clear(limit)
	var lossy *tx.Reject
	if !few && rej == nil && !def.Versioned {
		lossy = d.checkLossyRebuild(def, HintTruncate)
		if lossy != nil && !d.s.X.Rules.Has(legacy.RebuildsLoseExpiredRows) {
			limit = MaxTruncatedRows
			few, rej = w.Clear(limit)
		}
	}
	switch {
	case rej != nil:
		return rej
	case few:
		d.addStep(func(b Block) { w.Deltas(b.Stage) })
		return nil
	case def.Versioned:
		rej := tx.RejectSQL("54000", "cannot truncate "+txt.Quote(def.Name)+
			": its history takes at most "+strconv.Itoa(table.StatementRows)+" rows at once")
		rej.Hint = "DELETE the rows in parts."
		return rej
	case lossy != nil:
		lossy.Message = "cannot truncate " + txt.Quote(def.Name) + ", which has more than " +
			strconv.Itoa(limit) + " rows: " + lossy.Message
		return lossy
	}
	return d.rebuildReaders(def)
}

// readers returns the views and the successors of views that read a table.
func (d *Runner) readers(table uint32) []*catalog.Relation {
	cat := d.s.Catalog()
	out := cat.Readers(table)
	for _, s := range cat.Successors() {
		if slices.Contains(s.Inputs, table) {
			out = append(out, s)
		}
	}
	return out
}

// rebuildReaders rebuilds the views that read a table whose rows are all replaced at once.
func (d *Runner) rebuildReaders(def *catalog.Relation) *tx.Reject {
	for _, r := range d.readers(def.ID) {
		if d.noteEmptied(r); d.staysSuspended(r) {
			d.addStep(func(b Block) { b.DropBacklog(r.ID) })
			continue
		}
		if rej := d.rebuild(r, d.sparedAbove(r)...); rej != nil {
			return rej
		}
	}
	return nil
}

// sparedAbove returns the views that keep their rows when a view below them is rebuilt, since those
// may be the only copy of totals.
func (d *Runner) sparedAbove(view *catalog.Relation) (ids []uint32) {
	if d.s.X.Rules.Has(legacy.RebuildEmptiesSuspendedViews) {
		return nil
	}
	d.s.ChargeCatalog(1)
	for _, v := range d.s.Catalog().Dependents(view.ID) {
		if d.staysSuspendedAbove(v) {
			ids = append(ids, v.ID)
		}
	}
	return ids
}

// rebuild empties a view and those above it, which cannot be read until they are backfilled. The
// spared ones among those stay suspended, and lose only their state.
func (d *Runner) rebuild(r *catalog.Relation, spared ...uint32) *tx.Reject {
	cat := d.s.Catalog()
	below := cat.Dependents(r.ID)
	for _, v := range slices.Concat([]*catalog.Relation{r}, below, cat.Next().Dependents(r.ID)) {
		if rej := d.checkNoSuccessor(v); rej != nil {
			return rej
		}
	}
	if rej := d.s.PayRestart(append(below, r)...); rej != nil {
		return rej
	}
	for _, v := range append(cat.Dependents(r.ID), r) {
		if slices.Contains(spared, v.ID) {
			continue
		}
		next, rej := d.beforeRebuild(v)
		if rej != nil {
			return rej
		}
		if v.ID == r.ID {
			r = next
		}
	}
	p, err := plan.DecodeLinked(r.Plan, d.s.Catalog().Blob)
	invariant.Check(err == nil, "the plan of view %d does not decode: %v", r.ID, err)
	d.addStep(func(b Block) { b.ReplaceView(r, p, spared...) })
	return nil
}

// createAs executes CREATE TABLE AS.
func (d *Runner) createAs(s *sql.CreateTableAs) *tx.Reject {
	if rej := d.create(s.Relation, nil, s.Exists); rej != nil || s.Exists || s.Source == nil {
		return rej
	}
	if d.computed != nil {
		return d.adoptResult(d.computed, d.s.Catalog().ByID(s.Relation.ID))
	}
	answer, rej := d.s.Answer(s.Source)
	if rej != nil {
		return rej
	}
	rows := answer
	for i, r := range rows { // add the hidden row number, which the insert sets
		rows[i] = append(r[:len(r):len(r)], value.Datum{})
	}
	w := dml.Writer(d.s, d.s.Relation(s.Relation.ID), d.s.Budget)
	if rej := w.InsertRows(rows, nil, nil); rej != nil {
		return rej
	}
	d.Rows = w.Rows()
	d.addStep(func(b Block) { w.Deltas(b.Stage) })
	return nil
}

// indexLike creates the indexes that CREATE TABLE ... LIKE copies.
func (d *Runner) indexLike(s *sql.CreateTable) *tx.Reject {
	if s.Exists {
		return nil
	}
	for _, x := range s.Indexes {
		x.Of = s.Relation.ID
		if err := d.s.Define().CreateIndex(x); err != nil {
			return statement.Refused(err)
		}
		d.addStep(func(b Block) { b.DefineIndex(x) })
	}
	return nil
}
