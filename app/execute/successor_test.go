package execute_test

import (
	"strings"
	"testing"

	"weir/testnet/abcisim"
)

// TestAlteringAViewThatIsReplaced is a regression test: the view got its successor's plan but kept
// its own rows and state, so a restarted node ran a different query from the others.
func TestAlteringAViewThatIsReplaced(t *testing.T) {
	for _, text := range []string{
		"ALTER MATERIALIZED VIEW w OWNER TO fleet",
		"ALTER MATERIALIZED VIEW w RENAME TO z",
		"COMMENT ON MATERIALIZED VIEW w IS 'counts'",
		"COMMENT ON INDEX i IS 'by count'",
		"ALTER INDEX i RENAME TO j",
	} {
		t.Run(text, func(t *testing.T) {
			x := abcisim.WithViews(t, "backfill_rows=1")
			x.ExecAndRestart("CREATE INDEX i ON w (c)", "ok")
			x.ExecAndRestart(
				"CREATE OR REPLACE MATERIALIZED VIEW w AS SELECT n, sum(id) AS c FROM t GROUP BY n",
				"old query")
			x.ExecAndRestart(text, `55000: materialized view "w" is being replaced`)
			x.RequireViewsLive()
			x.ExecAndRestart(text, "ok")
		})
	}
}

// TestTruncateUnderAnOldQuery is a regression test: a view whose next query reads a different table
// kept the truncated rows.
func TestTruncateUnderAnOldQuery(t *testing.T) {
	x := abcisim.WithViews(t, "backfill_rows=1")
	x.ExecAndRestart("CREATE TABLE k (id int PRIMARY KEY, n int); INSERT INTO k SELECT * FROM t", "ok")
	x.ExecAndRestart("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, n FROM k", "old query")
	x.ExecAndRestart("TRUNCATE t", "ok")
	x.RequireViewsLive()
}

// TestInputOfAnOldQueryIsReplaced is a regression test: a view still running its old query kept
// rows that its input had lost.
func TestInputOfAnOldQueryIsReplaced(t *testing.T) {
	x := abcisim.WithViews(t, "backfill_rows=1")
	x.ExecAndRestart("CREATE TABLE k (id int PRIMARY KEY, n int); INSERT INTO t VALUES (4, 4), (5, 5)",
		"ok")
	x.ExecAndRestart(
		"CREATE OR REPLACE MATERIALIZED VIEW w AS SELECT n, count(*) AS c FROM t GROUP BY n",
		"old query")
	x.ExecAndRestart("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, n FROM k", "old query")
	x.RequireViewsLive()
}

// TestColumnThatOnlyTheOldQueryReads is a regression test: such a column could be dropped or
// retyped while the view still ran that query.
func TestColumnThatOnlyTheOldQueryReads(t *testing.T) {
	for _, text := range []string{
		"ALTER TABLE t ALTER n TYPE text",
		"ALTER TABLE t ALTER n TYPE int USING n + 1",
		"ALTER TABLE t DROP COLUMN n",
	} {
		t.Run(text, func(t *testing.T) {
			x := abcisim.WithViews(t, "backfill_rows=1")
			x.ExecAndRestart("INSERT INTO t SELECT i, i FROM generate_series(4, 7) i", "ok")
			x.Exec("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, id AS n FROM t", false)
			if got := x.Exec(text, false); !strings.Contains(got, `55000: materialized view "v" is being`) {
				t.Error(got)
			}
			x.ExecAndRestart("ALTER TABLE t ADD COLUMN m serial; DELETE FROM t WHERE id = 1", "ok 1")
			for range 20 {
				x.Block(nil)
			}
			x.RequireViewsLive()
			x.ExecAndRestart(text, "ok")
		})
	}
}

// TestNewKeysUnderAViewThatIsFilled is a regression test: the backfill resumed from a key in the
// old format, so it read some rows twice and missed others.
func TestNewKeysUnderAViewThatIsFilled(t *testing.T) {
	x := abcisim.WithViews(t, "backfill_rows=1")
	x.ExecAndRestart("DROP MATERIALIZED VIEW v CASCADE; INSERT INTO t VALUES (4, 4), (5, 5), (6, 6)",
		"ok")
	x.Exec("CREATE MATERIALIZED VIEW y AS SELECT n FROM t", false)
	x.ExecAndRestart("ALTER TABLE t ALTER id TYPE bigint", "55000")
	x.ExecAndRestart("ALTER TABLE t DROP COLUMN id", "55000")
	x.RequireViewsLive()
	x.ExecAndRestart("ALTER TABLE t DROP COLUMN id", "ok")
}
