package session

import (
	"context"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// selectLoad is the fallback for INSERT ... SELECT or CREATE TABLE AS whose query validators can
// evaluate neither in one transaction nor as a job. The node evaluates the query instead, and
// bulk-loads the result like the rows of a COPY.
type selectLoad struct {
	Source plan.Node
	// Create is the statement that creates the table, or "" if the table exists.
	Create string
	// Copy is a COPY statement for the table.
	Copy string

	columns []string // the names of the result's columns; "" for a dropped one
}

// selectLoadFor returns the fallback for a statement that failed with err, or nil if there is none.
func selectLoadFor(stmt sql.Statement, cat *catalog.Catalog, err error) *selectLoad {
	// Only a rejection guarantees that the statement had no effect.
	if rej := tx.AsReject(err); rej == nil || rej.SQLState != "54000" ||
		stmt.Common().Draws || len(stmt.Common().Parts) > 0 {
		return nil
	}
	var def *catalog.Relation
	s := &selectLoad{}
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
	s.columns = make([]string, len(def.Columns))
	for _, i := range def.ShownColumns() {
		c := def.Columns[i]
		s.columns[i] = c.Name
		typed = append(typed, expr.QuoteIdent(c.Name)+" "+typeText(c.Type, cat))
	}
	if _, makes := stmt.(*sql.CreateTableAs); makes {
		s.Create = "CREATE TABLE " + name + " (" + strings.Join(typed, ", ") + ")"
	}
	s.Copy = "COPY " + name + " FROM STDIN"
	return s
}

// evaluatedLocally returns the notice that validators have not executed a statement's query.
func evaluatedLocally() *pgwire.Error {
	return &pgwire.Error{
		Severity: "NOTICE", SQLState: "00000",
		Message: "this node evaluated the query, and validators accept its rows as those of a COPY",
	}
}

// rowSource provides the rows of a query result, in order.
type rowSource interface {
	Len() int
	Part(lo, hi int) (*batch.Batch, error) // see HeldAnswer
}

// Select loads the result of the statement's query.
func (l *bulkLoad) Select(ctx context.Context, s *selectLoad, a rowSource) error {
	at, vals := make([]int, len(l.target.columns)), make([]value.Datum, len(l.target.columns))
	for i, name := range l.target.columns {
		at[i] = slices.Index(s.columns, name)
	}
	for lo := 0; lo < a.Len(); {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		b, err := a.Part(lo, min(lo+minPartRows, a.Len()))
		if err != nil {
			return err
		}
		for r := range b.Len {
			for i, c := range at {
				vals[i] = b.Cols[c].Datum(r)
			}
			if err := l.add(vals, lo+r); err != nil {
				return withoutLine(err)
			}
		}
		lo += b.Len
	}
	return withoutLine(l.finish())
}

// withoutLine removes the line number from a row's error, because the rows did not come from the
// client.
func withoutLine(err error) error {
	if rej := tx.AsReject(err); rej != nil {
		return rej
	}
	return err
}
