package node_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestAdvisoryLockIsReleasedByRollbackToAndByAnError(t *testing.T) {
	n := newNetwork(t)
	a, b := connectTo(t, n.url()), connectTo(t, n.url()+"?lock_timeout=2min")
	runEach(t, a, "BEGIN", "SELECT pg_advisory_xact_lock(1)", "SAVEPOINT s",
		"SELECT pg_advisory_xact_lock(1), pg_advisory_xact_lock(2)", "ROLLBACK TO s", "RELEASE s")
	expectAll(t, b, "SELECT pg_advisory_lock(2)", "", "SELECT pg_try_advisory_lock(1)", "f")
	expectAll(t, a, "SELECT 1 / 0", "22012")
	expectAll(t, b, "SELECT pg_advisory_lock(1)", "")
}

func TestSerializableValidatesReadsThatOnlyTheSessionExecutes(t *testing.T) {
	n := newNetwork(t)
	a, b := connectTo(t, n.url()), connectTo(t, n.url())
	runEach(t, a, "CREATE TABLE read (n int)", "CREATE TABLE written (n int)", "SET app.n = 1")
	for _, query := range []string{
		"SELECT * FROM read WHERE n = current_setting('app.n')::int", "COPY read TO STDOUT",
		"SELECT pg_sleep(0), count(*) FROM read", "DECLARE c CURSOR FOR SELECT n, version() FROM read",
	} {
		for _, want := range []string{"", "40001"} {
			runEach(t, a, "BEGIN ISOLATION LEVEL SERIALIZABLE", query, "INSERT INTO written VALUES (1)")
			if want != "" {
				runEach(t, b, "INSERT INTO read VALUES (1)")
			}
			expectAll(t, a, "COMMIT", want)
		}
	}
}

func TestSessionFunctionDoesNotIgnoreAsOf(t *testing.T) {
	n := newNetwork(t)
	c := n.connect(t)
	execAll(t, c, "CREATE STREAM s (n int)", "INSERT INTO s VALUES (1)", "INSERT INTO s VALUES (2)")
	wantInt(t, c, 1, fmt.Sprint("SELECT count(*) FROM s WHERE pg_sleep(0) IS NOT NULL AS OF HEIGHT ",
		queryInt(t, c, "SELECT min(weir_height) FROM s")))
}

func TestStartupSettingsAreNotIgnored(t *testing.T) {
	n := newNetwork(t)
	expectAll(t, connectTo(t, n.url()+"?app.tenant=7"), "RESET ALL", "", "SHOW app.tenant", "7")
	for _, setting := range []string{
		"role=other", "weir.linearizable=yse", "default_transaction_isolation=serialisable",
	} {
		if c, err := pgconn.Connect(t.Context(), n.url()+"?"+setting); err == nil {
			_ = c.Close(t.Context())
			t.Errorf("%s is accepted", setting)
		}
	}
}

func TestRollbackOfSetvalWarns(t *testing.T) {
	config, err := pgconn.ParseConfig(newNetwork(t).url())
	if err != nil {
		t.Fatal(err)
	}
	warnings := 0
	config.OnNotice = func(*pgconn.PgConn, *pgconn.Notice) { warnings++ }
	c, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	runEach(t, c, "CREATE SEQUENCE q", "BEGIN", "SELECT setval('q', 5)", "SAVEPOINT s",
		"ROLLBACK TO s", "SELECT setval('q', 6)", "ROLLBACK TO s", "ROLLBACK")
	if warnings != 2 {
		t.Errorf("%d warnings, want 2", warnings)
	}
}
