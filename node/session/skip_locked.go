package session

import (
	"context"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Clients take jobs from a queue with a single statement: UPDATE jobs ... WHERE id = (SELECT id
// FROM jobs ... FOR UPDATE SKIP LOCKED). Only this node knows which rows are locked, so it
// evaluates the subquery itself and sends the resulting rows to validators as part of the
// statement.

// usesSkipLocked reports whether a statement is a write with a SKIP LOCKED subquery.
func usesSkipLocked(stmt sql.Statement, text string) bool {
	_, _, ok := sql.Skipping(text)
	return ok && isWrite(stmt) && !isDDL(stmt)
}

// inlineSkipLocked replaces each SKIP LOCKED subquery in text with its rows, and locks them. A
// correlated subquery is left in place, and the statement then waits for its rows instead of
// skipping them.
func (s *session) inlineSkipLocked(ctx context.Context, text string) (string, error) {
	for {
		lo, hi, ok := sql.Skipping(text)
		if !ok || namesEarlierQuery(text[:lo], text[lo:hi]) {
			return text, nil
		}
		rows, err := s.lockAndInline(ctx, text[lo:hi])
		if rows == "" || err != nil {
			return text, err
		}
		text = text[:lo] + rows + text[hi:]
	}
}

// namesEarlierQuery reports whether a subquery may refer to a WITH query in the text before it. On
// its own, it would read a table of that name instead.
func namesEarlierQuery(before, subquery string) bool {
	outer, _ := parse.Tokens(before)
	inner, _ := parse.Tokens(subquery)
	if !slices.ContainsFunc(outer, func(t parse.Token) bool { return t.Text == "with" }) {
		return false
	}
	const own = 4 // name AS MATERIALIZED ( introduces the subquery itself
	for i := 1; i+own < len(outer); i++ {
		if slices.Contains([]string{"with", "recursive", ","}, outer[i-1].Text) &&
			(outer[i+1].Text == "as" || outer[i+1].Text == "(") &&
			slices.ContainsFunc(inner, func(t parse.Token) bool { return t.Text == outer[i].Text }) {
			return true
		}
	}
	return false
}

// lockAndInline runs a locking subquery and returns a query that produces the same rows from
// constants. It returns "" if the subquery cannot run on its own.
func (s *session) lockAndInline(ctx context.Context, text string) (string, error) {
	state, err := s.newest(ctx)
	if err != nil {
		return "", err
	}
	raws, err := plancache.Parse(text, s.Private)
	if err != nil {
		return "", err
	}
	b, err := s.bindOver(state, &raws[0], sql.Options{}, pgcatalog.Transactions{})
	if err != nil {
		return "", nil //nolint:nilerr // the subquery may be correlated
	}
	q, ok := b.stmt.(*sql.Select)
	if !ok || q.Keys == nil {
		return "", nil
	}
	var a pgwire.Answer
	err = s.txn.SelectForUpdate(ctx, q, false, func(state State) error {
		a = pgwire.Answer{}
		_, err := s.selectRows(ctx, &Query{Select: q, State: state}, &resultCollector{&a})
		return err
	})
	if err != nil {
		return "", evaluationError(err)
	}
	return valuesQuery(q, &a, state.Catalog()), nil
}

// valuesQuery returns a query that produces the given rows with the columns of q.
func valuesQuery(q *sql.Select, a *pgwire.Answer, cat *catalog.Catalog) string {
	var names, none, rows []string
	for _, f := range q.Columns {
		name := texts.QuoteIdent(f.Name)
		names, none = append(names, name), append(none,
			paramLiteral(value.NullDatum, f.Type, cat)+" AS "+name)
	}
	if len(a.Rows) == 0 {
		return "SELECT " + strings.Join(none, ", ") + " WHERE false"
	}
	for _, r := range a.Rows {
		list := make([]string, len(r))
		for i, d := range r {
			if t := q.Columns[i].Type; t.RowID() != 0 {
				list[i] = rowLiteral(d, t, cat)
			} else if list[i] = pgcatalog.Literal(d, t); d.IsNull() {
				list[i] += "::" + q.Columns[i].Type.String()
			}
		}
		rows = append(rows, "("+strings.Join(list, ", ")+")")
	}
	return "SELECT * FROM (VALUES " + strings.Join(rows, ", ") + ") AS picked (" +
		strings.Join(names, ", ") + ")"
}
