package abcisim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"weir/app/tx"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
)

var twinSeeds = flag.Int("twin-seeds", longtest.Choose(1, 2),
	"the number of runs of TestResumedViewEqualsItsTwin")

const twinInputs = `
CREATE STREAM s (k int, v int CHECK (v <> 13), at timestamptz,
  WATERMARK FOR at AS at - INTERVAL '2 s')
  WITH (retention = '5 seconds', corrections = true);
CREATE STREAM p (k int, at timestamptz, WATERMARK FOR at AS at) WITH (retention = '5 seconds');
CREATE TABLE t (k int PRIMARY KEY, g int) WITH (history = true, history_retention = '9 s');
CREATE TABLE u (k int, g int, unread int);
CREATE MATERIALIZED VIEW base AS SELECT k, count(*) AS n FROM p GROUP BY k`

// twinQueries are defined twice. $ stands for the prefix of one set of views.
var twinQueries = [][2]string{
	{"bill", "SELECT g, sum(v) AS v, max(v) AS top FROM s JOIN t USING (k) GROUP BY g"},
	{"paid", "SELECT b.g, b.v, count(p.k) AS n FROM $bill b LEFT JOIN p ON p.k = b.g GROUP BY 1, 2"},
	{"windows", `SELECT window_end, k, sum(v) AS v FROM TUMBLE(s, at, INTERVAL '4 s')
		GROUP BY 1, 2 EMIT ON WINDOW CLOSE`},
	{"closed", "SELECT window_end, sum(v) AS v FROM $windows GROUP BY 1 EMIT ON WINDOW CLOSE"},
	{"sessions", `SELECT window_start, window_end, sum(v) AS v
		FROM SESSION(TABLE s PARTITION BY k, DESCRIPTOR(at), INTERVAL '3 s')
		GROUP BY k, window_start, window_end EMIT ON WINDOW CLOSE`},
	{"matched", `SELECT s.at, s.v, p.at AS paid FROM s
		LEFT JOIN p ON p.k = s.k AND p.at BETWEEN s.at AND s.at + INTERVAL '3 s' EMIT ON WINDOW CLOSE`},
	{"priced", "SELECT p.k, p.at, t.g FROM p JOIN t FOR SYSTEM_TIME AS OF PROCTIME() ON t.k = p.k"},
	{"recent", "SELECT k, count(*) AS n FROM p WHERE at > now() - INTERVAL '12 s' GROUP BY k"},
	{"routed", "SELECT count(*) AS n, sum(10 / g) AS q FROM u WHERE k = 1"},
	{"failed", "SELECT count(*) AS n FROM $routed_errors"},
	{"fates", `SELECT (SELECT count(*) FROM s_rejected) AS rejected,
		(SELECT count(*) FROM s_late) AS late,
		(SELECT count(*) FROM t_history) AS versions, (SELECT sum(n) FROM base) AS n`},
}

// twinViews is a network in which alpha owns the inputs and views that are never suspended, and
// beta has the same views.
type twinViews struct {
	*Script
	rng     *rand.Rand
	offsets int // rows of s
	columns int // added so far
}

func (x *twinViews) as(org, text string) string {
	x.SignAs(org)
	x.path = []string{org, "alpha"}
	return x.Exec(text, false)
}

func (x *twinViews) must(org, text string) {
	x.t.Helper()
	if out := x.as(org, text); strings.Contains(out, "ERROR") {
		x.t.Fatalf("%s\n%s", text, out)
	}
}

// write changes an input.
func (x *twinViews) write() {
	n := x.rng.IntN
	at := func() string {
		return x.now.Add(-time.Duration(n(1<<n(5))) * time.Second).Format(time.RFC3339)
	}
	switch n(12) {
	case 0, 1, 2, 3:
		x.offsets += 3
		x.must("alpha", fmt.Sprintf("INSERT INTO s (k, v, at) VALUES (%d, %d, '%s'), (%d, %d, '%s'), "+
			"(%d, %d, '%s')", n(3), n(20), at(), n(3), n(20), at(), n(3), n(20), at()))
	case 4, 5:
		x.must("alpha", fmt.Sprintf("INSERT INTO p VALUES (%d, '%s'), (%d, '%s')",
			n(3), at(), n(3), at()))
	case 6:
		x.must("alpha", fmt.Sprint("DELETE FROM s WHERE weir_offset = ", max(0, x.offsets-1-n(6))))
	case 7, 8:
		x.must("alpha", fmt.Sprintf("INSERT INTO t (k, g) VALUES (%d, %d) ON CONFLICT (k) "+
			"DO UPDATE SET g = excluded.g", n(3), n(3)))
	case 9:
		x.must("alpha", fmt.Sprintf("INSERT INTO u (k, g) VALUES (1, %d), (%d, 2)", n(3), n(3)))
	case 10:
		x.must("alpha", []string{
			"DELETE FROM t WHERE k = 1", "TRUNCATE t", "TRUNCATE u", "UPDATE u SET g = 2 - g",
			"ALTER TABLE u ALTER unread TYPE bigint USING 7",
		}[n(5)])
	default:
		x.columns++
		x.must("alpha", fmt.Sprintf("ALTER %s ADD COLUMN c%d int DEFAULT 1",
			[]string{"STREAM s", "TABLE t", "TABLE u"}[n(3)], x.columns))
	}
}

// interrupt suspends some views of beta, and returns the role and the statement that undo that.
func (x *twinViews) interrupt() (org, undo string) {
	input := []string{"s", "p", "t", "u", "base"}[x.rng.IntN(5)]
	view := "beta.b_" + twinQueries[x.rng.IntN(len(twinQueries))][0]
	alter := "ALTER MATERIALIZED VIEW " + view
	switch x.rng.IntN(4) {
	case 0:
		x.must("beta", alter+" SUSPEND")
		return "beta", alter + " RESUME CASCADE"
	case 1:
		x.must("alpha", "ALTER TABLE "+input+" ENABLE ROW LEVEL SECURITY")
		return "alpha", "ALTER TABLE " + input + " DISABLE ROW LEVEL SECURITY"
	}
	x.must("alpha", "REVOKE SELECT ON "+input+" FROM PUBLIC")
	return "alpha", "GRANT SELECT ON " + input + " TO PUBLIC"
}

// compare compares the live views of beta with their twins, and returns the number of the others.
func (x *twinViews) compare() (behind int) {
	x.t.Helper()
	snap := x.Snapshot()
	byName := map[string]*catalog.Relation{}
	for _, r := range snap.Catalog.All() {
		byName[r.Name] = r
	}
	for _, q := range twinQueries {
		twin, view := byName["a_"+q[0]], byName["b_"+q[0]]
		st, _ := snap.Status(view.ID)
		if st.State != catalog.Live {
			if behind++; st.Watermark == nil {
				x.t.Fatalf("%s has no backlog:\n%s", view.Name, x.status())
			}
			continue
		}
		want, err := contents(snap, twin)
		if err != nil {
			x.t.Fatal(err)
		}
		got, err := contents(snap, view)
		if err != nil {
			x.t.Fatal(err)
		}
		was, _ := snap.Status(twin.ID)
		if diff := differ(got, want); diff != "" || st.ErrorCount != was.ErrorCount ||
			snap.LeftOut(view.ID) != snap.LeftOut(twin.ID) || st.CompleteFrom != nil {
			x.t.Fatalf("%s differs from its twin: %s\n%s", view.Name, diff, x.status())
		}
	}
	return behind
}

// Views are suspended in every way, also while they are catching up, while their inputs change and
// expire and a node restarts. Whenever one is live, it equals a twin that has never been suspended.
func TestResumedViewEqualsItsTwin(t *testing.T) {
	for seed := range *twinSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := &twinViews{rng: rand.New(rand.NewPCG(67, uint64(seed)))}
			x.Script = NewScript(t, "orgs=(alpha, beta) segment_ms=1000 checkpoint_blocks=7",
				fmt.Sprint("backfill_rows=", []int{16, 1000}[seed%2]))
			x.SkipChecks = true
			x.must("alpha", twinInputs+"; GRANT SELECT ON ALL TABLES IN SCHEMA alpha TO PUBLIC")
			for _, org := range []string{"alpha", "beta"} {
				for _, q := range twinQueries {
					text := "CREATE MATERIALIZED VIEW $" + q[0] + " AS " + q[1]
					x.must(org, strings.ReplaceAll(text, "$", org[:1]+"_"))
				}
			}
			for strings.Contains(x.status(), "backfilling") {
				x.Block(nil)
			}
			x.run(longtest.Choose(40, 160))
		})
	}
}

func (x *twinViews) run(steps int) {
	var undo [][2]string
	missed := 0
	for step := 0; step < steps || len(undo) > 0; step++ {
		switch n := x.rng.IntN(14); {
		case len(undo) > 0 && (n == 0 || step >= steps):
			last := undo[len(undo)-1] // a RESUME needs the privileges that it had when it suspended
			if undo = undo[:len(undo)-1]; strings.Contains(x.as(last[0], last[1]), "ERROR 42501") {
				undo = append([][2]string{last}, undo...)
			}
		case n == 1 && step < steps:
			org, text := x.interrupt()
			undo = append(undo, [2]string{org, text})
		case n == 2:
			x.Restart()
		default:
			x.write()
		}
		if step%4 == 0 {
			missed += x.compare()
		}
	}
	for blocks := 0; x.compare() > 0; blocks++ {
		if x.Block(nil); blocks > 200 {
			x.t.Fatalf("views do not catch up:\n%s", x.status())
		}
	}
	if missed == 0 {
		x.t.Error("no view was ever suspended")
	}
}

// Without milestones, the view would hold all windows at once, and exceed its limit on state.
func TestCatchingUpClosesWindowsAsItGoes(t *testing.T) {
	x := Restarting(t, 4, "backfill_rows=3000")
	x.SkipChecks = true
	x.MustExec(`CREATE STREAM s (at timestamptz, WATERMARK FOR at AS at);
		CREATE MATERIALIZED VIEW v WITH (state_entries = 700) AS
		  SELECT window_end, count(*) AS n FROM TUMBLE(s, at, INTERVAL '20 s')
		  GROUP BY 1 EMIT ON WINDOW CLOSE;
		ALTER MATERIALIZED VIEW v SUSPEND`)
	for i := range 4 {
		x.MustExec(fmt.Sprintf(`INSERT INTO s SELECT timestamptz '2020-01-01' + n * INTERVAL '1 s'
			FROM generate_series(%d, %d) n`, 4100*i, 4100*i+4099))
	}
	x.MustExec("ALTER MATERIALIZED VIEW v RESUME")
	blocks := 1
	for ; strings.Contains(x.status(), "backfilling"); blocks++ {
		if blocks == 2 { // it must wait, since it would miss the rest
			x.MustExec("CREATE MATERIALIZED VIEW above AS SELECT count(*) AS windows, sum(n) AS n FROM v")
			continue
		}
		if blocks < 5 {
			x.expect(x.Query("TABLE v"), "is catching up")
		}
		if x.ExecAndRestart("", ""); x.LastBlock.FillRows > 3000 {
			t.Errorf("a block has read %d rows", x.LastBlock.FillRows)
		}
	}
	x.expect(x.Query("TABLE above"), "819 | 16380")
	if blocks != 6 {
		t.Errorf("catching up took %d blocks", blocks)
	}
}

// The step that suspends the view, and the rows that fall due meanwhile, are too much for one
// piece.
func TestCatchingUpSplitsWhatExceedsTheBudget(t *testing.T) {
	longtest.Require(t, "executes many blocks")
	x := NewScript(t, "view_work=20000 step_rows=8192 step_debt=0 backfill_rows=1000")
	x.SkipChecks = true
	x.MustExec(`CREATE STREAM s (k int, at timestamptz);
		CREATE TABLE t (n int);
		INSERT INTO t SELECT generate_series(1, 100);
		CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n, sum(k * n) AS total FROM s, t
		  WHERE at > now() - INTERVAL '1 hour';
		INSERT INTO s SELECT n, now() + n * INTERVAL '1 s' FROM generate_series(1, 400) n`)
	x.expect(x.status(), "v backfilling")
	x.awaitBackfills()
	x.expect(x.Query("TABLE v"), "40000 | 405010000")
	x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
	x.Advance(2 * time.Hour)
	x.MustExec("ALTER MATERIALIZED VIEW v RESUME")
	x.awaitBackfills()
	x.expect(x.Query("TABLE v"), "0 | NULL")
}

// Each row of the table costs 4 units of view_work, and is one entry beside the cursor and the
// marks.
func TestLimitsOfBacklogs(t *testing.T) {
	for parameter, limit := range map[string]int{
		"view_work=8400 step_rows=8192 backfill_rows=100": 2100, "view_entries=100": 98,
	} {
		for rows, want := range map[int]int{limit: 1, limit + 1: 0} {
			x := SingleNode(t, parameter)
			x.MustExec(fmt.Sprintf(`CREATE TABLE t (n int);
				CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t;
				ALTER MATERIALIZED VIEW v SUSPEND;
				INSERT INTO t SELECT generate_series(1, %d)`, rows))
			if got := len(x.Snapshot().Backlogs()); got != want {
				t.Errorf("%s, %d rows: %d backlogs, want %d", parameter, rows, got, want)
			}
		}
	}
}

// Each row costs the backlog 4 units. beta has half of view_work, and as much spare work. That is
// its limit only if two older views have the guarantee, and beta is then warned in advance.
func TestHeavyBlockEndsNoBacklogWithoutWarning(t *testing.T) {
	for _, c := range []struct{ older, rows, backlogs int }{{1, 9000, 1}, {2, 4200, 1}, {2, 4201, 0}} {
		x := NewScript(t, "orgs=(alpha, beta) view_work=16800 step_rows=8192 backfill_rows=100")
		x.SkipChecks = true
		x.SignAs("alpha")
		x.MustExec(`CREATE TABLE t (n int); CREATE STREAM s (n int) WITH (retention = '1 day');
			CREATE MATERIALIZED VIEW replaceable AS SELECT n FROM t WHERE n = 0;
			GRANT SELECT ON s, t TO PUBLIC`)
		for i := range c.older {
			x.MustExec(fmt.Sprintf(
				"CREATE MATERIALIZED VIEW old%d AS SELECT count(*) FROM s, t WHERE t.n = 0", i))
		}
		x.SignAs("beta")
		x.MustExec("CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM alpha.s JOIN alpha.t USING (n)")
		warned := strings.Contains(x.backlogs(), `v: a block with very many changes of "t"`)
		x.MustExec("ALTER MATERIALIZED VIEW v SUSPEND")
		x.SignAs("alpha")
		x.MustExec(fmt.Sprintf("INSERT INTO t SELECT generate_series(1, %d)", c.rows))
		if got := len(x.Snapshot().Backlogs()); got != c.backlogs || warned != (c.older == 2) {
			t.Errorf("%+v: %d backlogs, warned: %v", c, got, warned)
		}
	}
}

// awaitCatchUp is awaitBackfills without the oracle, which knows only the rows that remain.
func (x *Script) awaitCatchUp() {
	for strings.Contains(x.status(), "backfilling") {
		x.Block(nil)
	}
}

// The rows that the backfill has read expire, before and during the suspension.
func TestViewSuspendedDuringBackfillKeepsItsTotals(t *testing.T) {
	for _, options := range []string{"", ", corrections = true"} {
		x := Restarting(t, 4, "backfill_rows=8 segment_leaves=1 checkpoint_blocks=3")
		x.SkipChecks = true
		x.MustExec(`CREATE TABLE t (k int PRIMARY KEY, price int); INSERT INTO t VALUES (1, 1);
			CREATE STREAM s (k int, n int, at timestamptz, WATERMARK FOR at AS at)
			  WITH (retention = '1 hour'` + options + ")")
		for day := 1; day <= 4; day++ {
			x.MustExec(fmt.Sprintf("INSERT INTO s SELECT 1, 1, '2020-01-0%d' FROM generate_series(1, 20)",
				day))
		}
		const query = ` AS SELECT sum(n * price) FROM s JOIN t USING (k);`
		x.MustExec("CREATE MATERIALIZED VIEW twin" + query)
		x.awaitCatchUp()
		x.MustExec("CREATE MATERIALIZED VIEW v" + query)
		x.Advance(2 * time.Hour)
		for range 4 {
			x.Block(nil)
		}
		if x.expect(x.status(), "v backfilling"); options == "" { // unread corrections hold all rows
			x.expect(x.status(), "s live  complete from")
		}
		x.MustExec(`ALTER MATERIALIZED VIEW v SUSPEND; UPDATE t SET price = 10;
			INSERT INTO s VALUES (1, 5, '2020-01-05'), (1, 700, '2020-01-05')`)
		want := "7850"
		if options != "" {
			x.MustExec("DELETE FROM s WHERE n = 700")
			want = "850"
		}
		x.Advance(2 * time.Hour)
		x.ExecAndRestart("", "")
		x.expect(x.backlogs(), "v: ")
		x.MustExec("ALTER MATERIALIZED VIEW v RESUME")
		x.awaitCatchUp()
		x.expect(x.Query("SELECT * FROM v, twin"), want+" | "+want)
	}
}

// The second row is too long for the state of the join. The rows before it have expired.
func TestCatchingUpPassesRowThatFails(t *testing.T) {
	for _, c := range []struct{ options, remedy, want string }{
		{"", "ALTER MATERIALIZED VIEW v SET (on_error = 'skip')", "has left out 1 row"},
		{", corrections = true", "DELETE FROM s WHERE n > 100", ""},
	} {
		x := Restarting(t, 4, "segment_leaves=1")
		x.SkipChecks = true
		x.MustExec(`CREATE TABLE t (k int PRIMARY KEY, m int); INSERT INTO t VALUES (1, 1);
			CREATE STREAM s (k int, n int) WITH (retention = '1 second'` + c.options + `);
			CREATE MATERIALIZED VIEW v AS SELECT sum(n * length(left(a, m) || left(b, m) || left(c, m) ||
			  left(d, m) || left(e, m))) FROM t JOIN (SELECT k, n, repeat('a', n) AS a,
			  repeat('b', n) AS b, repeat('c', n) AS c, repeat('d', n) AS d, repeat('e', n) AS e
			  FROM s) r USING (k);
			INSERT INTO s VALUES (1, 1);
			INSERT INTO s VALUES (1, 2), (1, 1000000), (1, 4);
			ALTER MATERIALIZED VIEW v RESUME`)
		x.awaitCatchUp()
		x.expect(x.status(), "v suspended ENTRY")
		x.MustExec(c.remedy + "; INSERT INTO s VALUES (1, 8); ALTER MATERIALIZED VIEW v RESUME")
		x.awaitCatchUp()
		got := x.Query("TABLE v")
		x.expect(got, "  75")
		if c.want != "" {
			x.expect(got, c.want)
			x.expect(x.Query("SELECT sqlstate, input_text FROM v_errors"), "54000 | 2")
			x.expect(x.status(), "complete from [0 3]")
		} else if strings.Contains(got, "left out") {
			t.Errorf("a retracted row counts as failed: %s", got)
		}
	}
}

// The operation resume_view can only rebuild a view in place, which empties it.
func TestResumeOperationKeepsBacklogAbove(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(`CREATE TABLE t (k int PRIMARY KEY) WITH (backlog_retention = 0);
		CREATE STREAM s (k int) WITH (retention = '1 day');
		CREATE MATERIALIZED VIEW below AS TABLE t;
		CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM s JOIN below USING (k);
		INSERT INTO s VALUES (1); ALTER MATERIALIZED VIEW below SUSPEND; INSERT INTO t VALUES (1)`)
	x.Block([][]byte{x.Sign([]*weirv1.Operation{tx.ResumeOp(x.RelationID("below"))}, nil)})
	x.expect(fmt.Sprint(x.LastBlock.Txs[0].Rejected), "could no longer catch up")
	x.MustExec("ALTER MATERIALIZED VIEW below RESUME")
	x.expect(x.Query("TABLE total"), "  1")
}

// The view could be rebuilt now, but would have no backlog until that is done.
func TestTruncateRebuildsNoTotalsOfAnotherRole(t *testing.T) {
	longtest.Require(t, "writes 200,000 rows")
	x := NewScript(t, "orgs=(alpha, beta) backfill_rows=800000")
	x.SkipChecks = true
	x.SignAs("alpha")
	x.MustExec("CREATE TABLE t (n int); GRANT SELECT ON t TO beta")
	x.SignAs("beta")
	x.MustExec(`CREATE STREAM s (n int) WITH (retention = '1 day');
		CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM s, alpha.t WHERE t.n = 0`)
	x.SignAs("alpha")
	for range 3 {
		x.MustExec("INSERT INTO t SELECT generate_series(1, 66667)")
	}
	x.expect(x.Exec("TRUNCATE t", false), "the rows of its inputs do not last")
}
