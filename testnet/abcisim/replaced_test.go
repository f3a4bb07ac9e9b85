package abcisim

import (
	"strings"
	"testing"
)

// TestAlteringAViewThatIsReplaced: the view got the plan of its successor beside its own rows and
// states, and a node that restarted ran another query than the others.
func TestAlteringAViewThatIsReplaced(t *testing.T) {
	for _, text := range []string{
		"ALTER MATERIALIZED VIEW w OWNER TO fleet",
		"ALTER MATERIALIZED VIEW w RENAME TO z",
		"COMMENT ON MATERIALIZED VIEW w IS 'counts'",
		"COMMENT ON INDEX i IS 'by count'",
		"ALTER INDEX i RENAME TO j",
	} {
		t.Run(text, func(t *testing.T) {
			x := withViews(t, "backfill_rows=1")
			x.stores("CREATE INDEX i ON w (c)", "ok")
			x.stores("CREATE OR REPLACE MATERIALIZED VIEW w AS SELECT n, sum(id) AS c FROM t GROUP BY n",
				"old query")
			x.stores(text, `55000: materialized view "w" is being replaced`)
			x.staysLive()
			x.stores(text, "ok")
		})
	}
}

// TestTruncateUnderAnOldQuery: a view whose next query reads another table kept the rows.
func TestTruncateUnderAnOldQuery(t *testing.T) {
	x := withViews(t, "backfill_rows=1")
	x.stores("CREATE TABLE k (id int PRIMARY KEY, n int); INSERT INTO k SELECT * FROM t", "ok")
	x.stores("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, n FROM k", "old query")
	x.stores("TRUNCATE t", "ok")
	x.staysLive()
}

// TestInputOfAnOldQueryIsReplaced: a view that still answered by its old query kept rows that its
// input had lost.
func TestInputOfAnOldQueryIsReplaced(t *testing.T) {
	x := withViews(t, "backfill_rows=1")
	x.stores("CREATE TABLE k (id int PRIMARY KEY, n int); INSERT INTO t VALUES (4, 4), (5, 5)", "ok")
	x.stores("CREATE OR REPLACE MATERIALIZED VIEW w AS SELECT n, count(*) AS c FROM t GROUP BY n",
		"old query")
	x.stores("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, n FROM k", "old query")
	x.staysLive()
}

// TestColumnThatOnlyTheOldQueryReads: it could be dropped or get another type while the view still
// ran that query.
func TestColumnThatOnlyTheOldQueryReads(t *testing.T) {
	for _, text := range []string{
		"ALTER TABLE t ALTER n TYPE text",
		"ALTER TABLE t ALTER n TYPE int USING n + 1",
		"ALTER TABLE t DROP COLUMN n",
	} {
		t.Run(text, func(t *testing.T) {
			x := withViews(t, "backfill_rows=1")
			x.stores("INSERT INTO t SELECT i, i FROM generate_series(4, 7) i", "ok")
			x.exec("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT id, id AS n FROM t", false)
			if got := x.exec(text, false); !strings.Contains(got, `55000: materialized view "v" is being`) {
				t.Error(got)
			}
			x.stores("ALTER TABLE t ADD COLUMN m serial; DELETE FROM t WHERE id = 1", "ok 1")
			for range 20 {
				x.block(nil)
			}
			x.staysLive()
			x.stores(text, "ok")
		})
	}
}

// TestNewKeysUnderAViewThatIsFilled: the view read on behind a key of the old kind, and got some
// rows twice and others never.
func TestNewKeysUnderAViewThatIsFilled(t *testing.T) {
	x := withViews(t, "backfill_rows=1")
	x.stores("DROP MATERIALIZED VIEW v CASCADE; INSERT INTO t VALUES (4, 4), (5, 5), (6, 6)", "ok")
	x.exec("CREATE MATERIALIZED VIEW y AS SELECT n FROM t", false)
	x.stores("ALTER TABLE t ALTER id TYPE bigint", "55000")
	x.stores("ALTER TABLE t DROP COLUMN id", "55000")
	x.staysLive()
	x.stores("ALTER TABLE t DROP COLUMN id", "ok")
}
