package abcisim

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/internal/longtest"
	"weir/protocol"
)

// expectCorrected is like expect, but rows with a negative value are retractions. A window whose
// rows are all retracted produces no row.
func (c closingView) expectCorrected(rows []arrival, watermark time.Time) (string, uint64) {
	sums := map[string]int{}
	for _, r := range rows {
		for _, end := range c.ends(r.at) {
			if end.Add(c.lateness).After(r.watermark) && !end.After(watermark) {
				sums[end.Format(time.DateTime)] += r.v
			}
		}
	}
	var out strings.Builder
	for _, end := range slices.Sorted(maps.Keys(sums)) {
		if sums[end] != 0 {
			fmt.Fprintf(&out, "  %s+00 | %d\n", end, sums[end])
		}
	}
	_, missed := c.expect(rows, watermark)
	return out.String(), missed
}

// followingViews apply every correction. Each must equal its query, which excludes retracted rows
// by a different mechanism.
var followingViews = []string{
	"SELECT v, ts FROM s",
	"SELECT count(*) AS n, min(v) AS least, max(ts) AS last FROM s",
	"SELECT v % 5 AS g, count(DISTINCT ts) AS n FROM plain GROUP BY 1",
	"SELECT v FROM s ORDER BY v DESC LIMIT 3",
	"SELECT v, lag(v) OVER (ORDER BY ts, v) AS before FROM s",
	"SELECT a.v, b.v AS next FROM s a LEFT JOIN s b ON b.v = a.v + 1",
	"SELECT window_start, sum(v) AS v FROM SESSION(s, ts, INTERVAL '2 hours') GROUP BY 1",
	"SELECT window_end, sum(v) AS v FROM HOP(s, ts, INTERVAL '6 hours', INTERVAL '1 day') GROUP BY 1",
}

// A retraction affects exactly the windows that are still open, and every view without closing
// windows, whether the view existed from the start or is backfilled later.
func TestRetractionReachesOpenWindows(t *testing.T) {
	longtest.Require(t, "executes many blocks")
	x := newScript(t, &datadriven.TestData{})
	exec := x.MustExec
	exec(`CREATE TABLE t (k int PRIMARY KEY) WITH (history = true); INSERT INTO t VALUES (1);
		CREATE STREAM s (k int, ts timestamptz, v int, WATERMARK FOR ts AS ts - INTERVAL '1 hour')
			WITH (corrections = true);
		CREATE VIEW plain AS SELECT ts, v FROM s;
		CREATE VIEW days AS SELECT window_end, sum(v) FROM TUMBLE(s, ts, INTERVAL '1 day') GROUP BY 1;
		CREATE MATERIALIZED VIEW hourly AS SELECT date_trunc('hour', ts) AS ts, sum(v) AS v
			FROM s GROUP BY 1;
		CREATE MATERIALIZED VIEW sliding AS SELECT window_end, sum(v)
			FROM HOP(s, ts, INTERVAL '6 hours', INTERVAL '1 day') GROUP BY 1`)
	// Below HOP, an expression that can fail accepts only changes whose windows are all open.
	views := slices.DeleteFunc(closingViews(), func(c closingView) bool {
		return strings.Contains(c.query, "v + 0")
	})
	create := func(prefix string) {
		for i, c := range views {
			with := ""
			if c.lateness > 0 {
				with = fmt.Sprintf("WITH (allowed_lateness = '%.0f hours')", c.lateness.Hours())
			}
			exec(fmt.Sprintf("%sCREATE MATERIALIZED VIEW %s%d %s AS %s EMIT ON WINDOW CLOSE",
				c.session, prefix, i, with, c.query))
		}
		for i, q := range followingViews {
			exec(fmt.Sprintf("CREATE MATERIALIZED VIEW %s_all%d AS %s", prefix, i, q))
		}
	}
	create("early")
	rows, watermark := x.appendAndRetract(rand.New(rand.NewPCG(5, 31)))
	create("later")
	for x.SkipChecks = true; strings.Contains(x.status(), "backfilling"); {
		x.Block(nil)
	}
	x.SkipChecks = false
	x.Block(nil)
	snap := x.nodes[0].app.Snapshot()
	for _, prefix := range []string{"early", "later"} {
		for i, c := range views {
			name := fmt.Sprint(prefix, i)
			want, missed := c.expectCorrected(rows, watermark)
			if got := x.Query("SELECT * FROM " + name + " ORDER BY 1"); got != want {
				t.Errorf("%s, %s, has\n%swant\n%s", name, c.query, got, want)
			}
			if got := snap.LeftOut(snap.Catalog.Lookup(name).ID); got != missed {
				t.Errorf("%s, %s, counts %d late rows, want %d", name, c.query, got, missed)
			}
		}
		for i, q := range followingViews {
			got := x.Query(fmt.Sprintf("SELECT * FROM %s_all%d ORDER BY 1", prefix, i))
			if want := x.Query("SELECT * FROM (" + q + ") q ORDER BY 1"); got != want {
				t.Errorf("the %s view %s has\n%swant\n%s", prefix, q, got, want)
			}
		}
	}
}

// appendAndRetract appends rows to s out of order, with the value n+1 at offset n, and retracts a
// third of them. It returns the appends and retractions, and the last watermark.
func (x *Script) appendAndRetract(rng *rand.Rand) (events []arrival, watermark time.Time) {
	clock := x.now.Add(3 * day).Truncate(time.Hour)
	x.now = clock.Add(30 * day)
	var kept []arrival
	for n := 0; n < 90; {
		clock = clock.Add(time.Duration(rng.IntN(6)) * time.Hour)
		var values []string
		before := watermark
		for range 3 {
			n++
			r := arrival{clock.Add(-time.Duration(rng.IntN(1<<rng.IntN(7))) * time.Hour), before, n}
			events, kept = append(events, r), append(kept, r)
			values = append(values, fmt.Sprintf("(1, '%s', %d)", r.at.Format(time.RFC3339), r.v))
			if w := r.at.Add(-time.Hour); w.After(watermark) {
				watermark = w
			}
		}
		x.MustExec("INSERT INTO s (k, ts, v) VALUES " + strings.Join(values, ", "))
		at := len(kept) - 1 - rng.IntN(min(len(kept), 1<<rng.IntN(6)))
		x.MustExec(fmt.Sprintf("DELETE FROM s WHERE weir_offset = %d", kept[at].v-1))
		events = append(events, arrival{kept[at].at, watermark, -kept[at].v})
		if kept = slices.Delete(kept, at, at+1); n == 45 {
			x.MustExec("ALTER STREAM s ADD COLUMN note text DEFAULT 'old'")
		}
	}
	return events, watermark
}

// The quota suffices for one stream in a block, so the second is still to be cleared when a node
// restarts and finds no segments of it.
func TestCorrectionsOfAnEmptiedStreamAreClearedAfterARestart(t *testing.T) {
	x := Restarting(t, protocol.Newest, "segment_leaves=1 backfill_rows=300")
	for _, s := range []string{"s", "z"} {
		x.MustExec(strings.ReplaceAll(`CREATE STREAM # (who text)
			WITH (corrections = true, retention = '1 hour');
			INSERT INTO # VALUES ('ann'); DELETE FROM #`, "#", s))
	}
	x.Advance(oneDay)
	for range 8 {
		x.ExecAndRestart("", "")
	}
	x.expectRows("SELECT count(who) FROM (TABLE s_corrections UNION ALL TABLE z_corrections) u", "0")
}
