package execute_test

import (
	"testing"

	"weir/testnet/abcisim"
)

// withSlowBackfill starts a network in which a view over the table big takes many blocks to fill.
func withSlowBackfill(t *testing.T, version uint32) *abcisim.Script {
	t.Helper()
	x := abcisim.Restarting(t, version, "backfill_rows=10")
	x.SkipChecks = true
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE big (id int PRIMARY KEY);
		INSERT INTO big SELECT generate_series(1, 120)`)
	return x
}

func TestCycleThroughAnOldQueryDoesNotPreventRestart(t *testing.T) {
	const replace = `CREATE OR REPLACE MATERIALIZED VIEW w AS
		WITH unused AS (SELECT * FROM over_v) SELECT id FROM t`
	for version, want := range map[uint32]string{2: "ok", 3: "55000"} {
		x := withSlowBackfill(t, version)
		x.MustExec(`CREATE MATERIALIZED VIEW w AS SELECT id FROM t;
			CREATE VIEW over_w AS SELECT id FROM w;
			CREATE MATERIALIZED VIEW v AS WITH unused AS (SELECT * FROM over_w) SELECT id FROM t;
			CREATE VIEW over_v AS SELECT id FROM v;
			CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id FROM big`)
		x.ExecAndRestart(replace, want)
		x.ExecAndRestart("INSERT INTO t VALUES (1)", "ok")
		for range 15 {
			x.Block(nil)
		}
		x.ExecAndRestart(replace, "ok")
	}
}

// The history stayed in the catalog, and a restarted node disagreed on whether its name was taken.
func TestDroppingAHistoryThatAnOldQueryReadsDoesNotFork(t *testing.T) {
	x := withSlowBackfill(t, 3)
	x.MustExec(`ALTER TABLE t SET (history = true);
		CREATE MATERIALIZED VIEW v AS SELECT id FROM t_history;
		CREATE VIEW over_v AS SELECT id FROM v;
		CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id FROM big`)
	x.ExecAndRestart("ALTER TABLE t SET (history = false)", "55000")
	x.ExecAndRestart("ALTER TABLE t RENAME TO u", "ok")
	x.ExecAndRestart("CREATE TABLE t_history (n int)", "ok")
}
