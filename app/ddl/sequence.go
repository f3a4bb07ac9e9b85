package ddl

import (
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
)

// number makes the sequences of columns, which then have defaults that draw from them. They come
// before their table; own gives them to it.
func (d *Body) number(stmt sql.Statement) *tx.Reject {
	for _, n := range stmt.Common().Numbered {
		if rej := d.create(n.Sequence, nil, false); rej != nil {
			return rej
		}
		c := &n.Of.Columns[n.Column]
		e := sql.NextNumber(n.Sequence.ID, c.Type)
		c.Default = expr.AppendExpr(nil, e)
		if st, ok := stmt.(*sql.Alter); ok && !n.Later &&
			n.Column >= len(d.s.Catalog().ByID(n.Of.ID).Columns) {
			st.Set[n.Column] = e // for the rows that there are
		}
	}
	return nil
}

// own gives the sequences that number has made to their columns.
func (d *Body) own(stmt sql.Statement) {
	for _, n := range stmt.Common().Numbered {
		n.Sequence.Sequence.Table, n.Sequence.Sequence.Column = n.Of.ID, n.Column
	}
}

// alterSequence gives a sequence another definition, or its next number. What was leased before is
// no good then.
func (d *Body) alterSequence(s *sql.AlterSequence) *tx.Reject {
	if s.Relation == nil {
		return nil
	}
	old := d.s.Catalog().ByID(s.Relation.ID)
	if old == nil {
		return unknown(s.Relation.ID)
	}
	if rej := d.s.MayOwn(old); rej != nil {
		return rej
	}
	if t := d.s.Catalog().ByID(s.Relation.Sequence.Table); t != nil {
		if rej := d.s.MayOwn(t); rej != nil {
			return rej
		}
	}
	c := d.s.Counter(old)
	if s.Restart != nil {
		c = c.Set(*s.Restart, false)
	} else {
		c = c.Set(c.Last, c.Called)
	}
	if q := s.Relation.Sequence; c.Last < q.Min || c.Last > q.Max {
		return tx.RejectSQL("22023", "RESTART value cannot be outside of the bounds of the sequence")
	}
	d.s.SetCounter(old, c)
	d.s.Define().Replace(s.Relation)
	d.s.Defined(s.Relation)
	d.then(func(b Block) { b.Redefine(s.Relation) })
	return nil
}

// restart makes the sequences of tables begin again.
func (d *Body) restart(tables []uint32) {
	for _, id := range tables {
		for _, seq := range d.s.Catalog().Owned(id) {
			d.s.SetCounter(seq, d.s.Counter(seq).Set(seq.Sequence.Start, false))
		}
	}
}

// unowned removes the sequences of columns that are gone.
func (d *Body) unowned(table *catalog.Relation) *tx.Reject {
	for _, seq := range d.s.Catalog().Owned(table.ID) {
		invariant.Check(seq.Sequence.Column < len(table.Columns), "sequence %d has no column", seq.ID)
		if !table.Columns[seq.Sequence.Column].Dropped() {
			continue
		}
		if rej := d.remove(seq.ID); rej != nil {
			return rej
		}
	}
	return nil
}

// createSequence defines a sequence that stands alone, or that a column of another statement owns.
func (d *Body) createSequence(s *sql.CreateSequence) *tx.Reject {
	if s.Exists {
		return nil
	}
	if t := d.s.Catalog().ByID(s.Relation.Sequence.Table); t != nil {
		if rej := d.s.MayOwn(t); rej != nil {
			return rej
		}
	}
	return d.create(s.Relation, nil, false)
}
