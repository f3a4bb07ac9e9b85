package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/sqlquote"
)

// checkInterval is how often a running source checks the replica identities and the layouts of its
// tables.
const checkInterval = 2 * time.Second

// ownName returns the name of the publication, schema and event trigger that the source creates,
// which is also the prefix of its slot. Slot names are limited to lower-case letters, digits and
// underscores.
func (f *replicator) ownName() string {
	return "weir_" + strings.ReplaceAll(strings.ToLower(f.name), "-", "_")
}

// publicationName returns the name of the user's publication, or else that of the source's own.
func (f *replicator) publicationName() string { return cmp.Or(f.publication, f.ownName()) }

// members returns the tables of the source's own publication by OID, nil if it does not exist.
func (f *replicator) members(ctx context.Context, conn *pgconn.PgConn) (map[uint32]string, error) {
	rows, err := query(ctx, conn, `SELECT c.oid,
  quote_ident(n.nspname) || '.' || quote_ident(c.relname)
FROM pg_publication p LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid
  LEFT JOIN pg_class c ON c.oid = r.prrelid LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE p.pubname = `+sqlquote.Literal(f.ownName()))
	if err != nil {
		return nil, fmt.Errorf("read the publication: %w", err)
	}
	if len(rows) == 0 {
		return nil, nil
	}
	out := map[uint32]string{}
	for _, r := range rows {
		if oid, err := strconv.ParseUint(string(r[0]), 10, 32); err == nil {
			// the OID is NULL if the publication is empty
			out[uint32(oid)] = string(r[1])
		}
	}
	return out, nil
}

// publish makes the source's own publication contain exactly the replicated tables, without their
// inheritance children. If that changes it, the layouts change too, and the session restarts.
func (s *session) publish(ctx context.Context) error {
	if s.publication != "" {
		return nil
	}
	members, err := s.members(ctx, s.conn)
	if err != nil {
		return err
	}
	var list []string
	same := true
	for _, t := range s.tables {
		for _, m := range t.members() {
			list, same = append(list, "ONLY "+m.SQL), same && members[m.OID] != ""
		}
	}
	if err := s.installGuard(ctx); err != nil {
		return err
	}
	name, tables := sqlquote.Ident(s.ownName()), strings.Join(list, ", ")
	var sql string
	switch {
	case members == nil && list == nil:
		sql = "CREATE PUBLICATION " + name + " WITH (publish_via_partition_root = true)"
	case members == nil:
		sql = "CREATE PUBLICATION " + name + " FOR TABLE " + tables +
			" WITH (publish_via_partition_root = true)"
	case same && len(list) == len(members):
		return nil
	case list == nil:
		sql = "ALTER PUBLICATION " + name + " DROP TABLE ONLY " +
			strings.Join(slices.Sorted(maps.Values(members)), ", ONLY ")
	default:
		sql = "ALTER PUBLICATION " + name + " SET TABLE " + tables
	}
	if _, err := query(ctx, s.conn, "BEGIN"); err != nil {
		return err
	}
	if err := asOwner(ctx, s.conn, sql); err != nil {
		return err
	}
	// The tables are locked now, but may have changed since they were checked.
	unsafe, err := unpublishable(ctx, s.conn, s.isMember())
	if err == nil && len(unsafe) == 0 {
		_, err = query(ctx, s.conn, "COMMIT")
	}
	return cmp.Or(err, errRestart)
}

// members returns the relations through which a table is published. A new partition of a published
// table is published at once, and inherits no replica identity other than a primary key. A
// partitioned table without a suitable one is therefore published partition by partition.
func (t *table) members() []leaf {
	if t.partitioned && !t.inheritsIdentity {
		return t.leaves
	}
	return []leaf{{OID: t.oid, SQL: t.sql}}
}

// isMember returns the condition that a table c is in the source's own publication.
func (f *replicator) isMember() string {
	return "c.oid IN (SELECT prrelid FROM pg_publication_rel r JOIN pg_publication p " +
		"ON p.oid = r.prpubid WHERE pubname = " + sqlquote.Literal(f.ownName()) + ")"
}

// withdraw drops the tables that are unpublishable from the source's own publication, so that the
// application can change them again.
func (f *replicator) withdraw(ctx context.Context, conn *pgconn.PgConn) error {
	if f.publication != "" {
		return nil
	}
	unsafe, err := unpublishable(ctx, conn, f.isMember())
	if err != nil || len(unsafe) == 0 {
		return err
	}
	members, err := f.members(ctx, conn)
	if err != nil {
		return err
	}
	for _, oid := range slices.Sorted(maps.Keys(unsafe)) {
		if members[oid] == "" { // dropped meanwhile
			continue
		}
		err := asOwner(ctx, conn,
			"ALTER PUBLICATION "+sqlquote.Ident(f.ownName())+" DROP TABLE ONLY "+members[oid])
		if err != nil {
			return fmt.Errorf("table %s must leave the publication, since %s: %w", members[oid],
				unsafe[oid], err)
		}
		f.log("table %s is no longer published, since %s", members[oid], unsafe[oid])
	}
	return nil
}

// watch withdraws tables that lose their replica identity, until an error occurs. It runs beside
// the session, which may be waiting for the network.
func (f *replicator) watch(ctx context.Context, conn *pgconn.PgConn) error {
	for {
		if err := sleep(ctx, checkInterval); err != nil {
			return err
		}
		if err := f.withdraw(ctx, conn); err != nil {
			return err
		}
	}
}

// asOwner runs a statement that only the owner of the tables may run.
func asOwner(ctx context.Context, conn *pgconn.PgConn, sql string) error {
	_, err := query(ctx, conn, sql)
	if e := (*pgconn.PgError)(nil); errors.As(err, &e) && e.Code == "42501" {
		return fmt.Errorf("%w. The owner of the tables has to run: %s", err, sql)
	}
	return err
}
