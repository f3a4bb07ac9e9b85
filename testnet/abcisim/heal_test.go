package abcisim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/protocol"
)

// settleViews executes blocks, and restarts nodes, until no view is backfilling or being replaced.
func (x *Script) settleViews() {
	x.t.Helper()
	for i := 0; i < 2 || strings.Contains(x.status(), "backfilling") ||
		len(x.Snapshot().Catalog.Successors()) > 0; i++ {
		if x.Block(nil); i == 200 {
			x.t.Fatalf("the views do not settle:\n%s", x.status())
		}
		if i%4 == 1 {
			x.Restart()
		}
	}
}

// billing returns a network in which 6,000 readings share some tariffs, and views have little work.
func billing(t *testing.T, tariffs int, options string) *Script {
	x := Restarting(t, protocol.Newest, "view_work=20000 step_rows=8192 backfill_rows=2000")
	x.SkipChecks = true
	x.MustExec(fmt.Sprintf(`CREATE STREAM readings (meter int, kwh int) %s;
		CREATE TABLE tariff (meter int PRIMARY KEY, price int);
		INSERT INTO tariff SELECT i, 3 FROM generate_series(0, %d) i;
		CREATE MATERIALIZED VIEW due AS
		  SELECT meter, sum(kwh * price) AS eur FROM readings JOIN tariff USING (meter) GROUP BY 1;
		CREATE MATERIALIZED VIEW total AS SELECT sum(eur) FROM due`, options, tariffs-1))
	for i := range 12 {
		x.MustExec(fmt.Sprintf("INSERT INTO readings SELECT i %% %d, i FROM generate_series(%d, %d) i",
			tariffs, 500*i+1, 500*i+500))
	}
	x.settleViews()
	x.expectRows("TABLE total", "54009000")
	return x
}

// With one tariff, no piece of the catch-up is small enough, and the view is rebuilt.
func TestViewFollowsAChangeOfAllTariffs(t *testing.T) {
	for _, tariffs := range []int{100, 1} {
		x := billing(t, tariffs, "")
		x.MustExec("UPDATE tariff SET price = 5")
		for i := 0; strings.Contains(x.status(), "backfilling"); i++ {
			x.expect(x.Query("TABLE total"), "ERROR 55000")
			if x.ExecAndRestart("", ""); i == 100 || strings.Contains(x.status(), "suspended") {
				t.Fatalf("%d tariffs:\n%s", tariffs, x.status())
			}
		}
		x.expectRows("TABLE total", "90015000")
	}
}

// copies returns a network in which a write has been too much for some views and their backlogs.
func copies(t *testing.T) *Script {
	x := Restarting(t, protocol.Newest, "orgs=(alpha, beta)",
		"view_work=40000 step_rows=8192 backfill_rows=2000")
	x.SkipChecks = true
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY, doc text); GRANT SELECT ON t TO beta")
	x.SignAs("beta")
	for i := range 6 {
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS SELECT *, %[1]d AS k FROM alpha.t", i))
	}
	x.MustExec("CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM v5")
	x.settleViews()
	x.SignAs("alpha")
	x.MustExec("INSERT INTO t SELECT i, repeat('x', 100) FROM generate_series(1, 3000) i")
	x.expect(x.status(), "v5 suspended BUDGET")
	return x
}

func TestViewWithoutRoomForABacklogIsRebuilt(t *testing.T) {
	x := copies(t)
	for range 10 {
		x.settleViews()
	}
	x.RequireViewsLive()
	x.SignAs("beta")
	x.expectRows("TABLE beta.total", "3000")
}

func TestViewIsNotRebuiltAgainstARevocation(t *testing.T) {
	x := copies(t)
	x.MustExec("REVOKE SELECT ON t FROM beta")
	for range 10 {
		x.settleViews()
	}
	x.expect(x.status(), "v5 suspended REVOKED")
}

// A rebuild could lose rows that expire, so the view stops, and then costs nothing.
func TestViewThatCannotCatchUpStops(t *testing.T) {
	x := billing(t, 1, "WITH (retention = '1 day')")
	x.MustExec("UPDATE tariff SET price = 5")
	x.settleViews()
	x.expect(x.status(), "due suspended BUDGET")
	if x.Block(nil); x.LastBlock.Work != 0 {
		t.Errorf("a later block does %d units of work", x.LastBlock.Work)
	}
	x.MustExec("UPDATE tariff SET price = 3; ALTER MATERIALIZED VIEW due RESUME")
	x.settleViews()
	x.expectRows("TABLE total", "54009000")
}

func TestViewHealsForHalfOfItsBacklogRetention(t *testing.T) {
	for wait, want := range map[time.Duration]string{
		59 * time.Minute: "due backfilling", 61 * time.Minute: "due suspended BUDGET",
	} {
		x := billing(t, 100, "WITH (backlog_retention = '2 hours')")
		x.MustExec("UPDATE tariff SET price = 5")
		x.Advance(wait)
		x.Block(nil)
		x.expect(x.status(), want)
	}
}

// replacing returns a network in which beta's view v over alpha's stream is being replaced.
func replacing(t *testing.T, options, query string) *Script {
	x := Restarting(t, protocol.Newest, "orgs=(alpha, beta) segment_leaves=1 backfill_rows=8")
	x.SignAs("alpha")
	x.MustExec("CREATE STREAM s (k int, n int) " + options + `;
		CREATE TABLE t (k int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 40);
		GRANT SELECT ON s, t TO beta`)
	x.SignAs("beta")
	x.MustExec(`CREATE MATERIALIZED VIEW v AS SELECT k, sum(n) AS n FROM alpha.s GROUP BY k;
		CREATE MATERIALIZED VIEW w AS SELECT sum(n) AS n FROM v`)
	x.SignAs("alpha")
	x.MustExec("INSERT INTO s SELECT i, 1 FROM generate_series(1, 40) i")
	x.Advance(oneDay)
	x.SignAs("beta")
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW v AS " + query)
	return x
}

const (
	doubledSums = "SELECT k, 2 * sum(n) AS n FROM alpha.s GROUP BY k"
	joinedSums  = "SELECT k, 2 * sum(n) AS n FROM alpha.s JOIN alpha.t USING (k) GROUP BY k"
	expiring    = "WITH (retention = '1 hour')"
)

func TestReplacementResumesWhenPrivilegesReturn(t *testing.T) {
	for _, c := range []struct{ options, query, input string }{
		{"", doubledSums, "s"}, {expiring, doubledSums, "s"}, {"", joinedSums, "t"},
	} {
		x := replacing(t, c.options, c.query)
		x.SignAs("alpha")
		x.MustExec("REVOKE SELECT ON " + c.input + " FROM beta; INSERT INTO s VALUES (1, 5)")
		x.ExecAndRestart("GRANT SELECT ON s, t TO alpha", "ok") // which does not help
		x.expect(x.status(), "v suspended REVOKED")
		x.MustExec("GRANT SELECT ON " + c.input + " TO beta")
		x.settleViews()
		x.SignAs("beta")
		x.expect(x.Query("TABLE w"), "  90\n")
	}
}

func TestPrivilegesDoNotResumeAReplacementThatItsOwnerSuspended(t *testing.T) {
	x := replacing(t, "", doubledSums)
	x.SignAs("alpha")
	x.MustExec("REVOKE SELECT ON s FROM beta")
	x.SignAs("beta")
	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
	x.SignAs("alpha")
	x.MustExec("GRANT SELECT ON s TO beta; REVOKE SELECT ON s FROM beta; GRANT SELECT ON s TO beta")
	x.Block(nil)
	x.expect(x.status(), "v suspended GOVERNED")
}

func TestCancelledReplacementLeavesTheOldQuery(t *testing.T) {
	const cancel = "ALTER MATERIALIZED VIEW beta.v CANCEL REPLACEMENT"
	for _, options := range []string{"", expiring} {
		x := replacing(t, options, doubledSums)
		x.SignAs("alpha")
		x.expect(x.Exec(cancel, false), "ERROR 42501")
		x.SignAs("beta")
		x.ExecAndRestart(cancel, "")
		x.expect(x.Exec(cancel, false), "is not being replaced")
		x.SignAs("alpha")
		x.MustExec("INSERT INTO s VALUES (1, 5)")
		x.SignAs("beta")
		x.expect(x.Query("TABLE w"), "  45\n")
		x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW v AS " + doubledSums)
		x.settleViews()
		x.expect(x.Query("TABLE w"), "  90\n")
	}

	x := replacing(t, "", joinedSums) // only the new query lacks a privilege
	x.SignAs("alpha")
	x.MustExec("REVOKE SELECT ON t FROM beta")
	x.SignAs("beta")
	x.MustExec(cancel)
	x.settleViews()
	x.expect(x.Query("TABLE w"), "  40\n")

	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND; CREATE OR REPLACE MATERIALIZED VIEW v AS " +
		doubledSums) // which discards the state of the old query
	x.ExecAndRestart(cancel, "")
	x.expect(x.status(), "v suspended GOVERNED")
	x.MustExec("ALTER MATERIALIZED VIEW w RESUME CASCADE")
	x.settleViews()
	x.expect(x.Query("TABLE w"), "  40\n")

	x = handingOver(t)
	x.expect(x.Exec(cancel, false), "is switching to its new query")
}

func TestReplacementThatFollowsAPlainViewCannotBeCancelled(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=8")
	x.MustExec(`CREATE TABLE t (k int PRIMARY KEY); CREATE VIEW p AS SELECT k FROM t;
		CREATE MATERIALIZED VIEW v AS SELECT sum(k) AS n FROM p;
		INSERT INTO t SELECT generate_series(1, 40);
		CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT sum(k + 1) AS n FROM p;
		ALTER MATERIALIZED VIEW v CANCEL REPLACEMENT;
		CREATE OR REPLACE VIEW p AS SELECT 2 * k AS k FROM t`)
	x.expect(x.Exec("ALTER MATERIALIZED VIEW v CANCEL REPLACEMENT", false), "would not have the plan")
	x.settleViews()
	x.expectRows("TABLE v", "1640")
}

func TestViewKeepsItsTotalsWhenItsBacklogEnds(t *testing.T) {
	for _, missed := range []bool{false, true} {
		x := Restarting(t, protocol.Newest, "orgs=(alpha, beta) segment_leaves=1")
		x.SkipChecks = true
		x.SignAs("alpha")
		x.MustExec(`CREATE STREAM s (k int, n int) WITH (retention = '1 day', corrections = true);
			CREATE TABLE t (k int PRIMARY KEY, price int); INSERT INTO t VALUES (1, 1);
			GRANT SELECT ON s, t TO beta`)
		x.SignAs("beta")
		x.MustExec(`CREATE MATERIALIZED VIEW v AS
			SELECT sum(n * price) FROM alpha.s JOIN alpha.t USING (k)`)
		x.SignAs("alpha")
		x.MustExec(`INSERT INTO s VALUES (1, 1), (1, 2); REVOKE SELECT ON t FROM beta;
			DELETE FROM s WHERE n = 2`)
		if missed {
			x.MustExec("INSERT INTO s VALUES (1, 20), (1, 40); DELETE FROM s WHERE n = 40")
		}
		x.Advance(8 * oneDay)
		x.ExecAndRestart("UPDATE t SET price = 10", "")
		x.expect(x.Query("SELECT count(*) FROM s"), "  0")
		x.MustExec("INSERT INTO s VALUES (1, 300); GRANT SELECT ON t TO beta")
		if x.SignAs("beta"); missed {
			x.expect(x.Query("TABLE v"), "ERROR 55000")
			x.expect(x.Exec("ALTER MATERIALIZED VIEW v RESUME", false), "RESUME WITH GAP keeps")
			x.MustExec("ALTER MATERIALIZED VIEW v RESUME WITH GAP")
		}
		x.settleViews()
		x.expect(x.Query("TABLE v"), "  3010")
		if got := strings.Contains(x.status(), "v live  complete from"); got != missed {
			t.Errorf("missed rows: %v\n%s", missed, x.status())
		}
	}
}

// Only the old query of v remains for the views that another role has created over the new one.
func TestCancellingStartsTheViewsThatWaited(t *testing.T) {
	const cancel = "ALTER MATERIALIZED VIEW v CANCEL REPLACEMENT"
	x := replacing(t, "", "SELECT k, 2 * sum(n) AS n, max(n) AS top FROM alpha.s GROUP BY k")
	x.MustExec("GRANT SELECT ON v TO alpha")
	x.SignAs("alpha")
	x.MustExec(`CREATE MATERIALIZED VIEW sums AS SELECT sum(n) AS n FROM beta.v;
		CREATE MATERIALIZED VIEW above AS SELECT n + 1 AS n FROM sums;
		CREATE MATERIALIZED VIEW tops AS SELECT max(top) FROM beta.v`)
	x.SignAs("beta")
	x.expect(x.Exec(cancel, false), "ERROR 2BP01")
	x.SignAs("alpha")
	x.MustExec("DROP MATERIALIZED VIEW tops")
	x.SignAs("beta")
	x.ExecAndRestart(cancel, "ok")
	x.settleViews()
	x.SignAs("alpha")
	x.MustExec("INSERT INTO s VALUES (1, 5)")
	x.expect(x.Query("TABLE above"), "  46\n")
}

func TestStoppedReplacementAboveDoesNotPreventCancelling(t *testing.T) {
	x := Restarting(t, protocol.Newest, "orgs=(alpha, beta) backfill_rows=8")
	x.SignAs("alpha")
	x.MustExec(`CREATE TABLE t (k int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 40);
		CREATE MATERIALIZED VIEW v AS TABLE t; GRANT SELECT ON v TO beta`)
	x.SignAs("beta")
	x.MustExec("CREATE MATERIALIZED VIEW w AS SELECT sum(k) AS n FROM alpha.v")
	x.settleViews()
	x.SignAs("alpha")
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT k FROM t WHERE k > 1")
	x.SignAs("beta")
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW w AS SELECT sum(2 * k) AS n FROM alpha.v")
	const cancel = "ALTER MATERIALIZED VIEW v CANCEL REPLACEMENT"
	x.SignAs("alpha")
	x.expect(x.Exec(cancel, false), "ERROR 42501")
	x.MustExec("REVOKE SELECT ON v FROM beta")
	x.MustExec(cancel + "; GRANT SELECT ON v TO beta")
	x.settleViews()
	x.SignAs("beta")
	x.expect(x.Query("TABLE w"), "  820\n")
}
