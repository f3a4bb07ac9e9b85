package ddl

import (
	"encoding/binary"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// attach gives a table the rows of a load. It is a statement, and no operation of its own, because
// it has its place among those of a transaction: behind the CREATE TABLE or TRUNCATE that comes
// before COPY, and before what reads the rows.
//
// An empty table takes the load's storage for its own, whatever its size. Up to table.StatementRows
// rows are inserted like any others beside other rows, and where a view, a history or a foreign key
// follows them.
func (d *Body) attach(s *sql.Attach) *tx.Reject {
	rel, rej := d.s.Target(s.Table, sql.PrivInsert)
	if rej != nil {
		return rej
	}
	l, rej := dml.Find(d.s, s.Load)
	if rej != nil {
		return rej
	}
	def := rel.Def
	uniques, ok := dml.Fits(l.Def, def)
	if !ok || l.Def.ID != 0 && l.Def.ID != def.ID {
		return dml.Changed(def.Name)
	}
	d.Rows = int64(l.Rows)
	few, empty := l.Few(), isEmpty(d.s, def)
	followed := len(def.References) > 0 || len(d.readers(def.ID)) > 0
	switch {
	case empty && !def.Versioned && l.Refers(def) && !(followed && few):
		return d.exchange(l, def, uniques)
	case few:
		return d.insertLoad(l, rel)
	}
	return dml.TooMany(def, empty)
}

func isEmpty(s *writeset.State, def *catalog.Relation) bool {
	empty := true
	s.Rows(def.ID).Scan(nil, nil, func(_, _ []byte) bool {
		empty = false
		return false
	})
	return empty
}

// exchange makes the storage of a load that of its table, whose indexes are filled anew, and so are
// views that read it.
func (d *Body) exchange(
	l *dml.LoadBulk, def *catalog.Relation, uniques []catalog.Unique,
) *tx.Reject {
	d.s.Budget.Take(1 + int64(d.s.Catalog().Len()/copiedPerUnit))
	if rej := idsLeft(d.s.Catalog()); rej != nil {
		return rej
	}
	if rej := d.lossyRefill(def, HintCopy); rej != nil {
		return rej
	}
	if rej := d.refill(def); rej != nil {
		return rej
	}
	l.Forget(d.s)
	next := *def
	next.Storage, next.Uniques = l.Def.Storage, uniques
	anew := d.takeIndexes(def.ID)
	if rej := d.change(&next); rej != nil {
		return rej
	}
	d.s.Rows(def.ID) // parts of this very block wait there
	if c := def.RowNumber(); c >= 0 {
		meta, key := d.s.System(units.KindMeta), units.RowNumberKey(def.ID)
		if v := meta.Get(key); v == nil || binary.BigEndian.Uint64(v) < l.Next {
			meta.Set(key, binary.BigEndian.AppendUint64(nil, l.Next))
		}
	}
	if rej := dml.Parents(d.s, d.s.Relation(def.ID)); rej != nil {
		return rej
	}
	return d.makeIndexes(anew)
}

// insertLoad inserts the rows of a load, and drops it.
func (d *Body) insertLoad(l *dml.LoadBulk, rel *replicated.Relation) *tx.Reject {
	from, err := replicated.NewRelation(l.Def)
	invariant.Check(err == nil, "the definition of load %d does not load: %v", l.ID, err)
	if !d.s.Budget.Take(int64(l.Rows)) {
		return table.Overworked()
	}
	c := dml.Open(d.s, rel, d.s.Budget, false)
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
	if rej := c.Done(); rej != nil {
		return rej
	}
	l.Forget(d.s)
	d.then(func(b Block) {
		c.Deltas(b.Stage)
		b.DropLoad(l.Def)
	})
	return nil
}
