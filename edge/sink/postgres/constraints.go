package postgres

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"weir/client/api"
)

// constraints is what the sink knows about the constraints of the target table and its partitions.
// Columns are numbered as in the relation.
type constraints struct {
	// uniques lists the unique and exclusion constraints that are checked after each row, other than
	// the key.
	uniques []uniqueIndex
	any     bool // the table has a constraint that a part of a block could violate
	selfRef bool // a foreign key that cannot be deferred refers to the table itself
	// reinsertable means that deleting a row and inserting it again is the same as updating it.
	reinsertable bool
}

type uniqueIndex struct {
	columns []int
	// exact means that rows conflict exactly if columns are equal and not NULL.
	exact bool
	// free is a column that can be given a temporary value that takes a row out of all conflicts, or
	// -1. temporary is the SQL for that value.
	free      int
	temporary string
	rank      int // how well free is suited
}

// tableTree starts a query about the table $1 and its partitions.
const tableTree = `WITH RECURSIVE tree (oid) AS (SELECT to_regclass($1)::oid
	UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = tree.oid) `

// indexColumns returns a row for each column that an index reads. The columns of expressions and
// predicates are only in pg_depend.
const indexColumns = tableTree + `SELECT x.indexrelid::int8, x.indimmediate,
	x.indisunique AND x.indexprs IS NULL AND x.indpred IS NULL,
	pg_get_indexdef(x.indexrelid) LIKE '%NULLS NOT DISTINCT%', a.attname::text, k.listed,
	NOT a.attnotnull AND NOT EXISTS (SELECT FROM pg_constraint
		WHERE contype = 'f' AND confrelid = x.indrelid AND a.attnum = ANY (confkey)),
	a.atttypid::regtype::text, format_type(a.atttypid, a.atttypmod)
FROM pg_index x JOIN pg_attribute a ON a.attrelid = x.indrelid AND a.attnum > 0,
	LATERAL (SELECT a.attnum = ANY ((x.indkey::int2[])[0:x.indnkeyatts - 1])) k (listed)
WHERE x.indrelid IN (TABLE tree) AND (x.indisunique OR x.indisexclusion) AND (k.listed
	OR (x.indexprs IS NOT NULL OR x.indpred IS NOT NULL) AND EXISTS (SELECT FROM pg_depend
		WHERE classid = 'pg_class'::regclass AND objid = x.indexrelid
			AND refobjid = x.indrelid AND refobjsubid = a.attnum))
ORDER BY 1, a.attnum`

// tableTraits returns whether a foreign key involves the table, and the fields selfRef and
// reinsertable. $2 lists the columns of the relation.
const tableTraits = tableTree + `SELECT
	EXISTS (SELECT FROM pg_constraint WHERE contype = 'f'
		AND (conrelid IN (TABLE tree) OR confrelid IN (TABLE tree))),
	EXISTS (SELECT FROM pg_constraint WHERE contype = 'f' AND NOT condeferrable
		AND conrelid IN (TABLE tree) AND confrelid IN (TABLE tree)),
	NOT EXISTS (SELECT FROM pg_constraint WHERE contype = 'f' AND confdeltype <> 'a'
		AND confrelid IN (TABLE tree))
	AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid IN (TABLE tree) AND NOT tgisinternal)
	AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass($1) AND attnum > 0
		AND NOT attisdropped AND attname <> ALL ($2::text[]))`

// cascadingKeys names the foreign keys through which a delete changes other tables, or is NULL.
const cascadingKeys = tableTree + `SELECT string_agg(conname || ' of ' || conrelid::regclass, ', ')
	FROM pg_constraint WHERE contype = 'f' AND confdeltype IN ('c', 'n', 'd')
		AND confrelid IN (TABLE tree) AND conrelid NOT IN (TABLE tree)`

// temporaryValues holds, by type, an expression for a value that no row is likely to have or to
// get. old.n numbers the rows from 1, and weir_new holds the column's new values.
var temporaryValues = map[string]string{
	"text": temporaryText, "character varying": temporaryText, "character": temporaryText,
	"citext": temporaryText, "uuid": "md5(random()::text || old.n)",
	"smallint": temporaryNumber, "integer": temporaryNumber, "bigint": temporaryNumber,
	"numeric": temporaryNumber, "date": temporaryNumber + "::int",
	"timestamp with time zone":    temporaryNumber + " * interval '1s'",
	"timestamp without time zone": temporaryNumber + " * interval '1s'",
}

const (
	temporaryText   = "'~' || old.n || '~' || md5(random()::text)"
	temporaryNumber = "greatest((SELECT max({column}) FROM {table}), (SELECT max(v) FROM weir_new))" +
		" + old.n"
)

// readConstraints reads the constraints of an existing table.
func readConstraints(
	ctx context.Context, tx pgx.Tx, table string, rel *api.Relation, key []int,
) (c constraints, err error) {
	var names []string
	for _, column := range rel.Columns {
		names = append(names, column.Name)
	}
	err = tx.QueryRow(ctx, tableTraits, table, names).Scan(&c.any, &c.selfRef, &c.reinsertable)
	if err != nil {
		return c, err
	}
	rows, err := tx.Query(ctx, indexColumns, table)
	if err != nil {
		return c, err
	}
	var index, last int64
	var immediate, plain, nullsEqual, listed, nullable bool
	var name, kind, declared string
	fields := []any{
		&index, &immediate, &plain, &nullsEqual, &name, &listed, &nullable, &kind, &declared,
	}
	_, err = pgx.ForEachRow(rows, fields, func() error {
		if c.any = c.any || !immediate; !immediate {
			return nil
		}
		if index != last {
			last, c.uniques = index, append(c.uniques, uniqueIndex{exact: plain && !nullsEqual, free: -1})
		}
		u, column := &c.uniques[len(c.uniques)-1], slices.Index(names, name)
		if column < 0 {
			u.exact = false
			return nil
		}
		u.columns = append(u.columns, column)
		temporary, rank := temporaryValues[kind], 1
		if nullable && !nullsEqual { // NULL passes checks and foreign keys
			temporary, rank = "NULL", 2
		}
		if listed { // a column of the predicate need not take the row out of the index
			rank += 2
		}
		if temporary != "" && rank >= u.rank && !slices.Contains(key, column) {
			u.free, u.temporary, u.rank = column, "("+temporary+")::"+declared, rank
		}
		return nil
	})
	c.uniques = slices.DeleteFunc(c.uniques, func(u uniqueIndex) bool {
		return slices.Equal(slices.Sorted(slices.Values(u.columns)), slices.Sorted(slices.Values(key)))
	})
	c.any = c.any || len(c.uniques) > 0
	return c, err
}
