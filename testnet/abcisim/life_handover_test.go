package abcisim

import (
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/catalog"
)

// handingOver returns a network in which beta's view v over alpha's expired rows is being replaced.
// The new query has inherited the only copy of the totals, and is passing the difference to w.
func handingOver(t *testing.T) *Script {
	x := Restarting(t, protocol.Newest, "orgs=(alpha, beta) segment_leaves=1 backfill_rows=8")
	x.SignAs("alpha")
	x.MustExec(`CREATE STREAM s (k int, n int) WITH (retention = '1 hour');
		GRANT SELECT ON s TO PUBLIC`)
	x.SignAs("beta")
	x.MustExec(`CREATE MATERIALIZED VIEW v AS SELECT k, sum(n) AS n FROM alpha.s GROUP BY k;
		CREATE MATERIALIZED VIEW w AS SELECT sum(n) AS n FROM v; GRANT SELECT ON v, w TO alpha`)
	x.SignAs("alpha")
	x.MustExec("INSERT INTO s SELECT i, 1 FROM generate_series(1, 20) i")
	x.Advance(oneDay)
	x.SignAs("beta")
	x.MustExec(`CREATE OR REPLACE MATERIALIZED VIEW v AS
		SELECT k, 2 * sum(n) AS n FROM alpha.s GROUP BY k`)
	for i := 0; !strings.Contains(x.status(), "HANDOVER"); i++ {
		if x.Block(nil); i == 50 {
			t.Fatalf("no handover has begun:\n%s", x.status())
		}
	}
	return x
}

func TestHandoverContinuesWhenPrivilegesReturn(t *testing.T) {
	x := handingOver(t)
	x.SignAs("alpha")
	x.MustExec("REVOKE SELECT ON s FROM PUBLIC; INSERT INTO s VALUES (1, 5)")
	next := catalog.SuccessorOf(x.Snapshot().Catalog.Find("beta.v").ID)
	if st, _ := x.Snapshot().Status(next); st.Watermark == nil {
		t.Fatalf("the new query has no backlog: %+v", st)
	}
	x.MustExec("GRANT SELECT ON s TO PUBLIC")
	x.Command("blocks n=30", "")
	x.Advance(8 * oneDay) // a backlog would have ended
	x.RequireViewsLive()
	if got := x.Query("TABLE beta.w"); got != "  50\n" {
		t.Errorf("got %s, want 50", got)
	}
}

func TestPrivilegesDoNotResumeAHandoverThatItsOwnerSuspended(t *testing.T) {
	x := handingOver(t)
	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
	x.SignAs("alpha")
	x.MustExec("REVOKE SELECT ON s FROM PUBLIC; GRANT SELECT ON s TO PUBLIC")
	x.Command("blocks n=30", "")
	if got := x.Query("TABLE beta.v"); !strings.Contains(got, "55000") {
		t.Fatalf("the view has been resumed: %s", got)
	}
	x.SignAs("beta")
	x.MustExec("ALTER MATERIALIZED VIEW v RESUME")
	x.Command("blocks n=30", "")
	if got := x.Query("TABLE w"); got != "  40\n" {
		t.Errorf("got %s, want 40", got)
	}
}

func TestSuspendedReplacementDoesNotKeepReadersFromResuming(t *testing.T) {
	x := Restarting(t, protocol.Newest, "orgs=(alpha, beta) backfill_rows=8")
	x.SignAs("alpha")
	x.MustExec(`CREATE STREAM s (k int, n int) WITH (retention = '1 hour');
		CREATE MATERIALIZED VIEW v AS SELECT k, sum(n) AS n FROM s GROUP BY k;
		GRANT SELECT ON s, v TO beta`)
	x.SignAs("beta")
	x.MustExec(`CREATE MATERIALIZED VIEW w AS
		SELECT sum(n) AS n FROM (SELECT n FROM alpha.v UNION ALL SELECT n FROM alpha.s) u`)
	x.SignAs("alpha")
	x.MustExec("INSERT INTO s SELECT i, 1 FROM generate_series(1, 20) i")
	x.Advance(oneDay)
	x.MustExec(`CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT k, 2 * sum(n) AS n FROM s GROUP BY k;
		ALTER MATERIALIZED VIEW v SUSPEND`)
	got := x.Exec("ALTER MATERIALIZED VIEW v RESUME", false)
	if !strings.Contains(got, "only the old") {
		t.Fatalf("the new query does not stay suspended: %s", got)
	}
	x.RequireViewsLive()
	x.SignAs("beta")
	x.MustExec("ALTER MATERIALIZED VIEW w SUSPEND; ALTER MATERIALIZED VIEW w RESUME")
	x.RequireViewsLive()
	if got := x.Query("TABLE w"); got != "  40\n" {
		t.Errorf("got %s, want 40", got)
	}
}

// The new query has the only copy of the totals. Until it has taken its place, the views below it
// could not be rebuilt, nor it be altered.
func TestSwitchFinishesDuringASuspension(t *testing.T) {
	x := handingOver(t)
	for _, change := range []string{
		"CREATE OR REPLACE MATERIALIZED VIEW w AS SELECT max(n) AS n FROM v",
		"ALTER MATERIALIZED VIEW v SUSPEND; ALTER MATERIALIZED VIEW v RESUME FROM RETAINED",
	} {
		x.expect(x.Exec(change, true), "is switching to its new query")
	}
	x.SignAs("alpha")
	x.MustExec("REVOKE SELECT ON s FROM PUBLIC; INSERT INTO s VALUES (1, 5)")
	x.settleViews()
	x.expect(x.status(), "v suspended REVOKED")
	x.expect(x.status(), "w suspended INPUT")
	x.MustExec("GRANT SELECT ON s TO PUBLIC")
	x.settleViews()
	x.expect(x.Query("TABLE beta.w"), "  50\n")
}

// The view above has received a part of the difference, which the stored rows do not show.
func TestSwitchToOtherColumnsOutlivesTheBacklog(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=8")
	x.SkipChecks = true
	x.MustExec(`CREATE TABLE t (k int PRIMARY KEY) WITH (backlog_retention = 0);
		CREATE STREAM s (k int) WITH (retention = '1 hour');
		CREATE MATERIALIZED VIEW v AS SELECT k, 0 AS unused, 1 AS n FROM t;
		CREATE MATERIALIZED VIEW w AS SELECT sum(n) FROM v JOIN s USING (k);
		INSERT INTO t SELECT generate_series(1, 40); INSERT INTO s TABLE t`)
	x.settleViews()
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT k, 2 AS n FROM t")
	for !strings.Contains(x.status(), "HANDOVER") {
		x.Block(nil)
	}
	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
	x.Advance(oneDay)
	x.settleViews()
	x.MustExec("DELETE FROM t WHERE k = 1; ALTER MATERIALIZED VIEW v RESUME")
	x.settleViews()
	x.expectRows("TABLE w", "78")
}
