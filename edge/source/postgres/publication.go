package postgres

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// identityCheckInterval is how often a running source checks the replica identities of its
// published tables.
const identityCheckInterval = 2 * time.Second

// ownPublication returns the name of the publication that the source manages, unless the user
// supplies one.
func (f *replicator) ownPublication() string { return "weir_" + slotSafe(f.name) }

// members returns the tables of the source's own publication by OID, nil if it does not exist.
func (f *replicator) members(ctx context.Context, conn *pgconn.PgConn) (map[uint32]string, error) {
	rows, err := query(ctx, conn, `SELECT c.oid,
  quote_ident(n.nspname) || '.' || quote_ident(c.relname)
FROM pg_publication p LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid
  LEFT JOIN pg_class c ON c.oid = r.prrelid LEFT JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE p.pubname = `+literal(f.ownPublication()))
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

// publish makes the publication contain exactly the replicated tables, without their inheritance
// children, and returns its name.
func (s *session) publish(ctx context.Context, conn *pgconn.PgConn) (string, error) {
	if s.replicator.publication != "" {
		return s.replicator.publication, nil
	}
	name := s.ownPublication()
	members, err := s.members(ctx, conn)
	if err != nil {
		return "", err
	}
	same, list := len(members) == len(s.tables), make([]string, len(s.tables))
	for i, t := range s.tables {
		list[i] = "ONLY " + t.sql
		if members[t.oid] == "" {
			same = false
			if err := s.forgetCopy(ctx, conn, t); err != nil {
				return "", err
			}
		}
	}
	switch {
	case same:
		return name, nil
	case members == nil:
		return name, asOwner(ctx, conn, "CREATE PUBLICATION "+ident(name)+" FOR TABLE "+
			strings.Join(list, ", ")+" WITH (publish_via_partition_root = true)")
	}
	return name, asOwner(ctx, conn,
		"ALTER PUBLICATION "+ident(name)+" SET TABLE "+strings.Join(list, ", "))
}

// forgetCopy records that a table that returns to the publication must be compared again, because
// the slot lacks its changes from the meantime. If there is no slot, openSlot handles the table.
func (s *session) forgetCopy(ctx context.Context, conn *pgconn.PgConn, t *table) error {
	if !t.copied() {
		return nil
	}
	slots, err := query(ctx, conn, "SELECT 1 FROM pg_replication_slots WHERE slot_name = "+
		literal(s.slot))
	if err != nil || len(slots) == 0 {
		return err
	}
	t.position.Next, t.position.Rows = 0, 0
	if err := t.w.WritePosition(t.position); err != nil {
		return err
	}
	return t.w.Flush()
}

// withdraw drops the tables that are unpublishable from the source's own publication, so that the
// application can change them again. It reports whether there were any.
func (f *replicator) withdraw(ctx context.Context, conn *pgconn.PgConn) (bool, error) {
	if f.publication != "" {
		return false, nil
	}
	unsafe, err := unpublishable(ctx, conn, "c.oid IN (SELECT prrelid FROM pg_publication_rel r "+
		"JOIN pg_publication p ON p.oid = r.prpubid WHERE pubname = "+literal(f.ownPublication())+")")
	if err != nil || len(unsafe) == 0 {
		return false, err
	}
	members, err := f.members(ctx, conn)
	if err != nil {
		return false, err
	}
	for _, oid := range slices.Sorted(maps.Keys(unsafe)) {
		if members[oid] == "" { // dropped meanwhile
			continue
		}
		err := asOwner(ctx, conn,
			"ALTER PUBLICATION "+ident(f.ownPublication())+" DROP TABLE ONLY "+members[oid])
		if err != nil {
			return false, fmt.Errorf("table %s must leave the publication, since %s: %w", members[oid],
				unsafe[oid], err)
		}
		f.log("table %s is no longer published, since %s", members[oid], unsafe[oid])
	}
	return true, nil
}

// watch withdraws tables that lose their replica identity while the source runs, through ALTER
// TABLE or a new partition. It returns when the source must restart.
func (f *replicator) watch(ctx context.Context, conn *pgconn.PgConn) error {
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(identityCheckInterval):
		}
		if changed, err := f.withdraw(ctx, conn); err != nil {
			return err
		} else if changed {
			return errors.New("a table has lost its replica identity, and has left the publication")
		}
	}
}

// asOwner runs a statement that only the owner of the tables may run.
func asOwner(ctx context.Context, conn *pgconn.PgConn, sql string) error {
	if _, err := query(ctx, conn, sql); err != nil {
		return fmt.Errorf("%w. The owner of the tables has to run: %s", err, sql)
	}
	return nil
}
