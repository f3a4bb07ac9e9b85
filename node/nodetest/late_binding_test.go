package nodetest_test

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/protocol"
)

// expectStates runs statements, each of which is paired with its SQLSTATE or "".
func (n *viewNet) expectStates(t *testing.T, cases [][2]string) {
	t.Helper()
	for _, c := range cases {
		_, err := n.conn.Exec(t.Context(), c[0]).ReadAll()
		state := ""
		if e, ok := errors.AsType[*pgconn.PgError](err); ok {
			state = e.Code
		}
		if state != c[1] || state == "" && err != nil {
			t.Errorf("%s: %v, want SQLSTATE %q", c[0], err, c[1])
		}
	}
}

func TestSessionKeepsMeaningOfDefinitionsOnVersion4(t *testing.T) {
	n := startViewNet(t, 4)
	n.run("CREATE SCHEMA other; CREATE TABLE t (x int); CREATE TABLE whole (x int)",
		"CREATE PROCEDURE doubled() BEGIN ATOMIC INSERT INTO t SELECT * FROM t; END",
		`CREATE VIEW v AS SELECT json_populate_record(NULL::whole, '{"y": 2}')::text AS n`)
	n.expectStates(t, [][2]string{
		{"ALTER TABLE t ALTER x SET DEFAULT 1", ""},
		{"ALTER TABLE t ADD y int", "2BP01"},
		{"ALTER TABLE t RENAME TO former", "2BP01"},
		{"ALTER TABLE t SET SCHEMA other", "2BP01"},
		{"DROP TABLE t", "2BP01"},
		{"ALTER TABLE whole ADD y int", "2BP01"},
	})
}

func TestSessionRefusesStaleFunctionBodies(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	const all = "FUNCTION everything() RETURNS SETOF t LANGUAGE sql AS 'SELECT * FROM t'"
	n.run("CREATE TABLE t (x int)", "CREATE "+all, "CREATE FUNCTION one() RETURNS int RETURN 1",
		"CREATE TEMP VIEW v AS SELECT one()")
	n.expectStates(t, [][2]string{
		{"CREATE OR REPLACE FUNCTION one() RETURNS int RETURN 2", "2BP01"},
		{"DROP FUNCTION one", "2BP01"},
		{"ALTER TABLE t ADD y int", ""},
		{"SELECT * FROM everything()", "0A000"},
		{"DROP FUNCTION everything; CREATE " + all, ""},
		{"SELECT y FROM everything()", ""},
	})
}

func TestPreparedParameterHasItsDomain(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE DOMAIN price AS numeric(6,2) CHECK (VALUE > 0); CREATE DOMAIN code AS varchar(2)",
		"PREPARE p(price, price[]) AS SELECT 1 / ($1 = 1.24 AND $2[1] = 1.24)::int")
	n.expectStates(t, [][2]string{
		{"EXECUTE p(1.239, '{1.239}')", ""},
		{"EXECUTE p(-1, '{1}')", "23514"},
		{"EXECUTE p(1.24, '{-1}')", "23514"},
		{"PREPARE q(code) AS SELECT $1", "0A000"},
	})
}

func TestClientMinMessagesSuppressesNotices(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	config, err := pgconn.ParseConfig(n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	got := ""
	config.OnNotice = func(_ *pgconn.PgConn, notice *pgconn.Notice) { got += notice.Message }
	if n.conn, err = pgconn.ConnectConfig(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{{"notice", "inw"}, {"WARNING", "iw"}, {"error", "i"}} {
		got = ""
		n.run("SET client_min_messages = "+c[0],
			"DO $$ BEGIN RAISE INFO 'i'; RAISE NOTICE 'n'; RAISE WARNING 'w'; END $$")
		if got != c[1] {
			t.Errorf("%s: notices %q, want %q", c[0], got, c[1])
		}
	}
}
