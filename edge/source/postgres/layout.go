package postgres

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"weir/internal/sqlquote"
)

// layout is the part of the catalog whose changes can alter a table's rows without sending them. It
// consists of OIDs and of the IDs of the transactions that wrote catalog rows, so a change that is
// undone still leaves another layout.
type layout struct {
	OID uint32
	// Shape covers the name, the columns and their enum and composite types, the primary key, and the
	// membership of the publication.
	Shape string
	// Leaves covers the attachment and the file of each partition. The file of a table that the
	// publication names is omitted, so that TRUNCATE and VACUUM FULL need no comparison: such a table
	// cannot become unlogged, and any other rewrite changes a column.
	Leaves map[uint32]string
	// Rules covers what decides whether and how the table is replicated. It does not affect the rows.
	Rules string
}

// layoutQuery returns the layouts of tables c for a publication p. Its argument describes the
// schemas that p publishes. OIDs from 16384 on belong to user-defined objects.
const layoutQuery = `SELECT json_build_object('OID', c.oid::int8,
  'Shape', concat_ws('|', c.relnamespace::regnamespace, c.relname, c.relispartition,
    p.oid, p.xmin, %s,
    (SELECT oid FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = c.oid),
    (SELECT oid FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p'),
    (SELECT string_agg(concat(a.attnum, ':', a.xmin, ':', d.oid), ' ' ORDER BY a.attnum)
      FROM pg_attribute a
        LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum AND a.attgenerated <> ''
      WHERE a.attrelid = c.oid AND a.attnum > 0),
    (WITH RECURSIVE used(oid) AS (
        SELECT atttypid FROM pg_attribute WHERE attrelid = c.oid AND atttypid >= 16384 UNION
        SELECT part.oid FROM used JOIN pg_type t USING (oid), LATERAL (
          SELECT t.typbasetype UNION ALL SELECT t.typelem UNION ALL
          SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid UNION ALL
          SELECT rngsubtype FROM pg_range WHERE rngtypid = t.oid) part(oid) WHERE part.oid >= 16384)
      SELECT string_agg(item, ' ' ORDER BY item) FROM used JOIN pg_type t USING (oid), LATERAL (
        SELECT concat(e.oid, ':', e.xmin) FROM pg_enum e WHERE e.enumtypid = t.oid UNION ALL
        SELECT concat(a.attnum, ':', a.xmin) FROM pg_attribute a WHERE a.attrelid = t.typrelid
      ) items(item))),
  'Leaves', (SELECT json_object_agg(l.oid, concat_ws('|', tree.path, r.oid,
      CASE WHEN r.oid IS NULL OR l.oid <> c.oid THEN l.relfilenode END))
    FROM ` + leavesJoin + `
      LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid AND r.prrelid = l.oid),
  'Rules', concat_ws('|', row_security_active(c.oid), has_any_column_privilege(c.oid, 'SELECT'),
    (SELECT string_agg(indkey::text, ',' ORDER BY indkey::text) FROM pg_index
      WHERE indrelid = c.oid AND indisunique AND indisvalid),
    (SELECT string_agg(DISTINCT concat(l.relkind, l.relpersistence, l.relreplident, i.indisvalid,
      ARRAY(SELECT a.attname FROM pg_attribute a WHERE a.attrelid = l.oid AND ` + inIndexKey + `
        ORDER BY 1)), ' ') FROM ` + leavesJoin + `)))
FROM pg_class c LEFT JOIN pg_publication p ON p.pubname = %s WHERE %s`

// readLayouts returns the layouts of the tables c that meet a condition, by OID.
func (s *session) readLayouts(ctx context.Context, where string) (map[uint32]layout, error) {
	schemas := "NULL"
	if majorVersion(s.conn) >= 15 {
		schemas = "(SELECT oid FROM pg_publication_namespace " +
			"WHERE pnpubid = p.oid AND pnnspid = c.relnamespace)"
	}
	list, err := queryJSON[layout](ctx, s.conn,
		fmt.Sprintf(layoutQuery, schemas, sqlquote.Literal(s.publicationName()), where))
	if err != nil {
		return nil, fmt.Errorf("read the definitions of the tables: %w", err)
	}
	out := make(map[uint32]layout, len(list))
	for _, l := range list {
		out[l.OID] = l
	}
	return out, nil
}

// mark returns the fingerprint that is stored in the table's position. A copy is valid only for the
// layout, the columns and the definition in the network with which it was made.
func (t *table) mark() []byte {
	h := sha256.New()
	fmt.Fprintf(h, "%d %q %v %d", t.oid, t.layout.Shape, t.layout.Leaves, t.schema.Relation.Version)
	for _, c := range t.columns {
		fmt.Fprintf(h, " %q", c.Name)
	}
	return h.Sum(nil)[:16]
}

// visibleQuery tells whether a 32-bit transaction ID is visible. It takes the epoch from the
// snapshot.
const visibleQuery = `SELECT txid_visible_in_snapshot(x + (%d - x)::bit(32)::int, s)
FROM txid_current_snapshot() s, txid_snapshot_xmax(s) x`

// visibilityTimeout ends the wait for a commit that may itself be waiting for this source, as its
// synchronous standby. The periodic check of the layouts then finds its effects.
const visibilityTimeout = 2 * time.Second

// awaitVisible waits until queries see the last decoded transaction. The server sends it once its
// commit record is flushed, which is earlier, so the catalog could still lack its changes.
func (s *session) awaitVisible(ctx context.Context) error {
	for end := time.Now().Add(visibilityTimeout); s.decodedXID != 0; time.Sleep(time.Millisecond) {
		rows, err := query(ctx, s.conn, fmt.Sprintf(visibleQuery, s.decodedXID))
		if err != nil {
			return fmt.Errorf("check whether transaction %d is visible: %w", s.decodedXID, err)
		}
		if string(rows[0][0]) == "t" || time.Now().After(end) {
			s.decodedXID = 0
			break
		}
	}
	return nil
}

// checkLayouts returns errRestart if one of the tables has changed since the session began.
func (s *session) checkLayouts(ctx context.Context, tables []*table) error {
	oids := make([]string, len(tables))
	for i, t := range tables {
		oids[i] = strconv.FormatUint(uint64(t.oid), 10)
	}
	layouts, err := s.readLayouts(ctx, "c.oid = ANY ('{"+strings.Join(oids, ",")+"}'::oid[])")
	if err != nil {
		return err
	}
	for _, t := range tables {
		switch now := layouts[t.oid]; {
		case now.Shape != t.layout.Shape || now.Rules != t.layout.Rules:
			return errRestart
		case t.fault != nil || maps.Equal(now.Leaves, t.layout.Leaves):
		case !s.addEmptyPartitions(ctx, t, now):
			return errRestart
		}
	}
	return nil
}

// replicasPerCheck is the number of the network's tables that each periodic check looks at.
const replicasPerCheck = 10

// checkReplicas returns errRestart if a table was altered, truncated or dropped in the network, as
// the source's messages advise. Successive calls take the tables in turn.
func (s *session) checkReplicas(ctx context.Context) error {
	for range min(replicasPerCheck, len(s.tables)) {
		s.lastChecked = (s.lastChecked + 1) % len(s.tables)
		if err := s.checkReplica(ctx, s.tables[s.lastChecked]); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) checkReplica(ctx context.Context, t *table) error {
	old := t.schema.Relation
	now, err := s.dest.Client.Relation(ctx, t.name)
	if notFound(err) ||
		err == nil && (now.ID != old.ID || now.Version != old.Version || now.Storage != old.Storage) {
		return errRestart
	}
	return nil // an unreachable network matters only once there is something to write
}

// addEmptyPartitions accepts a layout that differs only by new partitions without rows, and reports
// whether it did. That spares a large table a comparison whenever a partition is created in
// advance. Any rows that such a partition had when it was attached have been deleted by published
// changes.
func (s *session) addEmptyPartitions(ctx context.Context, t *table, now layout) bool {
	if !t.inheritsIdentity || !t.copied() || s.relations == nil || s.cachesMembership() {
		return false
	}
	for oid, old := range t.layout.Leaves {
		if now.Leaves[oid] != old {
			return false
		}
	}
	for oid := range now.Leaves {
		if _, known := t.layout.Leaves[oid]; known {
			continue
		}
		name, err := query(ctx, s.conn, fmt.Sprintf("SELECT %d::oid::regclass", oid))
		if err != nil {
			return false
		}
		rows, err := query(ctx, s.conn, "SELECT 1 FROM "+string(name[0][0])+" LIMIT 1")
		if err != nil || len(rows) > 0 {
			return false
		}
		s.relations[oid] = &relation{t: t}
	}
	t.layout = now
	t.position.Mark = t.mark() // stored with the table's next change
	return true
}
