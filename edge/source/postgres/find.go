package postgres

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// columnsQuery lists the columns of all tables that can be replicated, ordered by table and column.
const columnsQuery = `SELECT c.oid, n.nspname, c.relname, c.relkind = 'p', c.relreplident = 'f',
  a.attname, format_type(coalesce(nullif(t.typbasetype, 0), a.atttypid),
    CASE WHEN t.typtype = 'd' THEN t.typtypmod ELSE a.atttypmod END),
  a.attnotnull, coalesce(array_position(i.indkey::int2[], a.attnum), -1)
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
    AND a.attgenerated = ''
  JOIN pg_type t ON t.oid = a.atttypid
  LEFT JOIN pg_index i ON i.indrelid = c.oid AND i.indisprimary
WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.relpersistence = 'p'
  AND n.nspname <> 'information_schema' AND n.nspname NOT LIKE 'pg\_%'
ORDER BY n.nspname, c.relname, a.attnum`

// query runs a statement and returns its rows.
func query(ctx context.Context, c *pgconn.PgConn, sql string) ([][][]byte, error) {
	results, err := c.Exec(ctx, sql).ReadAll()
	if err != nil {
		return nil, err
	}
	return results[len(results)-1].Rows, nil
}

// find returns the tables to replicate.
func (f *replicator) find(
	ctx context.Context, conn *pgconn.PgConn, names []string,
) ([]*table, error) {
	rows, err := query(ctx, conn, columnsQuery)
	if err != nil {
		return nil, fmt.Errorf("list the tables: %w", err)
	}
	var all []*table
	for _, r := range rows {
		oid, err1 := strconv.ParseUint(string(r[0]), 10, 32)
		key, err2 := strconv.Atoi(string(r[8]))
		if err := errors.Join(err1, err2); err != nil {
			return nil, fmt.Errorf("list the tables: %w", err)
		}
		if len(all) == 0 || all[len(all)-1].oid != uint32(oid) {
			t := &table{
				name: string(r[2]), sql: ident(string(r[1])) + "." + ident(string(r[2])), oid: uint32(oid),
				partitioned: string(r[3]) == "t", fullIdentity: string(r[4]) == "t",
			}
			if schema := string(r[1]); schema != "public" {
				t.name = schema + "." + t.name
			}
			all = append(all, t)
		}
		t := all[len(all)-1]
		t.columns = append(t.columns, column{
			name: string(r[5]), typ: string(r[6]), notNull: string(r[7]) == "t", key: key,
		})
	}
	if f.publication != "" {
		if all, err = f.published(ctx, conn, all); err != nil {
			return nil, err
		}
		return f.choose(all, names, nil)
	}
	unsafe, err := unpublishable(ctx, conn, "true")
	if err != nil {
		return nil, err
	}
	return f.choose(all, names, unsafe)
}

// choose selects the named tables, and checks that they can be replicated. unsafe is the result of
// unpublishable.
func (f *replicator) choose(
	all []*table, names []string, unsafe map[uint32]string,
) ([]*table, error) {
	keyed := func(t *table) bool {
		return t.fullIdentity || slices.ContainsFunc(t.columns, func(c column) bool { return c.key >= 0 })
	}
	if slices.Contains(names, "*") {
		return slices.DeleteFunc(all, func(t *table) bool {
			switch {
			case keyed(t) && unsafe[t.oid] == "":
				return false
			case f.leftOut[t.name]:
			case !keyed(t):
				f.log("table %s has no primary key, and is left out", t.name)
			default:
				f.log("table %s is left out, since %s", t.name, unsafe[t.oid])
			}
			f.leftOut[t.name] = true
			return true
		}), nil
	}
	var out []*table
	for _, name := range names {
		i := slices.IndexFunc(all, func(t *table) bool { return t.name == name })
		switch {
		case i < 0 && f.publication != "":
			return nil, fmt.Errorf("publication %q has no table %q", f.publication, name)
		case i < 0:
			return nil, fmt.Errorf("the database has no table %q", name)
		case !keyed(all[i]):
			return nil, fmt.Errorf("table %s has no primary key: run ALTER TABLE %s ADD PRIMARY KEY (...)",
				name, all[i].sql)
		case unsafe[all[i].oid] != "":
			return nil, fmt.Errorf("table %s cannot be followed, since %s", name, unsafe[all[i].oid])
		}
		out = append(out, all[i])
	}
	return out, nil
}

// published restricts the tables and their columns to those in the user's publication, and applies
// its row filters.
func (f *replicator) published(
	ctx context.Context, conn *pgconn.PgConn, all []*table,
) ([]*table, error) {
	rows, err := query(ctx, conn, "SELECT schemaname, tablename, to_jsonb(p) "+
		"FROM pg_publication_tables p WHERE pubname = "+literal(f.publication))
	if err != nil {
		return nil, fmt.Errorf("read the publication: %w", err)
	}
	if len(rows) == 0 {
		return nil, fmt.Errorf("the database has no publication %q with tables", f.publication)
	}
	var out []*table
	for _, r := range rows {
		var details struct { // available since PostgreSQL 15
			Names  []string `json:"attnames"`
			Filter string   `json:"rowfilter"`
		}
		if err := json.Unmarshal(r[2], &details); err != nil {
			return nil, fmt.Errorf("read the publication: %w", err)
		}
		sql := ident(string(r[0])) + "." + ident(string(r[1]))
		i := slices.IndexFunc(all, func(t *table) bool { return t.sql == sql })
		if i < 0 {
			return nil, fmt.Errorf("publication %q sends the changes of partition %s: run ALTER "+
				"PUBLICATION %s SET (publish_via_partition_root = true)", f.publication, sql,
				ident(f.publication))
		}
		t := all[i]
		t.filter = details.Filter
		if details.Names != nil {
			t.columns = slices.DeleteFunc(t.columns, func(c column) bool {
				return !slices.Contains(details.Names, c.name)
			})
		}
		out = append(out, t)
	}
	return out, nil
}

// slotSafe converts a source name to lower-case letters, digits and underscores, as slot names
// require.
func slotSafe(name string) string {
	return strings.ReplaceAll(strings.ToLower(name), "-", "_")
}
