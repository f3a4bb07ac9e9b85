package session

import (
	"context"
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// insertedRow is a row that a transaction block will insert into a table.
type insertedRow struct {
	table uint32
	row   []value.Datum
}

// expected is how many rows a buffered statement is expected to change. Of INSERT they are those of
// its source as of BEGIN; of UPDATE and DELETE the rows as of BEGIN, and those of VALUES in this
// block. Clients that map objects to rows take another number for a conflict. COMMIT alone decides,
// and says what is wrong with a statement that fails here.
func (s *session) expected(ctx context.Context, stmt sql.Statement) int64 {
	switch st := stmt.(type) {
	case *sql.Insert:
		rows, err := s.insertRows(ctx, s.asOf, st)
		if err != nil {
			return int64(len(st.Rows))
		}
		if st.Rows != nil {
			for _, r := range rows {
				s.inserted = append(s.inserted, insertedRow{st.Target, r})
			}
		}
		return int64(len(rows))
	case *sql.Update:
		return s.found(ctx, st.Target, st, st.Source == nil)
	case *sql.Delete:
		return s.found(ctx, st.Target, st, st.Source == nil)
	}
	return 0
}

// found counts the rows of a table that a statement takes, inserted ones only if it looks at each
// row alone. What DELETE takes is gone for the next.
func (s *session) found(ctx context.Context, table uint32, stmt sql.Statement, alone bool) int64 {
	p := sql.Changed(s.asOf.Catalog().ByID(table), stmt)
	if s.asOf.MayRead(s.currentRole(), p) != nil {
		return 0
	}
	a, err := s.Queries.Answer(ctx, s.asOf, p)
	if err != nil {
		return 0
	}
	n := int64(a.Len())
	a.Free()
	if !alone {
		return n
	}
	var pred expr.Expr
	if f, ok := p.(*plan.Filter); ok {
		pred = f.Pred
	}
	_, gone := stmt.(*sql.Delete)
	s.inserted = slices.DeleteFunc(s.inserted, func(r insertedRow) bool {
		if r.table != table {
			return false
		}
		if pred != nil {
			d, fault := expr.EvalRow(pred, r.row, expr.Env{Now: s.asOf.Now()})
			if fault != nil || d.IsNull() || !d.Bool() {
				return false
			}
		}
		n++
		return gone
	})
	return n
}
