package postgres

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/sqlquote"
)

// describeQuery describes the tables c that meet a condition, as objects of type description.
const describeQuery = `SELECT json_build_object('OID', c.oid::int8, 'Schema', n.nspname,
  'Name', c.relname, 'Partitioned', c.relkind = 'p', 'RowSecurity', row_security_active(c.oid),
  'Readable', has_any_column_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE'),
  'Children', c.relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid),
  'Columns', (SELECT json_agg(json_build_object('Name', a.attname, 'Number', a.attnum,
      'Type', format_type(coalesce(nullif(t.typbasetype, 0), a.atttypid),
        CASE WHEN t.typtype = 'd' THEN t.typtypmod ELSE a.atttypmod END),
      'TypeOID', a.atttypid::int8, 'Modifier', a.atttypmod, 'NotNull', a.attnotnull,
      'Collation', nullif(a.attcollation, 0)::regcollation::text,
      'Expression', pg_get_expr(d.adbin, c.oid),
      'Inputs', ARRAY(SELECT m[1]::int
        FROM regexp_matches(d.adbin::text, ':varattno (-?\d+)', 'g') m),
      'Varies', CASE WHEN d.oid IS NOT NULL THEN EXISTS (SELECT FROM ` + leavesJoin + `
        JOIN pg_attribute la ON la.attrelid = l.oid AND la.attname = a.attname
        LEFT JOIN pg_attrdef ld ON ld.adrelid = l.oid AND ld.adnum = la.attnum
        WHERE pg_get_expr(ld.adbin, ld.adrelid) IS DISTINCT FROM pg_get_expr(d.adbin, c.oid)) END)
      ORDER BY a.attnum)
    FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
      LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum AND a.attgenerated <> ''
    WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped),
  'Keys', (SELECT json_agg(json_build_object('Primary', i.indisprimary, 'Immediate', i.indimmediate,
      'Columns', ARRAY(SELECT a.attname FROM pg_attribute a
        WHERE a.attrelid = c.oid AND ` + inIndexKey + `
        ORDER BY array_position(i.indkey::int2[], a.attnum)))
      ORDER BY i.indisprimary DESC, i.indisreplident DESC, i.indexrelid)
    FROM pg_index i WHERE i.indrelid = c.oid AND i.indisunique AND i.indisvalid
      AND i.indpred IS NULL AND i.indexprs IS NULL AND NOT EXISTS (SELECT FROM pg_attribute a
        WHERE a.attrelid = c.oid AND NOT a.attnotnull AND ` + inIndexKey + `)),
  'Leaves', (SELECT json_agg(json_build_object('OID', l.oid::int8,
      'SQL', format('%s.%I', l.relnamespace::regnamespace, l.relname),
      'Logged', l.relkind = 'r' AND l.relpersistence = 'p', 'Full', l.relreplident = 'f',
      'Identity', ARRAY(SELECT a.attname FROM pg_attribute a
        WHERE a.attrelid = l.oid AND ` + inIndexKey + `)) ORDER BY l.oid)
    FROM ` + leavesJoin + `))
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE `

// description is a row of describeQuery.
type description struct {
	OID          uint32
	Schema, Name string
	Partitioned  bool
	RowSecurity  bool // policies apply to the source's role
	Readable     bool
	Children     bool // has inheritance children
	Columns      []*column
	Keys         []uniqueKey
	Leaves       []leaf
}

// query runs statements and returns the rows of the last one.
func query(ctx context.Context, c *pgconn.PgConn, sql string) ([][][]byte, error) {
	results, err := c.Exec(ctx, sql).ReadAll()
	if err != nil {
		return nil, err
	}
	return results[len(results)-1].Rows, nil
}

// queryJSON runs a query whose only column is a JSON object.
func queryJSON[T any](ctx context.Context, c *pgconn.PgConn, sql string) ([]T, error) {
	rows, err := query(ctx, c, sql)
	if err != nil {
		return nil, err
	}
	out := make([]T, len(rows))
	for i, r := range rows {
		if err := json.Unmarshal(r[0], &out[i]); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// selected returns the condition that a table c is one of the source's targets.
func (s *session) selected() string {
	where := `c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.relnamespace IN (
  SELECT oid FROM pg_namespace WHERE nspname <> 'information_schema' AND nspname NOT LIKE 'pg\_%')`
	if slices.Contains(s.dest.Relations, "*") {
		return where
	}
	names := make([]string, len(s.dest.Relations))
	for i, name := range s.dest.Relations {
		names[i] = sqlquote.Literal(name)
	}
	return where + ` AND concat((SELECT nullif(nspname, 'public') || '.' FROM pg_namespace
  WHERE oid = c.relnamespace), c.relname) IN (` + strings.Join(names, ", ") + ")"
}

// find describes the selected tables, and divides them into s.tables and s.unusable.
func (s *session) find(ctx context.Context) error {
	// The layouts are read first, so that a later check detects any change during the other queries.
	layouts, err := s.readLayouts(ctx, s.selected())
	if err != nil {
		return err
	}
	described, err := queryJSON[description](ctx, s.conn,
		describeQuery+s.selected()+" ORDER BY n.nspname, c.relname")
	if err != nil {
		return fmt.Errorf("list the tables: %w", err)
	}
	var unsafe map[uint32]string
	var published map[uint32]publishedTable
	if s.publication == "" {
		unsafe, err = unpublishable(ctx, s.conn, s.selected())
	} else {
		published, err = s.readPublication(ctx)
	}
	if err != nil {
		return err
	}
	var names, omitted []string
	for _, d := range described {
		p, ok := published[d.OID]
		if !ok && s.publication != "" {
			continue
		}
		t := newTable(&d, layouts[d.OID], majorVersion(s.conn))
		t.filter, names = p.Filter, append(names, t.name)
		omitted = append(omitted, s.chooseColumns(t, p)...)
		if t.fault = t.findFault(&d, unsafe[t.oid]); t.fault != nil {
			s.unusable = append(s.unusable, t)
			continue
		}
		if s.tables = append(s.tables, t); d.Children {
			s.logOnce("table %s is replicated without the rows of its inheritance children, which are "+
				"separate tables", t.name)
		}
	}
	return s.checkNames(names, omitted)
}

// checkNames checks that the settings name only tables and columns that were found.
func (s *session) checkNames(tables, omitted []string) error {
	for _, name := range s.dest.Relations {
		switch {
		case name == "*" || slices.Contains(tables, name):
		case s.publication != "":
			return fmt.Errorf("publication %q has no table %q", s.publication, name)
		default:
			return fmt.Errorf("the database has no table %q", name)
		}
	}
	for _, name := range s.omit {
		if !slices.Contains(omitted, name) {
			return fmt.Errorf("the option omit names %q, which is not a column of the source's tables: "+
				"write it as table.column", name)
		}
	}
	return nil
}

func newTable(d *description, l layout, serverVersion int) *table {
	t := &table{
		name: d.Name, sql: sqlquote.Ident(d.Schema) + "." + sqlquote.Ident(d.Name), oid: d.OID,
		partitioned: d.Partitioned, columns: d.Columns, keys: d.Keys, leaves: d.Leaves, layout: l,
	}
	if d.Schema != "public" {
		t.name = d.Schema + "." + t.name
	}
	t.inheritsIdentity = len(t.keys) > 0 && t.keys[0].Primary && t.keys[0].Immediate &&
		(serverVersion < 18 || !slices.ContainsFunc(t.keys[0].Columns, func(name string) bool {
			return t.column(name).generated()
		}))
	return t
}

// findFault returns why a table cannot be replicated, or nil if it can. unsafe is its entry in the
// result of unpublishable.
func (t *table) findFault(d *description, unsafe string) error {
	for _, l := range t.leaves {
		if !l.Logged {
			return fmt.Errorf("%s is an unlogged or foreign table, whose changes the database does not "+
				"send. Run ALTER TABLE %s SET LOGGED, or detach it", l.SQL, l.SQL)
		}
	}
	switch {
	case d.RowSecurity:
		return errors.New("row security hides some of its rows from the source's role. Run ALTER ROLE " +
			"... BYPASSRLS")
	case !d.Readable:
		return errors.New("the source's role may not read it. Run GRANT SELECT ON " + t.sql + " TO ...")
	case unsafe != "" && (len(t.keys) > 0 || t.partitioned):
		return errors.New(unsafe)
	case t.newKey() == nil && (len(t.keys) > 0 || !t.full()):
		// Without any unique index, a table with a full identity uses the key of the network's table.
		return t.keyFault()
	case unsafe != "":
		return errors.New(unsafe)
	}
	return nil
}

// chooseColumns removes the columns that are not replicated, and returns those that the option omit
// names.
func (s *session) chooseColumns(t *table, p publishedTable) (omitted []string) {
	available := map[int]bool{}
	t.columns = slices.DeleteFunc(t.columns, func(c *column) bool {
		if name := t.name + "." + c.Name; slices.Contains(s.omit, name) {
			omitted = append(omitted, name)
			return true
		}
		available[c.Number] = p.Columns == nil || slices.Contains(p.Columns, c.Number)
		return !available[c.Number]
	})
	t.columns = slices.DeleteFunc(t.columns, func(c *column) bool {
		if !c.Varies && !slices.ContainsFunc(c.Inputs, func(n int) bool { return !available[n] }) {
			return false
		}
		s.logOnce("generated column %s of table %s is left out, since it differs between partitions or "+
			"reads a column that is not replicated", c.Name, t.name)
		return true
	})
	return omitted
}

// publishedTable is a table of the user's publication.
type publishedTable struct {
	OID       uint32
	SQL       string
	Partition bool
	Complete  bool   // all kinds of changes are published
	Columns   []int  // numbers of the columns in the column list; nil if there is none
	Filter    string // row filter
}

// readPublication returns the tables of the user's publication by OID. Column lists and row filters
// exist since PostgreSQL 15, which is why they are read through to_jsonb.
func (s *session) readPublication(ctx context.Context) (map[uint32]publishedTable, error) {
	list, err := queryJSON[publishedTable](ctx, s.conn, `SELECT json_build_object('OID', c.oid::int8,
  'SQL', c.oid::regclass::text, 'Partition', c.relispartition, 'Filter', to_jsonb(t)->>'rowfilter',
  'Complete', p.pubinsert AND p.pubupdate AND p.pubdelete AND p.pubtruncate,
  'Columns', regexp_split_to_array(nullif(trim(to_jsonb(r)->>'prattrs', '[]'), ''), '[, ]+')::int[])
FROM pg_publication p JOIN pg_publication_tables t USING (pubname)
  JOIN pg_namespace n ON n.nspname = t.schemaname
  JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = t.tablename
  LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid AND r.prrelid = c.oid
WHERE pubname = `+sqlquote.Literal(s.publication))
	if err != nil {
		return nil, fmt.Errorf("read the publication: %w", err)
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("the database has no publication %q with tables", s.publication)
	}
	out := map[uint32]publishedTable{}
	for _, p := range list {
		switch {
		case p.Partition:
			return nil, fmt.Errorf("publication %q sends the changes of partition %s: run ALTER "+
				"PUBLICATION %s SET (publish_via_partition_root = true)", s.publication, p.SQL,
				sqlquote.Ident(s.publication))
		case !p.Complete:
			return nil, fmt.Errorf("publication %q omits some kinds of changes: run ALTER PUBLICATION %s "+
				"SET (publish = 'insert, update, delete, truncate')", s.publication,
				sqlquote.Ident(s.publication))
		}
		out[p.OID] = p
	}
	return out, nil
}
