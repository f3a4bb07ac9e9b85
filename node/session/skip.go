package session

import (
	"context"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/expr"
	"weir/stream/sql"
)

// Programs take jobs from a queue with one statement: UPDATE jobs ... WHERE id = (SELECT id FROM
// jobs ... FOR UPDATE SKIP LOCKED). Which rows are free is known to this node alone, so the
// subquery runs here, and validators get its rows.

// skips reports whether a statement changes rows that nobody holds.
func skips(stmt sql.Statement, text string) bool {
	_, _, ok := sql.Skipping(text)
	return ok && changes(stmt) && !defines(stmt)
}

// picked is the text of such a statement with rows in the place of subqueries, which the block
// holds from now on. A subquery that reads what is around it stays: its rows are waited for.
func (s *session) picked(ctx context.Context, text string) (string, error) {
	for {
		lo, hi, ok := sql.Skipping(text)
		if !ok {
			return text, nil
		}
		rows, err := s.pick(ctx, text[lo:hi])
		if rows == "" || err != nil {
			return text, err
		}
		text = text[:lo] + rows + text[hi:]
	}
}

// pick is a query for the rows that another one gives; "" if that one cannot run alone.
func (s *session) pick(ctx context.Context, text string) (string, error) {
	state, err := s.newest(ctx)
	if err != nil {
		return "", err
	}
	raws, err := plancache.Parse(text)
	if err != nil {
		return "", err
	}
	b, err := s.bindOver(state, &raws[0], sql.Options{}, pgcatalog.Transactions{})
	if err != nil {
		return "", nil //nolint:nilerr // the statement as a whole may be right
	}
	q, ok := b.stmt.(*sql.Select)
	if !ok || q.Keys == nil {
		return "", nil
	}
	var a pgwire.Answer
	err = s.block.Hold(ctx, q, false, func(state State) error {
		a = pgwire.Answer{}
		_, err := s.selectRows(ctx, &Query{q, state}, &collected{&a})
		return err
	})
	if err != nil {
		return "", ofQuery(err)
	}
	return valuesOf(q, &a), nil
}

// valuesOf is a query for rows.
func valuesOf(q *sql.Select, a *pgwire.Answer) string {
	var names, none, rows []string
	for _, f := range q.Columns {
		name := expr.QuoteIdent(f.Name)
		names, none = append(names, name), append(none, "NULL::"+f.Type.String()+" AS "+name)
	}
	if len(a.Rows) == 0 {
		return "SELECT " + strings.Join(none, ", ") + " WHERE false"
	}
	for _, r := range a.Rows {
		list := make([]string, len(r))
		for i, d := range r {
			if list[i] = pgcatalog.Literal(d, q.Columns[i].Type); d.IsNull() {
				list[i] += "::" + q.Columns[i].Type.String()
			}
		}
		rows = append(rows, "("+strings.Join(list, ", ")+")")
	}
	return "SELECT * FROM (VALUES " + strings.Join(rows, ", ") + ") AS picked (" +
		strings.Join(names, ", ") + ")"
}
