package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/sqlquote"
	"weir/stream/row"
	"weir/stream/value"
)

// complete supplies the values that the database does not send, checks the rows, and replaces their
// estimated sizes by the real ones.
func (s *session) complete(ctx context.Context) error {
	changes := s.incomplete
	s.incomplete = nil
	if err := s.fillUnchanged(ctx, changes); err != nil {
		return err
	}
	generating := map[*table][]*change{}
	for _, c := range changes {
		if c.op != row.OpDelete && slices.ContainsFunc(c.t.columns, (*column).generated) {
			generating[c.t] = append(generating[c.t], c)
		}
	}
	for t, list := range generating {
		if err := s.generate(ctx, t, list); err != nil {
			return err
		}
	}
	for i, c := range changes {
		if c.op != row.OpDelete {
			if err := c.t.checkRow(c.vals); err != nil {
				return s.recompare(err, c.t)
			}
		}
		set := &s.open
		if i < len(changes)-len(s.open.changes) {
			set = &s.done
		}
		set.bytes += rowBytes(c.vals) - c.bytes
	}
	return nil
}

// remember records the row of a change that is not in the network yet.
func (s *session) remember(c *change) {
	if s.unsent == nil {
		s.unsent = map[string][]value.Datum{}
	}
	if c.op != row.OpDelete {
		s.unsent[c.t.id(c.vals)] = c.vals
	}
}

// fillUnchanged fills in the TOAST values that the database omitted because an update did not
// change them. It takes them from the previous version of the row, which is either an earlier
// change or in the network.
func (s *session) fillUnchanged(ctx context.Context, changes []*change) error {
	var requests []rowRequest
	previous := make([][]value.Datum, len(changes))
	for i, c := range changes {
		if c.missing != nil {
			if previous[i] = s.unsent[c.t.id(c.base)]; previous[i] == nil {
				requests = append(requests, rowRequest{c.t, c.base})
			}
		}
		s.remember(c)
	}
	fetched, err := s.fetch(ctx, requests)
	if err != nil {
		return err
	}
	for i, c := range changes {
		if c.missing != nil && previous[i] == nil {
			if previous[i], fetched = fetched[0], fetched[1:]; previous[i] == nil {
				return s.recompare(fmt.Errorf("the database has changed the row %s of table %s, which the "+
					"network lacks", c.t.keyText(c.base), c.t.name), c.t)
			}
		}
		for _, column := range c.missing {
			c.vals[column] = previous[i][column]
		}
	}
	return nil
}

// generate has the database evaluate the generated columns of changed rows. Their expressions are
// immutable, so the results are the stored values. Only PostgreSQL 18 can send those, and only for
// stored columns.
func (s *session) generate(ctx context.Context, t *table, changes []*change) error {
	var outputs []*column
	var expressions []string
	var needed []int
	for _, c := range t.columns {
		if c.generated() {
			outputs, needed = append(outputs, c), append(needed, c.Inputs...)
			expressions = append(expressions, "("+c.Expression+")::"+c.Type)
		}
	}
	const ordinal = "xmin" // no column can have this name
	names, rows := []string{ordinal}, make([]string, len(changes))
	for i := range rows {
		rows[i] = fmt.Sprint(i)
	}
	for _, c := range t.columns {
		if slices.Contains(needed, c.Number) {
			names = append(names, c.Name)
			for i, change := range changes {
				rows[i] += ", " + c.constant(change.vals[c.at])
			}
		}
	}
	results, err := query(ctx, s.conn, fmt.Sprintf("SELECT %s FROM (VALUES (%s)) t(%s) ORDER BY %s",
		strings.Join(expressions, ", "), strings.Join(rows, "), ("), identList(names), ordinal))
	if e := (*pgconn.PgError)(nil); errors.As(err, &e) && e.Severity == "ERROR" {
		return s.recompare(fmt.Errorf("compute the generated columns of table %s: %w", t.name, err), t)
	} else if err != nil {
		return err
	}
	for i, change := range changes {
		for k, c := range outputs {
			if change.vals[c.at], err = t.parse(c, results[i][k]); err != nil {
				return s.recompare(t.valueError(change.vals, c, err), t)
			}
		}
	}
	return nil
}

// constant returns a value as a constant with the type and collation of the database's column.
func (c *column) constant(d value.Datum) string {
	sql := "NULL"
	if !d.IsNull() {
		sql = sqlquote.Literal(value.Format(d))
	}
	if sql += "::" + c.Type; c.Collation != "" {
		sql += " COLLATE " + c.Collation
	}
	return sql
}
