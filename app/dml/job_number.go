package dml

import (
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// The sequence of a new serial or identity column exists only once its ALTER TABLE is attached. A
// rewrite therefore counts for it: Job.position is its last value, and Job.end is 1 once it has
// one.

// NumbersRows reports whether an ALTER TABLE gives the existing rows the values of a new sequence.
func NumbersRows(cat *catalog.Catalog, n *sql.Numbered) bool {
	return !n.Later && n.Column >= len(cat.ByID(n.Of.ID).Columns)
}

// number gives a row the next value of the statement's new sequence, if it has one.
func (r *step) number(vals []value.Datum) *tx.Reject {
	n := r.p.numbered
	if n == nil {
		return nil
	}
	c := writeset.Counter{Last: n.Sequence.Sequence.Start}
	if r.job.end == 1 {
		c = writeset.Counter{Last: r.job.position, Called: true}
	}
	next, count := c.Take(n.Sequence.Sequence, 1)
	if count == 0 {
		return tx.RejectError(r.s.AtEnd(n.Sequence))
	}
	r.job.position, r.job.end = next, 1
	vals[n.Column] = value.NewInt(n.Of.Columns[n.Column].Type.Kind, next)
	return nil
}

// LastNumber returns the last value that a job has taken for a new sequence. r may be nil.
func (r *Result) LastNumber(n *sql.Numbered) (last int64, ok bool) {
	if r == nil || r.p.numbered != n || r.Job.end == 0 {
		return 0, false
	}
	return r.Job.position, true
}
