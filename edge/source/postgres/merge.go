package postgres

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/sqlquote"
	"weir/stream/value"
)

// selectRows returns a query for the replicated rows of the table. It ends with a WHERE clause.
// extra is appended to the list of columns.
func (t *table) selectRows(extra string) string {
	names := make([]string, len(t.columns))
	for i, c := range t.columns {
		names[i] = c.Name
	}
	where := "true"
	if t.filter != "" {
		where = "(" + t.filter + ")"
	}
	return "SELECT " + identList(names) + extra + " FROM " + t.from() + " WHERE " + where
}

// scan passes the rows of the database's table to visit. If that fails, it closes the connection
// instead of reading the remaining rows.
func (t *table) scan(
	ctx context.Context, conn *pgconn.PgConn, orderBy string, visit func([]value.Datum) error,
) error {
	results := conn.Exec(ctx, t.selectRows("")+orderBy)
	for results.NextResult() {
		for rows := results.ResultReader(); rows.NextRow(); {
			vals, err := t.parseRow(rows.Values())
			if err == nil {
				err = visit(vals)
			}
			if err != nil {
				_ = conn.Conn().Close()
				_ = results.Close()
				return err
			}
		}
	}
	return results.Close()
}

// orderBy returns the clause that makes the database sort rows by the network's encoded keys.
func (t *table) orderBy() string {
	var by []string
	for _, k := range t.schema.Relation.Key {
		c, typ := t.column(t.schema.Relation.Columns[k].Name), t.schema.Types[k]
		sql := sqlquote.Ident(c.Name)
		switch _, padded := typ.Length(); {
		case padded:
			sql = "convert_to(rtrim(concat(" + sql + ")), 'UTF8')"
		case typ.Kind == value.Text: // concat gives the output format, which a cast does not for inet
			sql = "convert_to(concat(" + sql + "), 'UTF8')"
		case typ.Kind != c.source.Kind:
			sql += "::text::" + typ.String()
		}
		by = append(by, sql)
	}
	return " ORDER BY " + strings.Join(by, ", ")
}

// merge is a full outer merge join of the database's table and the network's on the key. It calls
// visit with the two rows of each key, one of which may be nil.
func (s *session) merge(
	ctx context.Context, conn *pgconn.PgConn, t *table,
	visit func(database, network []value.Datum) error,
) error {
	if !t.sortsAlike() {
		return s.hashJoin(ctx, conn, t, visit)
	}
	network := &tableCursor{s: s, t: t}
	// advance visits the network's rows before a key, or all if it is nil, and returns that of the
	// key.
	advance := func(key []byte) ([]value.Datum, error) {
		for {
			old, err := network.peek(ctx)
			if err != nil || old == nil {
				return nil, err
			}
			order := -1
			if key != nil {
				order = bytes.Compare(t.key(old), key)
			}
			if order > 0 {
				return nil, nil
			}
			if network.next(); order == 0 {
				return old, nil
			}
			if err := visit(nil, old); err != nil {
				return nil, err
			}
		}
	}
	var last []byte
	err := t.scan(ctx, conn, t.orderBy(), func(vals []value.Datum) error {
		key := t.key(vals)
		switch order := bytes.Compare(key, last); {
		case order == 0:
			return t.duplicateError(vals)
		case order < 0:
			return fmt.Errorf("the database sorts keys differently from the network, at %s: delete the "+
				"rows of the network's table, and they are copied without comparing", t.keyText(vals))
		}
		last = key
		old, err := advance(key)
		if err != nil {
			return err
		}
		return visit(vals, old)
	})
	if err == nil {
		_, err = advance(nil)
	}
	return err
}

func (t *table) duplicateError(vals []value.Datum) error {
	return fmt.Errorf("the database has several rows with the key %s, which is the primary key of "+
		"the network's table: remove the duplicates, or make the keys the same", t.keyText(vals))
}

// sortsAlike reports whether orderBy can reproduce the order of the network's keys.
func (t *table) sortsAlike() bool {
	return !slices.ContainsFunc(t.schema.Relation.Key, func(k int) bool {
		kind := t.schema.Types[k].Kind
		return kind == value.Array || kind == value.JSONB
	})
}

// hashJoin is merge for keys that the two sides sort differently. It holds the network's rows in
// memory.
func (s *session) hashJoin(
	ctx context.Context, conn *pgconn.PgConn, t *table,
	visit func(database, network []value.Datum) error,
) error {
	rows := map[string][]value.Datum{} // a row becomes nil when it is visited
	var keys []string
	for network := (&tableCursor{s: s, t: t}); ; network.next() {
		old, err := network.peek(ctx)
		if err != nil {
			return err
		}
		if old == nil {
			break
		}
		keys = append(keys, t.id(old))
		rows[t.id(old)] = old
	}
	err := t.scan(ctx, conn, "", func(vals []value.Datum) error {
		old, seen := rows[t.id(vals)]
		if seen && old == nil {
			return t.duplicateError(vals)
		}
		rows[t.id(vals)] = nil
		return visit(vals, old)
	})
	for _, key := range keys {
		if err == nil && rows[key] != nil {
			err = visit(nil, rows[key])
		}
	}
	return err
}
