package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"
)

// leavesJoin is a FROM item with the relations l that store the rows of a table c: the table
// itself, or its partitions. i is the index that PostgreSQL would use as the replica identity, and
// tree.path changes whenever l is attached again. Unlike pg_partition_tree, it locks no table.
const leavesJoin = `(WITH RECURSIVE tree(oid, path) AS (SELECT c.oid, ''::text UNION ALL
    SELECT h.inhrelid, tree.path || ' ' || h.xmin::text
    FROM tree JOIN pg_inherits h ON h.inhparent = tree.oid WHERE c.relkind = 'p') TABLE tree) tree
  JOIN pg_class l ON l.oid = tree.oid AND l.relkind <> 'p'
  LEFT JOIN pg_index i ON i.indrelid = l.oid
    AND CASE l.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident END`

// inIndexKey is the condition that a column a is in the key of an index i, and not merely included.
const inIndexKey = `a.attnum = ANY ((i.indkey::int2[])[0:i.indnkeyatts - 1])`

// identityFaults lists the tables c that meet a condition and on which PostgreSQL would refuse
// UPDATE and DELETE once they are published. Since PostgreSQL 18 an identity must not include
// generated columns that are not published.
func identityFaults(where string) string {
	return `SELECT * FROM (SELECT c.oid, format('%s.%I', l.relnamespace::regnamespace, l.relname) leaf,
  CASE WHEN current_setting('server_version_num')::int >= 180000 AND EXISTS (
      SELECT FROM pg_attribute a
      WHERE a.attrelid = l.oid AND a.attgenerated <> '' AND NOT a.attisdropped
        AND (l.relreplident = 'f' OR ` + inIndexKey + `)) THEN 'generated'
    WHEN l.relreplident = 'f' THEN NULL
    WHEN l.relreplident = 'n' THEN 'nothing'
    WHEN NOT i.indimmediate THEN 'deferrable'
    WHEN i.indisvalid IS NOT TRUE THEN 'no index' END fault
FROM pg_class c CROSS JOIN LATERAL ` + leavesJoin + `
WHERE c.relkind IN ('r', 'p') AND l.relkind = 'r' AND ` + where + `) f WHERE fault IS NOT NULL`
}

// unpublishable maps the OIDs of the tables of identityFaults to the reason and the remedy.
func unpublishable(ctx context.Context, c *pgconn.PgConn, where string) (map[uint32]string, error) {
	rows, err := query(ctx, c, identityFaults(where)+" ORDER BY leaf DESC")
	if err != nil {
		return nil, fmt.Errorf("read the replica identities: %w", err)
	}
	out := map[uint32]string{}
	for _, r := range rows {
		oid, err := strconv.ParseUint(string(r[0]), 10, 32)
		if err != nil {
			return nil, fmt.Errorf("read the replica identities: %w", err)
		}
		out[uint32(oid)] = "publishing it would make UPDATE and DELETE fail in the database: " +
			describeFault(string(r[1]), string(r[2]))
	}
	return out, nil
}

func describeFault(relation, fault string) string {
	alter := "ALTER TABLE " + relation + " REPLICA IDENTITY "
	switch fault {
	case "generated":
		return "the replica identity of " + relation + " includes a generated column. Give it a " +
			"primary key without one, and run " + alter + "DEFAULT"
	case "nothing":
		return relation + " has REPLICA IDENTITY NOTHING. Run " + alter + "DEFAULT"
	case "deferrable":
		return "the primary key of " + relation + " is deferrable. Run " + alter + "FULL"
	}
	return relation + " has no index as its replica identity. Run " + alter + "FULL"
}

// leaf is a relation that stores rows of a table: the table itself, or one of its partitions.
type leaf struct {
	OID      uint32
	SQL      string   // quoted and qualified name
	Logged   bool     // its changes are in the WAL
	Full     bool     // REPLICA IDENTITY FULL
	Identity []string // columns of any other replica identity
}

// uniqueKey is a unique index whose columns are all NOT NULL.
type uniqueKey struct {
	Columns            []string
	Primary, Immediate bool
}

func subset(part, whole []string) bool {
	return !slices.ContainsFunc(part, func(name string) bool { return !slices.Contains(whole, name) })
}

// full reports whether the database sends the entire previous row with each change.
func (t *table) full() bool {
	return !slices.ContainsFunc(t.leaves, func(l leaf) bool { return !l.Full })
}

// keyProblem returns why the database does not send these columns of a deleted row, or nil if it
// does.
func (t *table) keyProblem(key []string) error {
	for _, name := range key {
		switch c := t.column(name); {
		case c == nil:
			return fmt.Errorf("key column %q is not replicated", name)
		case c.generated():
			return fmt.Errorf("key column %q is generated, and the database does not send it. Create a "+
				"unique index on NOT NULL columns that are not generated, and run ALTER TABLE %s REPLICA "+
				"IDENTITY USING INDEX with it", name, t.sql)
		}
		for _, l := range t.leaves {
			if !l.Full && !slices.Contains(l.Identity, name) {
				return fmt.Errorf("key column %q is not in the replica identity of %s. Make the keys the "+
					"same, or run ALTER TABLE %s REPLICA IDENTITY FULL", name, l.SQL, l.SQL)
			}
		}
	}
	return nil
}

// newKey returns the primary key for a new table in the network: the table's own, or else a unique
// index that its replica identity includes. It returns nil if there is none.
func (t *table) newKey() []string {
	for _, k := range t.keys {
		if t.keyProblem(k.Columns) == nil && (k.Immediate || t.full()) {
			return k.Columns
		}
	}
	return nil
}

// keyFault explains why newKey returns nil.
func (t *table) keyFault() error {
	if len(t.keys) == 0 {
		return errors.New("it has no primary key. Run ALTER TABLE " + t.sql + " ADD PRIMARY KEY (...)")
	}
	return cmp.Or(t.keyProblem(t.keys[0].Columns), errors.New("its key is deferrable. "+t.useFull()))
}

// useFull returns the advice to give the table a full replica identity.
func (t *table) useFull() string {
	if t.partitioned {
		return "Run ALTER TABLE ... REPLICA IDENTITY FULL on each partition of " + t.sql
	}
	return "Run ALTER TABLE " + t.sql + " REPLICA IDENTITY FULL"
}

// checkKey checks that the key of the network's table identifies the rows of the database, and sets
// t.unique.
func (t *table) checkKey() error {
	var key []string
	for _, k := range t.schema.Relation.Key {
		key = append(key, t.schema.Relation.Columns[k].Name)
	}
	if err := t.keyProblem(key); err != nil {
		return fmt.Errorf("the network's table %s has the primary key (%s), but %w", t.name,
			identList(key), err)
	}
	// An index that is neither the primary key nor the identity can be dropped and recreated
	// unnoticed.
	t.unique = slices.ContainsFunc(t.keys, func(k uniqueKey) bool {
		return k.Immediate && subset(k.Columns, key) && (k.Primary || !t.full())
	})
	if !t.unique && !t.full() {
		return fmt.Errorf("the network's table %s has the primary key (%s), which is deferrable or not "+
			"unique in the database. %s, or make the keys the same", t.name, identList(key), t.useFull())
	}
	return nil
}

// needsOldValue reports whether a column must be part of the replica identity.
func (t *table) needsOldValue(c *column) bool { return c.inKey || !t.unique }
