package postgres

import (
	"context"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"
)

// identityQuery describes the replica identity of each relation that stores rows of a table c: the
// table itself, or its partitions. The index is the one that PostgreSQL would use as the identity.
// Since PostgreSQL 18 an identity must not include generated columns that are not published.
const identityQuery = `SELECT c.oid, format('%I.%I', n.nspname, l.relname), l.relreplident,
  i.indisvalid, i.indimmediate,
  current_setting('server_version_num')::int >= 180000 AND EXISTS (
    SELECT FROM pg_attribute a
    WHERE a.attrelid = l.oid AND a.attgenerated <> '' AND NOT a.attisdropped
      AND (l.relreplident = 'f' OR a.attnum = ANY ((i.indkey::int2[])[0:i.indnkeyatts - 1])))
FROM pg_class c
  CROSS JOIN LATERAL (SELECT c.oid UNION SELECT relid::oid FROM pg_partition_tree(
    CASE c.relkind WHEN 'p' THEN c.oid END)) tree
  JOIN pg_class l ON l.oid = tree.oid AND l.relkind = 'r'
  JOIN pg_namespace n ON n.oid = l.relnamespace
  LEFT JOIN pg_index i ON i.indrelid = l.oid
    AND CASE l.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident END
WHERE c.relkind IN ('r', 'p') AND `

// unpublishable finds the tables c that meet a condition and on which PostgreSQL would refuse
// UPDATE and DELETE once they are published. It maps their OIDs to the reason and the remedy.
func unpublishable(ctx context.Context, c *pgconn.PgConn, where string) (map[uint32]string, error) {
	rows, err := query(ctx, c, identityQuery+where+" ORDER BY 2")
	if err != nil {
		return nil, fmt.Errorf("read the replica identities: %w", err)
	}
	out := map[uint32]string{}
	for _, r := range rows {
		oid, err := strconv.ParseUint(string(r[0]), 10, 32)
		if err != nil {
			return nil, fmt.Errorf("read the replica identities: %w", err)
		}
		id := identity{
			relation: string(r[1]), kind: string(r[2]), indexed: string(r[3]) == "t",
			deferrable: string(r[4]) == "f", generated: string(r[5]) == "t",
		}
		if fault := id.fault(); fault != "" && out[uint32(oid)] == "" {
			out[uint32(oid)] = "publishing it would make UPDATE and DELETE fail in the database: " + fault
		}
	}
	return out, nil
}

// identity is the replica identity of a table or partition.
type identity struct {
	relation   string
	kind       string // pg_class.relreplident
	indexed    bool   // the identity has a valid index
	deferrable bool
	generated  bool // includes a generated column that would have to be published
}

// fault returns the reason why PostgreSQL cannot publish changes with this identity, or "" if it
// can.
func (id identity) fault() string {
	alter := "ALTER TABLE " + id.relation + " REPLICA IDENTITY "
	switch {
	case id.generated:
		return "the replica identity of " + id.relation + " includes a generated column. Give it a " +
			"primary key without one, and run " + alter + "DEFAULT"
	case id.kind == "f":
		return ""
	case id.kind == "n":
		return id.relation + " has REPLICA IDENTITY NOTHING. Run " + alter + "DEFAULT"
	case id.deferrable:
		return "the primary key of " + id.relation + " is deferrable. Run " + alter + "FULL"
	case !id.indexed:
		return id.relation + " has no index as its replica identity. Run " + alter + "FULL"
	}
	return ""
}
