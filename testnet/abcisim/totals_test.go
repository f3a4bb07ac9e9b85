package abcisim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
	"weir/protocol"
	"weir/protocol/legacy"
)

// expiringRows returns a network in which each batch of a stream can expire by itself.
func expiringRows(t *testing.T, parameters string) *Script {
	x := Restarting(t, protocol.Newest, "segment_leaves=1 checkpoint_blocks=3 "+parameters)
	x.SkipChecks = true
	return x
}

// keptRows returns the stored rows of a view, which weir.read_suspended shows.
func (x *Script) keptRows(view string) string {
	x.t.Helper()
	rows, err := contents(x.Snapshot(), x.Snapshot().Catalog.ByID(x.RelationID(view)))
	if err != nil {
		x.t.Fatal(err)
	}
	return fmt.Sprint(rows)
}

// outlastBacklogs restarts the nodes once all backlogs have ended, and the rows have expired.
func (x *Script) outlastBacklogs() {
	x.Advance(8 * oneDay)
	x.ExecAndRestart("", "")
	x.Block(nil)
}

// The view is suspended when it has read a part of the table, and rows of the stream that are due
// to expire. Some of its rows and failed rows are out of date when it starts over.
func TestInterruptedBackfillStartsOver(t *testing.T) {
	for _, options := range []string{"", ", corrections = true"} {
		for _, ends := range []bool{false, true} {
			x := expiringRows(t, "orgs=(alpha, beta) backfill_rows=16")
			x.SignAs("alpha")
			x.MustExec(`CREATE TABLE t (k int PRIMARY KEY, price int);
				INSERT INTO t SELECT i, i / 2 FROM generate_series(1, 60) i;
				CREATE STREAM s (k int) WITH (retention = '1 hour'` + options + `);
				INSERT INTO s VALUES (1), (2), (3); INSERT INTO s SELECT generate_series(1, 60);
				GRANT SELECT ON s, t TO beta`)
			x.SignAs("beta")
			x.MustExec(`CREATE MATERIALIZED VIEW v AS
				  SELECT k, sum(6 / price) AS n FROM alpha.s JOIN alpha.t USING (k) GROUP BY k;
				CREATE MATERIALIZED VIEW w AS SELECT sum(n) FROM v`)
			x.Advance(2 * time.Hour)
			x.Block(nil)
			x.SignAs("alpha")
			x.MustExec("REVOKE SELECT ON t FROM beta; UPDATE t SET price = 3; DELETE FROM t WHERE k = 2")
			x.Advance(oneDay)
			want := "  122\n"
			if x.ExecAndRestart("", ""); ends {
				x.outlastBacklogs()
				x.expect(x.Query("SELECT count(*) FROM s"), "  0")
				want = "  2\n"
			}
			x.MustExec("GRANT SELECT ON t TO beta")
			if x.SignAs("beta"); ends {
				x.expect(x.Query("TABLE v"), "RESUME WITH GAP keeps")
				x.MustExec("ALTER MATERIALIZED VIEW v RESUME WITH GAP")
				x.MustExec("ALTER MATERIALIZED VIEW w RESUME")
				x.SignAs("alpha")
				x.MustExec("INSERT INTO s VALUES (1)")
				x.SignAs("beta")
			}
			x.settleViews()
			x.expect(x.Query("TABLE w"), want)
			if got := strings.Contains(x.status(), "v live  complete from"); got != ends {
				t.Errorf("the backlog has ended: %v\n%s", ends, x.status())
			}
		}
	}
}

func TestBackfillKeepsItsTotalsWhenItsBacklogEnds(t *testing.T) {
	x := expiringRows(t, "backfill_rows=8")
	x.MustExec("CREATE STREAM s (n int) WITH (retention = '1 day')")
	x.MustExec("INSERT INTO s SELECT 1 FROM generate_series(1, 40)")
	x.MustExec("CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM s")
	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
	x.outlastBacklogs()
	x.expect(x.Query("SELECT count(*) FROM s"), "  0")
	x.MustExec("INSERT INTO s VALUES (100); ALTER MATERIALIZED VIEW v RESUME WITH GAP")
	x.settleViews()
	x.expect(x.Query("TABLE v"), "  108\n")
}

// The late row arrives while b keeps its window open, which the view must still know afterwards.
func TestViewWithSeveralWatermarksKeepsItsTotals(t *testing.T) {
	x := expiringRows(t, "")
	const query = ` AS SELECT window_end, sum(n) AS n FROM TUMBLE(
		(SELECT n, at FROM a UNION ALL SELECT n, at FROM b), at, INTERVAL '1 hour')
		GROUP BY 1 EMIT ON WINDOW CLOSE;`
	x.MustExec(`CREATE STREAM a (n int, at timestamp, WATERMARK FOR at AS at) WITH (retention = '3 d');
		CREATE STREAM b (n int, at timestamp, WATERMARK FOR at AS at) WITH (retention = '3 d');
		CREATE MATERIALIZED VIEW v` + query + "CREATE MATERIALIZED VIEW twin" + query + `
		INSERT INTO a VALUES (1, '2025-01-01 00:10'), (0, '2025-01-01 09:00');
		INSERT INTO b VALUES (0, '2025-01-01 00:10');
		ALTER MATERIALIZED VIEW v SUSPEND`)
	x.outlastBacklogs()
	x.MustExec(`INSERT INTO a VALUES (10, '2025-01-01 00:20');
		INSERT INTO b VALUES (0, '2025-01-01 01:10');
		INSERT INTO a VALUES (100, '2025-01-01 00:30');
		INSERT INTO b VALUES (0, '2025-01-01 01:20');
		INSERT INTO a VALUES (1000, '2025-01-01 00:40')`)
	x.ExecAndRestart("ALTER MATERIALIZED VIEW v RESUME WITH GAP", "ok")
	x.settleViews()
	x.expect(x.Query("SELECT v.n, twin.n FROM v, twin"), "  11 | 11\n")
}

// Neither view below reads rows that expire, and total could not follow a rebuild of either.
func TestViewsBelowTotalsKeepTheirState(t *testing.T) {
	x := expiringRows(t, "")
	x.MustExec(`CREATE STREAM kept (k int); CREATE STREAM s (k int) WITH (retention = '1 day');
		CREATE MATERIALIZED VIEW lowest AS SELECT k FROM kept WHERE k > 0;
		CREATE MATERIALIZED VIEW below AS SELECT k FROM lowest WHERE k < 9;
		CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM s JOIN below USING (k);
		INSERT INTO s VALUES (1), (2), (2); INSERT INTO kept VALUES (1);
		ALTER MATERIALIZED VIEW lowest SUSPEND; INSERT INTO kept VALUES (2)`)
	x.outlastBacklogs()
	x.expect(x.Query("SELECT count(*) FROM s"), "  0")
	x.MustExec("ALTER MATERIALIZED VIEW lowest RESUME")
	x.settleViews()
	x.expectRows("TABLE total", "3")
}

// Each view may record view_entries entries, two of which are its cursor and its marks. Beyond the
// limit on size or work, it keeps only its rows.
func TestLimitsOnTheChangesOfAViewWithTotals(t *testing.T) {
	for _, c := range []struct {
		parameters string
		limit      int
	}{{"view_entries=100", 98}, {"view_work=8400 step_rows=8192 backfill_rows=200", 2100}} {
		for _, rows := range []int{c.limit, c.limit + 1} {
			x := expiringRows(t, c.parameters)
			x.MustExec(`CREATE TABLE t (n int); CREATE STREAM s (n int) WITH (retention = '1 day')`)
			for name, filter := range []string{"t.n = 0", "t.n = 0", "t.n > 0"} {
				x.MustExec(fmt.Sprintf(`CREATE MATERIALIZED VIEW v%d AS SELECT sum(n)
					FROM (SELECT n FROM s UNION ALL SELECT n FROM t WHERE %s) u`, name, filter))
			}
			x.MustExec(`CREATE MATERIALIZED VIEW other AS SELECT sum(n) FROM s;
				INSERT INTO s VALUES (7); ALTER MATERIALIZED VIEW other SUSPEND;
				ALTER MATERIALIZED VIEW v2 SUSPEND`)
			before := x.keptRows("v2")
			x.MustExec(fmt.Sprintf("INSERT INTO t SELECT generate_series(1, %d)", rows))
			if x.outlastBacklogs(); x.keptRows("v2") != before {
				t.Errorf("%s: the rows were %s, and are %s", c.parameters, before, x.keptRows("v2"))
			}
			out := x.Exec("ALTER MATERIALIZED VIEW v2 RESUME WITH GAP", false)
			if x.settleViews(); rows > c.limit {
				x.expect(out, "can no longer catch up")
			} else {
				x.expectRows("TABLE v2", fmt.Sprint(7+rows*(rows+1)/2))
			}
		}
	}
}

// The backlog has more corrections than the budget of a block can search.
func TestErasureKeepsTheTotalsOfASuspendedView(t *testing.T) {
	x := expiringRows(t, "view_work=8400 step_rows=8192 backfill_rows=200")
	x.MustExec(`CREATE STREAM s (n int) WITH (retention = '30 days', corrections = true);
		CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM s;
		INSERT INTO s VALUES (7); ALTER MATERIALIZED VIEW v SUSPEND`)
	for range 2 {
		x.MustExec("INSERT INTO s SELECT 1 FROM generate_series(1, 1500)")
		x.MustExec("DELETE FROM s WHERE n = 1")
	}
	x.MustExec("INSERT INTO s VALUES (30)")
	x.ExecAndRestart("ERASE FROM s WHERE weir_offset BETWEEN 1 AND 3000; "+
		"ALTER MATERIALIZED VIEW v RESUME", "ok")
	x.settleViews()
	x.expect(x.Query("TABLE v"), "  37\n")
}

func TestTruncateKeepsTheRowsOfSuspendedViews(t *testing.T) {
	longtest.Require(t, "writes 100,000 rows twice")
	for _, version := range []uint32{4, protocol.Newest} {
		x := NewScript(t, fmt.Sprint("version=", version), "backfill_rows=800000")
		x.SkipChecks = true
		x.MustExec(`CREATE TABLE t (n int); CREATE STREAM s (n int) WITH (retention = '1 day');
			CREATE MATERIALIZED VIEW below AS SELECT n FROM t WHERE n = 1;
			CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM s JOIN below USING (n);
			INSERT INTO s VALUES (1)`)
		for range 2 {
			x.MustExec("INSERT INTO t SELECT generate_series(1, 50001)")
		}
		x.MustExec("ALTER MATERIALIZED VIEW total SUSPEND")
		before := x.keptRows("total")
		x.outlastBacklogs()
		x.ExecAndRestart("TRUNCATE t", "ok")
		lost := x.keptRows("total") != before
		if lost != protocol.For(version).Has(legacy.RebuildEmptiesSuspendedViews) {
			t.Errorf("version %d: the rows were %s, and are %s", version, before, x.keptRows("total"))
		}
		x.MustExec(`ALTER MATERIALIZED VIEW total RESUME FROM RETAINED;
			INSERT INTO s VALUES (1), (1); INSERT INTO t VALUES (1)`)
		x.expectRows("TABLE total", "2")
	}
}
