package nodetest

import (
	"errors"
	"strconv"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
)

// repeater runs one query repeatedly in three ways: with a literal, as a named prepared statement,
// and as an unnamed one with a parameter.
type repeater struct {
	*testing.T
	conn *pgx.Conn
}

// gets checks the value of the row with the given id, or the error. The second round hits the plan
// cache that the first has filled.
func (r repeater) gets(id int, want string) {
	r.Helper()
	const text = "SELECT v FROM t WHERE id = $1"
	for range 2 {
		for _, mode := range []pgx.QueryExecMode{
			pgx.QueryExecModeCacheStatement, pgx.QueryExecModeDescribeExec, pgx.QueryExecModeSimpleProtocol,
		} {
			var got string
			if mode == pgx.QueryExecModeSimpleProtocol { // pgx would quote the number
				err := r.conn.QueryRow(r.Context(), text[:len(text)-2]+strconv.Itoa(id), mode).Scan(&got)
				r.check(mode, got, err, want)
				continue
			}
			err := r.conn.QueryRow(r.Context(), text, mode, id).Scan(&got)
			r.check(mode, got, err, want)
		}
	}
}

func (r repeater) check(mode pgx.QueryExecMode, got string, err error, want string) {
	r.Helper()
	if errors.Is(err, pgx.ErrNoRows) {
		got = "none"
	} else if err != nil {
		got = stateOf(err)
	}
	if got != want {
		r.Fatalf("%v: %s, want %s", mode, got, want)
	}
}

// A query in the plan cache sees every change of rows, privileges, definitions and names.
func TestRepeatedQueriesAreNeverStale(t *testing.T) {
	n := Start(t, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{
			Name: "ann", Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
		})
	})
	open := func(role string) *pgx.Conn {
		c, err := pgx.Connect(t.Context(), n.DSN(role))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close(t.Context()) })
		return c
	}
	owner := open("weir")
	ann := repeater{t, open("ann")}
	const columns = " (id int PRIMARY KEY, v text)"
	for _, step := range []struct {
		by         *pgx.Conn
		text, want string
	}{
		{owner, "CREATE TABLE t" + columns + "; INSERT INTO t VALUES (1, 'one'), (2, 'two')", "42501"},
		{owner, "GRANT SELECT ON t TO PUBLIC", "one"},
		{owner, "REVOKE SELECT ON t FROM PUBLIC", "42501"},
		{owner, "GRANT SELECT, INSERT, UPDATE, DELETE ON t TO ann", "one"},
		{owner, "UPDATE t SET v = 'new' WHERE id = 1", "new"},
		{ann.conn, "BEGIN; UPDATE t SET v = 'mine' WHERE id = 1", "mine"},
		{ann.conn, "SAVEPOINT s; DELETE FROM t WHERE id = 1", "none"},
		{ann.conn, "ROLLBACK TO s", "mine"},
		{ann.conn, "ROLLBACK", "new"},
		{ann.conn, "BEGIN ISOLATION LEVEL REPEATABLE READ", "new"},
		{owner, "UPDATE t SET v = 'newer' WHERE id = 1", "new"},
		{ann.conn, "COMMIT", "newer"},
		{owner, "ALTER TABLE t ADD COLUMN w text DEFAULT 'added'", "newer"},
		{owner, "ALTER TABLE t DROP COLUMN v", "42703"},
		{owner, "ALTER TABLE t RENAME w TO v", "added"},
		{owner, "REVOKE SELECT ON t FROM ann", "42501"},
		{owner, "ALTER TABLE t RENAME TO below", "42P01"},
		{owner, "CREATE VIEW t AS SELECT * FROM below; GRANT SELECT ON t TO ann", "added"},
		{owner, "CREATE OR REPLACE VIEW t AS SELECT * FROM below WHERE id > 1", "none"},
		{owner, "DROP VIEW t; CREATE TABLE t" + columns + "; INSERT INTO t VALUES (1, 'again')", "42501"},
		{owner, "GRANT SELECT ON t TO PUBLIC", "again"},
		{owner, "CREATE SCHEMA s; CREATE TABLE s.t" + columns, "again"},
		{owner, "GRANT USAGE ON SCHEMA s TO ann; GRANT SELECT ON s.t TO PUBLIC", "again"},
		{owner, "INSERT INTO s.t VALUES (1, 's')", "again"},
		{ann.conn, "SET search_path = s, public", "s"},
		{ann.conn, "RESET search_path", "again"},
		{ann.conn, "SET search_path = s", "s"},
		{ann.conn, "CREATE TEMP TABLE t" + columns + "; INSERT INTO t VALUES (1, 'temp')", "temp"},
		{ann.conn, "DROP TABLE t", "s"},
		{owner, "DROP TABLE s.t; CREATE STREAM s.t (id int, v text)", "42501"},
		{owner, "GRANT SELECT ON s.t TO PUBLIC", "none"},
		{owner, "INSERT INTO s.t VALUES (3, 'third')", "none"},
		{owner, "INSERT INTO s.t VALUES (1, 'event')", "event"},
		{owner, "INSERT INTO s.t VALUES (1, 'earlier')", "earlier"},
		{owner, "ERASE FROM s.t WHERE weir_offset BETWEEN 2 AND 2", "event"},
		{owner, "REVOKE SELECT ON s.t FROM PUBLIC", "42501"},
	} {
		t.Log(step.text)
		do(t, step.by, step.text)
		ann.gets(1, step.want)
	}
}
