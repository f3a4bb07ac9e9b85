package abcisim

import (
	"testing"

	"github.com/cockroachdb/datadriven"
)

// slowScript returns a network in which backfills read one row a block, and a node restarts from
// the last block.
func slowScript(t *testing.T) *Script {
	return newScript(t, &datadriven.TestData{
		Cmd: "network", CmdArgs: arguments("checkpoint_blocks=1", "backfill_rows=1"),
	})
}

// A node that has restarted checks the state of all views, and the others only that of the views
// which have changed. A view that waits for its turn to catch up has not.
func TestOnlyRestartedNodeSuspendsResumedView(t *testing.T) {
	x := slowScript(t)
	x.MustExec("CREATE STREAM s (k int)")
	x.MustExec("CREATE MATERIALIZED VIEW first AS SELECT count(*) FROM s")
	x.MustExec("CREATE MATERIALIZED VIEW small WITH (state_entries = 2) AS " +
		"SELECT k, count(*) FROM s GROUP BY k")
	x.MustExec("ALTER MATERIALIZED VIEW first SUSPEND")
	x.MustExec("INSERT INTO s SELECT generate_series(1, 20)")
	x.MustExec("ALTER MATERIALIZED VIEW first RESUME")
	x.Restart()
	x.MustExec("ALTER MATERIALIZED VIEW small RESUME")
	if st, _ := x.Snapshot().Status(x.RelationID("small")); st.Reason != "STATE" {
		t.Error(x.status())
	}
}

// A view that continued its backfill beside its successor would have the status of a retired one.
func TestOnlyRestartedNodeRetiresResumedView(t *testing.T) {
	x := slowScript(t)
	x.MustExec("CREATE STREAM s (k int) WITH (retention = '1 day'); CREATE TABLE t (k int)")
	x.MustExec("CREATE MATERIALIZED VIEW below AS SELECT k FROM t")
	x.MustExec("INSERT INTO s SELECT generate_series(1, 12)")
	x.MustExec("CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM " +
		"(SELECT 1 FROM s UNION ALL SELECT 1 FROM below_errors) u")
	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW below AS SELECT k FROM t WHERE k > 0")
	x.MustExec("ALTER MATERIALIZED VIEW v RESUME")
	x.Restart()
	for range 12 {
		x.Block(nil)
	}
	x.MustExec("INSERT INTO s VALUES (13)")
	for range 20 {
		x.Block(nil)
	}
	x.expectRows("SELECT n FROM v", "13")
}
