package session

import (
	"context"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// selected is a statement whose query reads or makes more rows than validators compute for one
// transaction. The node answers the query instead, and its rows come as those of a COPY.
type selected struct {
	Source plan.Node
	// Create makes the table; "": it is there.
	Create string
	// Copy is the COPY that names the table.
	Copy string

	columns []string // of the answer
}

// selectedOf returns what to do instead of a statement that has ended in an error; nil: the error
// stands.
func selectedOf(stmt sql.Statement, cat *catalog.Catalog, err error) *selected {
	// Only a rejection has left nothing behind.
	if rej := tx.AsReject(err); rej == nil || rej.SQLState != "54000" ||
		stmt.Common().Draws || len(stmt.Common().Parts) > 0 {
		return nil
	}
	var def *catalog.Relation
	s := &selected{}
	switch st := stmt.(type) {
	case *sql.CreateTableAs:
		def, s.Source = st.Relation, st.Source
	case *sql.Insert:
		if st.Kind == catalog.Table && st.Rows == nil && st.Conflict == nil && st.Returning == nil {
			def, s.Source = cat.ByID(st.Target), st.Source
		}
	}
	if _, temporary := sql.Temporary(cat, stmt); s.Source == nil || temporary {
		return nil
	}
	name := expr.QuoteIdent(cat.SchemaName(def.Schema)) + "." + expr.QuoteIdent(def.Name)
	var typed []string
	for _, i := range def.ShownColumns() {
		c := def.Columns[i]
		s.columns = append(s.columns, c.Name)
		typed = append(typed, expr.QuoteIdent(c.Name)+" "+typeText(c.Type, cat))
	}
	if _, makes := stmt.(*sql.CreateTableAs); makes {
		s.Create = "CREATE TABLE " + name + " (" + strings.Join(typed, ", ") + ")"
	}
	s.Copy = "COPY " + name + " FROM STDIN"
	return s
}

// answer has the rows of a query, in their order.
type answer interface {
	Len() int
	Batch(lo, hi int) *batch.Batch
}

// Select takes the answer of the query of a statement.
func (l *loadBulk) Select(ctx context.Context, s *selected, a answer) error {
	at, vals := make([]int, len(l.target.columns)), make([]value.Datum, len(l.target.columns))
	for i, name := range l.target.columns {
		at[i] = slices.Index(s.columns, name)
	}
	for lo := 0; lo < a.Len(); lo += leastRows {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		b := a.Batch(lo, min(lo+leastRows, a.Len()))
		for r := range b.Len {
			for i, c := range at {
				vals[i] = b.Cols[c].Datum(r)
			}
			if err := l.add(vals, lo+r); err != nil {
				return withoutLine(err)
			}
		}
	}
	return withoutLine(l.end())
}

// withoutLine is the error of a row that no client has sent.
func withoutLine(err error) error {
	if rej := tx.AsReject(err); rej != nil {
		return rej
	}
	return err
}
