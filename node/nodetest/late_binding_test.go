package nodetest_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/protocol"
)

func TestStandardBodyDoesNotChangeItsMeaningSilently(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE SCHEMA other; CREATE TABLE t (x int); CREATE TABLE unused (x int)",
		"CREATE FUNCTION counted() RETURNS bigint RETURN (SELECT count(*) FROM t)",
		"CREATE PROCEDURE doubled() BEGIN ATOMIC INSERT INTO t SELECT * FROM t; END",
		"CREATE PROCEDURE emptied() LANGUAGE sql AS 'DELETE FROM t'")
	for _, c := range [][2]string{
		{"ALTER TABLE unused RENAME TO spare", ""},
		{"ALTER TABLE t ALTER x SET DEFAULT 1", ""},
		{"ALTER TABLE t ADD y int", "doubled()"},
		{"ALTER TABLE t RENAME TO former", "counted() doubled()"},
		{"ALTER TABLE spare RENAME TO t", ""},
		{"ALTER TABLE t SET SCHEMA other", "counted() doubled()"},
		{"CREATE STREAM t (x int)", ""},
		{"ALTER STREAM t ADD y int", "doubled()"},
		{"DROP STREAM t", "counted() doubled()"},
	} {
		n.run(c[0])
		var named []string
		for _, w := range n.warnings {
			named = append(named, strings.Fields(w)[0])
		}
		if strings.Join(named, " ") != c[1] {
			t.Errorf("%s: warnings %q, want them for %q", c[0], n.warnings, c[1])
		}
	}
}

func TestViewWithRowTypeIsNamedWhenItMissesAColumn(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (x int)",
		`CREATE VIEW v AS SELECT json_populate_record(NULL::t, '{"x": 1, "y": 2}')::text AS n`)
	config, err := pgconn.ParseConfig(n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	notice := ""
	config.OnNotice = func(_ *pgconn.PgConn, got *pgconn.Notice) { notice = got.Message }
	if n.conn, err = pgconn.ConnectConfig(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	if n.run("ALTER TABLE t ADD y int"); !strings.Contains(notice, "former columns in: view") {
		t.Errorf("notice %q", notice)
	}
}
