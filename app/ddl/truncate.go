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
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// truncate takes all rows of tables: each gets new storage, which is empty, so that the work does
// not grow with the rows. Views and histories take up to table.StatementRows as deletions; beyond
// that views are filled again, and a history, which takes no version of an earlier time, refuses.
// A view that would lose rows by that takes up to MaxTruncatedRows as deletions.
func (d *Body) truncate(s *sql.Truncate) *tx.Reject {
	if s.Restart {
		d.restart(s.Tables)
	}
	for _, id := range s.Tables {
		def := d.s.Catalog().ByID(id)
		if def == nil {
			return unknown(id)
		}
		if rej := d.s.MayOwn(def); rej != nil {
			return rej
		}
		if rej := d.tell(def); rej != nil {
			return rej
		}
		next := *def
		next.Storage = d.s.NextStorage(def.Schema)
		anew := d.takeIndexes(id)
		if rej := d.change(&next); rej != nil {
			return rej
		}
		if rej := d.makeIndexes(anew); rej != nil {
			return rej
		}
		if dml.Unchecked(d.s, def) != nil { // nothing is left to check
			d.s.System(units.KindMeta).Set(units.CheckingKey(id), nil)
		}
	}
	return nil
}

// tell tells views and the history of a table that its rows go.
func (d *Body) tell(def *catalog.Relation) *tx.Reject {
	if len(d.readers(def.ID)) == 0 && !def.Versioned {
		return nil
	}
	w, limit := dml.Writer(d.s, d.s.Relation(def.ID), d.s.Budget), table.StatementRows
	few, rej := w.Clear(limit)
	var lossy *tx.Reject
	if !few && rej == nil && !def.Versioned {
		if lossy = d.lossyRefill(def, HintTruncate); lossy != nil && d.s.X.Rules.CompleteViews {
			limit = MaxTruncatedRows
			few, rej = w.Clear(limit)
		}
	}
	switch {
	case rej != nil:
		return rej
	case few:
		d.then(func(b Block) { w.Deltas(b.Stage) })
		return nil
	case def.Versioned:
		rej := tx.RejectSQL("54000", "cannot truncate "+strconv.Quote(def.Name)+
			": its history takes at most "+strconv.Itoa(table.StatementRows)+" rows at once")
		rej.Hint = "DELETE the rows in parts."
		return rej
	case lossy != nil:
		lossy.Message = "cannot truncate " + strconv.Quote(def.Name) + ", which has more than " +
			strconv.Itoa(limit) + " rows: " + lossy.Message
		return lossy
	}
	return d.refill(def)
}

// readers are the views that read a table, now or by their next definitions.
func (d *Body) readers(table uint32) []*catalog.Relation {
	cat := d.s.Catalog()
	out := cat.Readers(table)
	for _, s := range cat.Successors() {
		if slices.Contains(s.Inputs, table) {
			out = append(out, s)
		}
	}
	return out
}

// refill lets the views be filled again that read a table, because its rows change at once.
func (d *Body) refill(def *catalog.Relation) *tx.Reject {
	for _, r := range d.readers(def.ID) {
		if d.staysSuspended(r) {
			continue
		}
		cat := d.s.Catalog()
		below := cat.Dependents(r.ID)
		for _, v := range slices.Concat([]*catalog.Relation{r}, below, cat.Next().Dependents(r.ID)) {
			if rej := d.unreplaced(v); rej != nil {
				return rej
			}
		}
		if rej := d.s.PayRestart(append(below, r)...); rej != nil {
			return rej
		}
		for _, v := range append(cat.Dependents(r.ID), r) {
			next, rej := d.beforeRebuild(v)
			if rej != nil {
				return rej
			}
			if v.ID == r.ID {
				r = next
			}
		}
		p, err := plan.Decode(r.Plan)
		invariant.Check(err == nil, "the plan of view %d does not decode: %v", r.ID, err)
		d.then(func(b Block) { b.ReplaceView(r, p) })
	}
	return nil
}

// createAs makes a table out of the answer of a query.
func (d *Body) createAs(s *sql.CreateTableAs) *tx.Reject {
	if rej := d.create(s.Relation, nil, s.Exists); rej != nil || s.Exists || s.Source == nil {
		return rej
	}
	answer, rej := d.s.Answer(s.Source)
	if rej != nil {
		return rej
	}
	rows := answer.Rows
	for i, r := range rows { // its number comes with INSERT
		rows[i] = append(r[:len(r):len(r)], value.Datum{})
	}
	w := dml.Writer(d.s, d.s.Relation(s.Relation.ID), d.s.Budget)
	if rej := w.InsertRows(rows, nil, nil); rej != nil {
		return rej
	}
	d.Rows = w.Rows()
	d.then(func(b Block) { w.Deltas(b.Stage) })
	return nil
}

// indexLike makes the indexes of a table that is like another one.
func (d *Body) indexLike(s *sql.CreateTable) *tx.Reject {
	if s.Exists {
		return nil
	}
	for _, x := range s.Indexes {
		x.Of = s.Relation.ID
		if err := d.s.Define().CreateIndex(x); err != nil {
			return statement.Refused(err)
		}
		d.then(func(b Block) { b.DefineIndex(x) })
	}
	return nil
}
