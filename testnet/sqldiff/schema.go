package sqldiff

import (
	"context"
	"fmt"
	"strconv"
	"strings"
)

// schema holds the objects that a program has defined so far, read from PostgreSQL's catalog.
type schema struct {
	tables, views []*relation
	sequences     []string
}

type relation struct {
	name        string
	columns     []column
	keys        []string // column lists of the unique indexes that are not partial
	constraints []string
}

type column struct {
	name      string
	typ       *sqlType
	required  bool // NOT NULL without a default
	always    bool // GENERATED ALWAYS
	sequenced bool // its default comes from a sequence
	rounded   bool // its default is coerced to a type modifier
}

const schemaQuery = `
WITH r AS (SELECT c.* FROM pg_depend d JOIN pg_class c ON c.oid = d.objid
  WHERE refclassid = 'pg_namespace'::regclass AND refobjid = 'p'::regnamespace
    AND classid = 'pg_class'::regclass)
SELECT relname, 0, relkind::text, '', 0::oid, '' FROM r
UNION ALL SELECT relname, attnum, 'column', quote_ident(attname), atttypid,
  concat(CASE WHEN attnotnull AND NOT atthasdef AND attidentity = '' THEN 'r' END,
    CASE WHEN attidentity = 'a' OR attgenerated <> '' THEN 'a' END,
    CASE WHEN atthasdef AND atttypmod <> -1 THEN 'm' END,
    CASE WHEN attidentity <> '' OR EXISTS (SELECT FROM pg_attrdef WHERE adrelid = attrelid
      AND adnum = attnum AND pg_get_expr(adbin, adrelid) LIKE '%nextval%') THEN 'd' END)
  FROM r JOIN pg_attribute ON attrelid = r.oid WHERE attnum > 0 AND NOT attisdropped
UNION ALL SELECT relname, 2000, 'key',
  substring(pg_get_indexdef(indexrelid) FROM '\((.*)\)'), 0, ''
  FROM r JOIN pg_index ON indrelid = r.oid WHERE indisunique AND indpred IS NULL
UNION ALL SELECT relname, 2001, 'constraint', quote_ident(conname), 0, ''
  FROM r JOIN pg_constraint ON conrelid = r.oid
ORDER BY 1, 2, 4`

func readSchema(ctx context.Context, postgres *server) (*schema, error) {
	res := postgres.prepared(ctx, "schema", schemaQuery)
	if res.err != nil {
		return nil, fmt.Errorf("reading PostgreSQL's catalog: %w", res.err)
	}
	s, r := &schema{}, &relation{}
	for _, row := range res.rows {
		switch name, attributes := row[3], row[5]; row[2] {
		case "r":
			r = &relation{name: row[0]}
			s.tables = append(s.tables, r)
		case "v":
			r = &relation{name: row[0]}
			s.views = append(s.views, r)
		case "S":
			r = &relation{}
			s.sequences = append(s.sequences, row[0])
		case "column":
			oid, _ := strconv.ParseUint(row[4], 10, 32)
			if t := typeOf(uint32(oid)); t != nil {
				r.columns = append(r.columns, column{
					name: name, typ: t, required: strings.Contains(attributes, "r"),
					always: strings.Contains(attributes, "a"), sequenced: strings.Contains(attributes, "d"),
					rounded: strings.Contains(attributes, "m"),
				})
			}
		case "key":
			r.keys = append(r.keys, strings.ReplaceAll(name, " DESC", ""))
		case "constraint":
			r.constraints = append(r.constraints, name)
		}
	}
	return s, nil
}
