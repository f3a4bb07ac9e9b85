package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/nodetest"
)

func TestSessionsFireStatementTriggersOnce(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE TABLE t (n int, v text)", "CREATE TABLE log (id serial, n bigint)",
		"CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS "+
			"'BEGIN INSERT INTO log (n) SELECT count(*) FROM added; RETURN NULL; END'",
		"CREATE TRIGGER f AFTER INSERT ON t REFERENCING NEW TABLE AS added EXECUTE FUNCTION f()")
	wide := strings.Repeat("x", 10_000)
	for _, rows := range []int{0, 30, 300} {
		data := strings.NewReader(strings.Repeat("1\t"+wide+"\n", rows))
		_, err := c.CopyFrom(t.Context(), data, "COPY t FROM STDIN")
		if strings.Contains(fmt.Sprint(err), "fixed limit of 1920 KiB") != (rows == 300) {
			t.Errorf("COPY of %d rows: %v", rows, err)
		}
	}
	runEach(t, c, "INSERT INTO t VALUES (0, '')"+strings.Repeat(", (2, '"+wide+"')", 39),
		"BEGIN", "INSERT INTO t VALUES (3)", "INSERT INTO t VALUES (4)", "COMMIT",
		"INSERT INTO t VALUES (5); INSERT INTO t VALUES (6), (7)")
	nodetest.ExpectAll(t, c, "SELECT string_agg(n::text, ',' ORDER BY id) FROM log", "0,30,40,1,1,1,2")
}

func TestRoutinesNotifyAtCommit(t *testing.T) {
	config, err := pgconn.ParseConfig(newNetwork(t).url())
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	config.OnNotification = func(_ *pgconn.PgConn, n *pgconn.Notification) {
		got = append(got, n.Payload)
	}
	c, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	runEach(t, c, "LISTEN c",
		"CREATE FUNCTION f(p text) RETURNS void LANGUAGE sql AS $$ SELECT pg_notify('c', p) $$",
		"BEGIN", "SELECT f('rolled back')", "ROLLBACK",
		"BEGIN", "SELECT f('a')", "SELECT f('a')", "COMMIT",
		"DO $$ BEGIN BEGIN PERFORM f('undone'); RAISE 'x'; EXCEPTION WHEN OTHERS THEN NOTIFY c, 'b'; "+
			"END; END $$", "SELECT f('c')", "SELECT 1")
	if text := strings.Join(got, " "); text != "a b c" {
		t.Errorf("got notifications %q", text)
	}
}

func TestLocksOfRoutinesLastUntilCommit(t *testing.T) {
	url := newNetwork(t).url()
	a, b := nodetest.Connect(t, url), nodetest.Connect(t, url)
	runEach(t, a, "CREATE TABLE t (n int)", "INSERT INTO t VALUES (0)",
		"CREATE PROCEDURE take() LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); END'",
		"CREATE FUNCTION try() RETURNS bool LANGUAGE sql AS 'SELECT pg_try_advisory_xact_lock(1)'",
		"CREATE PROCEDURE lock_t() LANGUAGE plpgsql AS 'BEGIN LOCK TABLE t; END'",
		"BEGIN", "CALL take()")
	nodetest.ExpectAll(t, b, "SELECT try()", "f", "BEGIN", "", "SELECT try()", "f", "COMMIT", "",
		"SET lock_timeout = 50", "", "CALL take()", "55P03", "RESET lock_timeout", "")
	waiting := b.Exec(t.Context(), "CALL take()")
	runEach(t, a, "COMMIT")
	if err := waiting.Close(); err != nil {
		t.Error(err)
	}
	runEach(t, a, "BEGIN", "CALL lock_t()", "SELECT n FROM t")
	runEach(t, b, "UPDATE t SET n = n + 1")
	runEach(t, a, "INSERT INTO t VALUES (1)")
	nodetest.ExpectAll(t, a, "COMMIT", "40001")
}

func TestDefinersUseSequencesThatTheirCallerCannotLease(t *testing.T) {
	n := newAdministered(t)
	runEach(t, nodetest.Connect(t, n.url()), "CREATE TABLE t (id serial PRIMARY KEY, n int)",
		"CREATE TABLE log (id serial PRIMARY KEY, n int)", "CREATE SEQUENCE tickets",
		"CREATE FUNCTION f() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS "+
			"'BEGIN INSERT INTO log (n) VALUES (new.n); RETURN NULL; END'",
		"CREATE TRIGGER f AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f()",
		"CREATE FUNCTION ticket() RETURNS bigint SECURITY DEFINER LANGUAGE plpgsql AS "+
			"$$ BEGIN RETURN nextval('tickets'); END $$",
		"GRANT SELECT, INSERT ON t TO alice, bob", "GRANT EXECUTE ON FUNCTION ticket TO alice, bob")
	a, b := nodetest.Connect(t, roleDSN("alice", n.pg)), nodetest.Connect(t, roleDSN("bob", n.pg))
	runEach(t, a, "BEGIN", "INSERT INTO t (n) VALUES (1)", "INSERT INTO t (n) VALUES (2)", "COMMIT",
		"INSERT INTO t (n) VALUES (3)")
	nodetest.ExpectAll(t, nodetest.Connect(t, n.url()),
		"SELECT string_agg(id || ':' || n, ',' ORDER BY id) FROM log",
		"1:1,2:2,3:3")
	nodetest.ExpectAll(t, a, "SELECT ticket()", "1", "BEGIN", "", "SELECT ticket()", "2", "COMMIT", "",
		"BEGIN", "", "SELECT ticket()", "3")
	nodetest.ExpectAll(t, b, "SELECT ticket()", "3")
	nodetest.ExpectAll(t, a, "COMMIT", "40001", "SELECT ticket()", "4")
}
