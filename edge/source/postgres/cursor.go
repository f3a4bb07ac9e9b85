package postgres

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"

	"weir/internal/sqlquote"
	"weir/stream/value"
)

const (
	// pageSize is the number of rows read from the network per query. Rows can be so wide that a page
	// exceeds the client's limit for a response, which narrowPageSize rows never do.
	pageSize       = 1000
	narrowPageSize = 32
	// pageBytes is the size of rows that each further page aims at.
	pageBytes = 2 << 20
)

// tableCursor iterates over the rows of the network's table in key order, using keyset pagination.
// Rows that the caller writes meanwhile have smaller keys, so the cursor does not see them.
type tableCursor struct {
	s    *session
	t    *table
	rows [][]value.Datum
	last []value.Datum // last row of the previous page; nil at the start
	end  bool
	size int // rows in the next page; 0 means pageSize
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
		by[i], _ = r.t.sortKey(k, value.NullDatum)
	}
	where := ""
	if r.last != nil {
		where = " WHERE " + r.t.keyAfter(r.last)
	}
	size := cmp.Or(r.size, pageSize)
	rows, err := r.t.read(ctx, r.s, fmt.Sprintf("%s ORDER BY %s LIMIT %d", where,
		strings.Join(by, ", "), size))
	if err != nil && size > narrowPageSize {
		r.size = narrowPageSize // peek tries again
		return nil
	} else if err != nil {
		return fmt.Errorf("read the network's table: %w", err)
	}
	bytes := 1
	for _, r.last = range rows {
		bytes += rowBytes(r.last)
	}
	r.rows, r.end = rows, len(rows) < size
	r.size = min(max(len(rows)*pageBytes/bytes, narrowPageSize), pageSize)
	return nil
}

// sortKey returns an expression that sorts a column of the network's table in the order of its
// encoded keys, and a constant for d to compare it with. Types such as inet are stored as text, but
// have an order of their own.
func (t *table) sortKey(column int, d value.Datum) (expression, constant string) {
	name, typ := sqlquote.Ident(t.schema.Relation.Columns[column].Name), t.schema.Types[column]
	if typ.Read() || typ.EnumNumber() > 0 || typ.Collation() > 0 {
		return "concat(" + name + `) COLLATE "C"`, sqlquote.Literal(value.Format(d))
	}
	return name, t.constant(column, d)
}

// read selects all columns from the network's table. rest holds the clauses after FROM.
func (t *table) read(ctx context.Context, s *session, rest string) ([][]value.Datum, error) {
	names := make([]string, len(t.schema.Types))
	for i, c := range t.schema.Relation.Columns {
		names[i] = sqlquote.Ident(c.Name)
	}
	height := s.height
	if t.w != nil {
		height = max(height, t.w.Height())
	}
	res, err := s.queryAtLeast(ctx, height,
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
			d, invalid := value.Settings{}.ParseLossless(*text, t.schema.Types[c])
			if invalid != nil {
				return nil, fmt.Errorf("column %s: %w", names[c], invalid)
			}
			out[i][c] = d
		}
	}
	return out, nil
}

// keyAfter returns an SQL condition for the rows whose key is greater than that of vals.
func (t *table) keyAfter(vals []value.Datum) string {
	key := t.schema.Relation.Key
	compare := func(i int, operator string) string {
		expression, constant := t.sortKey(key[i], vals[key[i]])
		return expression + operator + constant
	}
	var any []string
	for i := range key {
		one := compare(i, " > ")
		for before := range i {
			one += " AND " + compare(before, " = ")
		}
		any = append(any, one)
	}
	if len(any) == 1 {
		return any[0]
	}
	// The redundant first condition lets the scan start at the right key.
	return compare(0, " >= ") + " AND (" + strings.Join(any, " OR ") + ")"
}

// keyEquals returns an SQL condition for the row with the same key as vals.
func (t *table) keyEquals(vals []value.Datum) string {
	var all []string
	for _, k := range t.schema.Relation.Key {
		all = append(all, sqlquote.Ident(t.schema.Relation.Columns[k].Name)+" = "+t.constant(k, vals[k]))
	}
	return strings.Join(all, " AND ")
}

func (t *table) constant(column int, d value.Datum) string {
	return sqlquote.Literal(value.Format(d)) + "::" + t.schema.Types[column].String()
}

// fetchConcurrency is the number of rows that are fetched from the network concurrently.
const fetchConcurrency = 8

// rowRequest asks for the row of the network's table that has the same key as key.
type rowRequest struct {
	t   *table
	key []value.Datum
}

// fetch reads rows from the network by key. A row that does not exist is nil.
func (s *session) fetch(ctx context.Context, requests []rowRequest) ([][]value.Datum, error) {
	var running sync.WaitGroup
	out, errs := make([][]value.Datum, len(requests)), make([]error, fetchConcurrency)
	for worker := range min(fetchConcurrency, len(requests)) {
		running.Go(func() {
			for i := worker; i < len(requests); i += fetchConcurrency {
				r := requests[i]
				rows, err := r.t.read(ctx, s, " WHERE "+r.t.keyEquals(r.key))
				if err != nil {
					errs[worker] = fmt.Errorf("read the network's table %s: %w", r.t.name, err)
					return
				}
				if len(rows) > 0 {
					out[i] = rows[0]
				}
			}
		})
	}
	running.Wait()
	return out, cmp.Or(errs...)
}
