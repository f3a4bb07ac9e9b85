package ddl

import (
	"weir/app/dml"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
)

// createColumnSequences creates the sequences of serial and identity columns, and sets the column
// defaults to use them. They are created before their table; linkColumnSequences attaches them to
// it afterwards.
func (d *Runner) createColumnSequences(stmt sql.Statement) *tx.Reject {
	for _, n := range stmt.Common().Numbered {
		if rej := d.create(n.Sequence, nil, false); rej != nil {
			return rej
		}
		c := &n.Of.Columns[n.Column]
		e := sql.NextNumber(n.Sequence.ID, c.Type)
		if len(c.Default) == 0 || d.s.X.Rules.Has(legacy.SerialOverridesSetDefault) {
			c.Default = expr.AppendExpr(nil, e)
		}
		for st, _ := stmt.(*sql.Alter); st != nil; st = st.Keyed {
			if st.Relation.Columns[n.Column].Default = c.Default; dml.NumbersRows(d.s.Catalog(), n) {
				st.Set[n.Column] = e
			}
		}
		if last, ok := d.computed.LastNumber(n); ok {
			d.s.SetCounter(n.Sequence, writeset.Counter{Last: last, Called: true, Epoch: 1})
		}
	}
	return nil
}

// linkColumnSequences makes each sequence from createColumnSequences owned by its column.
func (d *Runner) linkColumnSequences(stmt sql.Statement) {
	for _, n := range stmt.Common().Numbered {
		n.Sequence.Sequence.Table, n.Sequence.Sequence.Column = n.Of.ID, n.Column
	}
}

// alterSequence changes the definition or the next value of a sequence. This invalidates all
// outstanding leases.
func (d *Runner) alterSequence(s *sql.AlterSequence) *tx.Reject {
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
	d.s.RestartCounter(old, c)
	d.s.Define().Replace(s.Relation)
	d.s.Defined(s.Relation)
	d.addStep(func(b Block) { b.Redefine(s.Relation) })
	return nil
}

// restartSequences resets the sequences owned by the given tables to their start values.
func (d *Runner) restartSequences(tables []uint32) {
	for _, id := range tables {
		for _, seq := range d.s.Catalog().Owned(id) {
			d.s.RestartCounter(seq, d.s.Counter(seq).Set(seq.Sequence.Start, false))
		}
	}
}

// dropOrphanedSequences drops the sequences owned by dropped columns.
func (d *Runner) dropOrphanedSequences(table *catalog.Relation) *tx.Reject {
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

// createSequence executes CREATE SEQUENCE, with or without OWNED BY.
func (d *Runner) createSequence(s *sql.CreateSequence) *tx.Reject {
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

// moveSequences moves the sequences of a table's columns along with it, if its next definition is
// in another schema or has another owner.
func (d *Runner) moveSequences(old, table *catalog.Relation) *tx.Reject {
	if d.s.X.Rules.Has(legacy.SequencesStayBehind) ||
		old.Schema == table.Schema && old.Owner == table.Owner {
		return nil
	}
	for _, seq := range d.s.Catalog().Owned(table.ID) {
		next := *seq
		if old.Schema != table.Schema {
			next.Schema = table.Schema
		} else {
			next.Owner = table.Owner
			if rej := d.mayAlter(seq, &next); rej != nil {
				return rej
			}
		}
		if rej := d.change(&next); rej != nil {
			return rej
		}
	}
	return nil
}
