package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/nodetest"
)

func TestAdvisoryLockIsReleasedByRollbackToAndByAnError(t *testing.T) {
	n := newNetwork(t)
	a, b := nodetest.Connect(t, n.url()), nodetest.Connect(t, n.url()+"?lock_timeout=2min")
	runEach(t, a, "BEGIN", "SELECT pg_advisory_xact_lock(1)", "SAVEPOINT s",
		"SELECT pg_advisory_xact_lock(1), pg_advisory_xact_lock(2)", "ROLLBACK TO s", "RELEASE s")
	nodetest.ExpectAll(t, b, "SELECT pg_advisory_lock(2)", "", "SELECT pg_try_advisory_lock(1)", "f")
	nodetest.ExpectAll(t, a, "SELECT 1 / 0", "22012")
	nodetest.ExpectAll(t, b, "SELECT pg_advisory_lock(1)", "")
}

func TestLockTimeoutCancelsOnlyWaits(t *testing.T) {
	n := newNetwork(t)
	a, b := nodetest.Connect(t, n.url()), nodetest.Connect(t, n.url()+"?lock_timeout=1ms")
	runEach(t, a, "CREATE TABLE t (k int PRIMARY KEY, v text)", "INSERT INTO t VALUES (0, '')")
	runEach(t, b, "BEGIN",
		"INSERT INTO t SELECT i, md5(i::text) FROM generate_series(1, 20000) i", "ROLLBACK")
	runEach(t, a, "BEGIN", "UPDATE t SET v = 'a'")
	for _, waits := range []string{"UPDATE t SET v = 'b'", "SELECT * FROM t FOR UPDATE"} {
		runEach(t, b, "BEGIN")
		nodetest.ExpectAll(t, b, waits, "55P03")
		runEach(t, b, "ROLLBACK")
	}
	nodetest.ExpectAll(t, b, "DELETE FROM t", "55P03")
}

func TestSerializableValidatesReadsThatOnlyTheSessionExecutes(t *testing.T) {
	n := newNetwork(t)
	a, b := nodetest.Connect(t, n.url()), nodetest.Connect(t, n.url())
	runEach(t, a, "CREATE TABLE read (n int)", "CREATE TABLE written (n int)", "SET app.n = 1",
		"CREATE STREAM copied (n int)")
	for _, query := range []string{
		"SELECT * FROM read WHERE n = current_setting('app.n')::int", "COPY read TO STDOUT",
		"SELECT pg_sleep(0), count(*) FROM read", "DECLARE c CURSOR FOR SELECT n, version() FROM read",
		"SELECT n AS current_balance FROM read", "SELECT n FROM read FOR UPDATE",
		"INSERT INTO copied SELECT n FROM read",
	} {
		for _, want := range []string{"", "40001"} {
			runEach(t, a, "BEGIN ISOLATION LEVEL SERIALIZABLE", query, "INSERT INTO written VALUES (1)")
			if want != "" {
				runEach(t, b, "INSERT INTO read VALUES (1)")
			}
			nodetest.ExpectAll(t, a, "COMMIT", want)
		}
	}
}

func TestLockingClauseWithoutRowLocksLosesNoUpdate(t *testing.T) {
	n := newNetwork(t)
	a, b := nodetest.Connect(t, n.url()), nodetest.Connect(t, n.url())
	runEach(t, a, "CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 0)",
		"CREATE VIEW v AS TABLE t")
	for _, query := range []string{
		"SELECT n FROM t ORDER BY random() LIMIT 1 FOR UPDATE", "SELECT n FROM v FOR UPDATE",
		"WITH q AS (SELECT n FROM t FOR UPDATE) TABLE q", "SELECT n, pg_sleep(0) FROM t FOR UPDATE",
	} {
		runEach(t, a, "BEGIN", query, "UPDATE t SET n = 1", "COMMIT", "BEGIN", query)
		runEach(t, b, "UPDATE t SET n = 2")
		nodetest.ExpectAll(t, a, "UPDATE t SET n = 3; COMMIT", "40001", "ROLLBACK", "")
	}
}

func TestQueryThatResemblesOneOfTheCatalogSeesItsMessage(t *testing.T) {
	nodetest.ExpectAll(t, nodetest.Connect(t, newNetwork(t).url()), "CREATE STREAM s (n int)", "",
		"INSERT INTO s VALUES (1); SELECT count(*) AS has_rows FROM s", "1")
}

func TestNoModeOfExecutionIgnoresAsOf(t *testing.T) {
	c := newNetwork(t).connect(t)
	execAll(t, c, "CREATE SEQUENCE q", "CREATE STREAM s (n int)", "INSERT INTO s VALUES (1)",
		"INSERT INTO s VALUES (2)")
	asOf := fmt.Sprint(" AS OF HEIGHT ", queryInt(t, c, "SELECT min(weir_height) FROM s"))
	wantState(t, c, "0A000", "SELECT setval('q', count(*)) FROM s"+asOf)
	for _, before := range []string{
		"SELECT 1", "BEGIN", "BEGIN ISOLATION LEVEL SERIALIZABLE", "CREATE TEMP TABLE t (n int)",
	} {
		execAll(t, c, "ROLLBACK", before)
		for _, condition := range []string{"true", "random() < 2", "pg_sleep(0) IS NOT NULL"} {
			wantInt(t, c, 1, "SELECT count(*) FROM s WHERE "+condition+asOf)
		}
	}
}

func TestStartupSettingsAreNotIgnored(t *testing.T) {
	n := newNetwork(t)
	nodetest.ExpectAll(t, nodetest.Connect(t, n.url()+"?app.tenant=7"),
		"RESET ALL", "", "SHOW app.tenant", "7")
	for _, setting := range []string{
		"role=other", "weir.linearizable=yse", "default_transaction_isolation=serialisable",
	} {
		if c, err := pgconn.Connect(t.Context(), n.url()+"?"+setting); err == nil {
			_ = c.Close(t.Context())
			t.Errorf("%s is accepted", setting)
		}
	}
}

func TestRollbackKeepsSetval(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE SEQUENCE q", "BEGIN", "SELECT setval('q', 5)", "SAVEPOINT s",
		"ROLLBACK TO s", "SELECT setval('q', 6)", "ROLLBACK TO s", "ROLLBACK")
	expectOutcome(t, c, "SELECT nextval('q')", "SELECT 1 [[7]]")
}

func TestCommitStoresTheValuesThatTheTransactionSaw(t *testing.T) {
	_, c := startNewest(t)
	execAll(t, c, "CREATE TABLE t (n bigint)", "CREATE SEQUENCE q", "CREATE TEMP TABLE u (n bigint)")
	for value, unsent := range map[string]string{
		"random() * 1e15": "INSERT INTO u VALUES (random())",
		"lastval()":       "INSERT INTO u VALUES (nextval('q'))",
		"currval('q')":    "SAVEPOINT s; SELECT nextval('q'); ROLLBACK TO s",
	} {
		execAll(t, c, "BEGIN", "DELETE FROM t", "SELECT nextval('q')", unsent,
			"INSERT INTO t VALUES ("+value+")")
		seen := queryInt(t, c, "TABLE t")
		execAll(t, c, "COMMIT")
		wantInt(t, c, seen, "TABLE t")
	}
}

func TestCurrvalIsNotStaleAfterALargeCopy(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE TABLE t (id serial, s text)", "INSERT INTO t DEFAULT VALUES")
	rows := strings.NewReader(strings.Repeat(strings.Repeat("x", 999)+"\n", 300))
	if _, err := c.CopyFrom(t.Context(), rows, "COPY t (s) FROM STDIN"); err != nil {
		t.Fatal(err)
	}
	nodetest.ExpectAll(t, c, "SELECT currval('t_id_seq')", "301")
}
