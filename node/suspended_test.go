package node_test

import (
	"testing"

	"weir/protocol"
)

// Without a backlog, the rows of the view are the only copy of its totals.
func TestOwnerReadsViewWhoseBacklogHasEnded(t *testing.T) {
	address := serveRoles(t, protocol.Newest)
	weir, beta := roleURL("weir", address), roleURL("beta", address)
	runPSQL(t, weir, `CREATE STREAM s (n int) WITH (backlog_retention = 0);
		GRANT SELECT ON s TO PUBLIC; INSERT INTO s VALUES (5); CREATE SCHEMA b AUTHORIZATION beta;`)
	runPSQL(t, beta, `CREATE MATERIALIZED VIEW b.v AS SELECT n, count(*) FROM s GROUP BY n;
		CREATE MATERIALIZED VIEW b.above AS TABLE b.v;`)
	runPSQL(t, weir, "REVOKE SELECT ON s FROM PUBLIC; INSERT INTO s VALUES (5);")
	const on = "SET weir.read_suspended = true; "
	refused := func(url, statements string) {
		t.Helper()
		expectText(t, runProgram(t, "psql", statements, "-X", "-d", url), "is suspended: ")
	}
	refused(beta, on+"TABLE b.v")
	refused(beta, on+"TABLE b.above")
	runPSQL(t, weir, "GRANT SELECT ON s TO beta")
	refused(beta, "TABLE b.v")
	refused(weir, on+"TABLE b.v")
	refused(beta, on+"CREATE TABLE b.saved AS TABLE b.v")
	for _, query := range []string{
		"TABLE b.above", "SELECT * FROM b.v WHERE n = 5", "COPY (TABLE b.v) TO STDOUT (DELIMITER '|')",
	} {
		expectText(t, runProgram(t, "psql", on+query, "-XAt", "-d", beta), "5|1\n", "lacks what it")
	}
}

func TestStalledReplacementIsNotSilent(t *testing.T) {
	weir := roleURL("weir", serveRoles(t, protocol.Newest))
	runPSQL(t, weir, `CREATE TABLE t (n int); INSERT INTO t VALUES (5);
		CREATE MATERIALIZED VIEW v AS SELECT sum(n) AS n FROM t;
		CREATE MATERIALIZED VIEW above AS TABLE v;
		BEGIN;
		CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT 2 * sum(n) AS n FROM t;
		ALTER MATERIALIZED VIEW v SUSPEND;
		COMMIT;`)
	const warning = "SELECT coalesce(warning, 'no warning') FROM weir_views WHERE name = 'v';"
	expectText(t, runPSQL(t, weir, warning), "its new query is suspended")
	expectText(t, runPSQL(t, weir, "ALTER MATERIALIZED VIEW v RESUME;"+warning), "no warning")
}
