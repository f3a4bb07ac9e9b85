package postgres

import (
	"context"
	"fmt"
	"strings"

	"weir/stream/value"
)

// pageSize is the number of rows read from the network per query.
const pageSize = 1000

// tableCursor iterates over the rows of the network's table in key order, using keyset pagination.
// Rows that the caller writes meanwhile have smaller keys, so the cursor does not see them.
type tableCursor struct {
	s    *session
	t    *table
	rows [][]value.Datum
	last []value.Datum // last row of the previous page; nil at the start
	end  bool
}

// peek returns the next row without consuming it, or nil at the end.
func (r *tableCursor) peek(ctx context.Context) ([]value.Datum, error) {
	for len(r.rows) == 0 && !r.end {
		if err := r.read(ctx); err != nil {
			return nil, err
		}
	}
	if len(r.rows) == 0 {
		return nil, nil
	}
	return r.rows[0], nil
}

func (r *tableCursor) next() { r.rows = r.rows[1:] }

func (r *tableCursor) read(ctx context.Context) error {
	by := make([]string, len(r.t.schema.Relation.Key))
	for i, k := range r.t.schema.Relation.Key {
		by[i] = ident(r.t.schema.Relation.Columns[k].Name)
	}
	where := ""
	if r.last != nil {
		where = " WHERE " + r.t.keyAfter(r.last)
	}
	rows, err := r.t.read(ctx, r.s, fmt.Sprintf("%s ORDER BY %s LIMIT %d", where,
		strings.Join(by, ", "), pageSize))
	if err != nil {
		return fmt.Errorf("read the network's table: %w", err)
	}
	r.rows, r.end = rows, len(rows) < pageSize
	if len(rows) > 0 {
		r.last = rows[len(rows)-1]
	}
	return nil
}

// read selects all columns from the network's table. rest holds the clauses after FROM.
func (t *table) read(ctx context.Context, s *session, rest string) ([][]value.Datum, error) {
	names := make([]string, len(t.schema.Types))
	for i, c := range t.schema.Relation.Columns {
		names[i] = ident(c.Name)
	}
	res, err := s.queryAtLeast(ctx, max(s.height, t.w.Height()),
		"SELECT "+strings.Join(names, ", ")+" FROM "+
			relationSQL(t.name)+rest)
	if err != nil {
		return nil, err
	}
	out := make([][]value.Datum, len(res.Rows))
	for i, r := range res.Rows {
		out[i] = make([]value.Datum, len(r))
		for c, text := range r {
			if text == nil {
				continue
			}
			if out[i][c], err = t.datum(c, []byte(*text)); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// keyAfter returns an SQL condition for the rows whose key is greater than that of vals.
func (t *table) keyAfter(vals []value.Datum) string {
	key := t.schema.Relation.Key
	name := func(i int) string { return ident(t.schema.Relation.Columns[key[i]].Name) }
	var any []string
	for i := range key {
		one := name(i) + " > " + t.constant(key[i], vals)
		for before := range i {
			one += " AND " + name(before) + " = " + t.constant(key[before], vals)
		}
		any = append(any, one)
	}
	if len(any) == 1 {
		return any[0]
	}
	// The redundant first condition lets the scan start at the right key.
	return name(0) + " >= " + t.constant(key[0], vals) + " AND (" + strings.Join(any, " OR ") + ")"
}

// keyEquals returns an SQL condition for the row with the same key as vals.
func (t *table) keyEquals(vals []value.Datum) string {
	var all []string
	for _, k := range t.schema.Relation.Key {
		all = append(all, ident(t.schema.Relation.Columns[k].Name)+" = "+t.constant(k, vals))
	}
	return strings.Join(all, " AND ")
}

func (t *table) constant(column int, vals []value.Datum) string {
	return literal(value.Format(vals[column])) + "::" + t.schema.Types[column].String()
}
