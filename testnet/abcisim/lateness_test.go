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
	"weir/stream/engine"
)

// closingView is a view with the columns (window end, sum), and a model of its windows.
type closingView struct {
	query    string
	ends     func(t time.Time) []time.Time // returns the ends of the windows that contain t
	lateness time.Duration
	session  string // settings under which the view is created
}

func hopping(slide, size time.Duration) func(time.Time) []time.Time {
	return func(t time.Time) (out []time.Time) {
		for d := slide; d <= size; d += slide {
			out = append(out, t.Truncate(slide).Add(d))
		}
		return out
	}
}

func cumulating(t time.Time) (out []time.Time) {
	last := t.Truncate(day).Add(day)
	for end := t.Truncate(6 * time.Hour).Add(6 * time.Hour); !end.After(last); {
		out, end = append(out, end), end.Add(6*time.Hour)
	}
	return out
}

const day = 24 * time.Hour

func closingViews() []closingView {
	const (
		sums  = "SELECT window_end, sum(v) FROM %s GROUP BY 1"
		byDay = "SELECT date_trunc('day', ts) + INTERVAL '1 day', sum(v) FROM %s GROUP BY 1"
		hop   = "HOP(%s, ts, INTERVAL '6 hours', INTERVAL '1 day')"
	)
	daily, sliding := hopping(day, day), hopping(6*time.Hour, day)
	over := func(format, from string) string { return fmt.Sprintf(format, from) }
	const local = "(ts AT TIME ZONE 'Europe/Berlin')" // one hour ahead of UTC in January
	there := inZone("Europe/Berlin")
	berlin := func(t time.Time) []time.Time {
		return []time.Time{daily(t.Add(time.Hour))[0].Add(-time.Hour)}
	}
	return []closingView{
		{query: over(sums, "TUMBLE(s, ts, INTERVAL '1 day', 'Europe/Berlin')"), ends: berlin},
		{query: over(sums, "TUMBLE(s, ts, INTERVAL '1 day')"), ends: berlin, session: there},
		{query: "SELECT * FROM days", ends: berlin, session: there},
		{query: "SELECT (date_trunc('day', ts::timestamp) + INTERVAL '1 day')::timestamptz, sum(v) " +
			"FROM s GROUP BY date_trunc('day', ts::timestamp)", ends: berlin, session: there},
		{query: "SELECT (ts::date + 1)::timestamptz, sum(v) FROM s GROUP BY ts::date", ends: daily},
		{query: "SELECT (d + 1)::timestamp AT TIME ZONE 'Europe/Berlin', sum(v) FROM (SELECT " + local +
			"::date AS d, v FROM s) l GROUP BY d", ends: berlin},
		{query: "SELECT date_trunc('day', l) AT TIME ZONE 'Europe/Berlin' + INTERVAL '24 hours', " +
			"sum(v) FROM (SELECT " + local + " AS l, v FROM s) l GROUP BY 1", ends: berlin},
		{query: over(sums, "TUMBLE(s, ts, INTERVAL '1 day')"), ends: daily},
		{query: over(sums, "TUMBLE(s, ts, INTERVAL '1 day')"), ends: daily, lateness: 5 * time.Hour},
		{query: over(byDay, "s WHERE k = 1"), ends: daily},
		{query: over(byDay, "hourly"), ends: daily},
		{query: over(byDay, "plain"), ends: daily},
		{query: over(byDay, "(SELECT DISTINCT ts, v FROM s) d"), ends: daily},
		{query: over(byDay, "s JOIN t FOR SYSTEM_TIME AS OF s.ts ON t.k = s.k"), ends: daily},
		{query: over(byDay, "(SELECT a.ts, b.v FROM s a JOIN s b ON a.v = b.v AND "+
			"b.ts BETWEEN a.ts - INTERVAL '1 hour' AND a.ts) j"), ends: daily},
		{query: over(byDay, "(SELECT ts, v FROM s WHERE v % 2 = 0 UNION ALL "+
			"SELECT ts, v FROM s WHERE v % 2 = 1) u"), ends: daily},
		{query: "SELECT window_end, v FROM (SELECT window_end, sum(v) OVER w AS v, row_number() OVER " +
			"(w ORDER BY v) AS n FROM TUMBLE(s, ts, INTERVAL '1 day') " +
			"WINDOW w AS (PARTITION BY window_end)) r WHERE n = 1", ends: daily},
		{query: over(sums, over(hop, "s")), ends: sliding},
		{query: over(sums, over(hop, "s")), ends: sliding, lateness: 5 * time.Hour},
		{query: over(sums, over(hop, "(SELECT ts, v + 0 AS v FROM s WHERE k = 1)")), ends: sliding},
		{query: "SELECT window_end, sum(DISTINCT v) FROM " + over(hop, "s") +
			" GROUP BY 1", ends: sliding},
		{query: "SELECT window_end, (avg(v * 1) * count(*))::int FROM " + over(hop, "s") +
			" GROUP BY k, window_start, window_end", ends: sliding},
		{query: "SELECT * FROM sliding", ends: sliding},
		{query: over(sums, "CUMULATE(s, ts, INTERVAL '6 hours', INTERVAL '1 day')"), ends: cumulating},
	}
}

// arrival is a row together with the watermark before its transaction.
type arrival struct {
	at, watermark time.Time
	v             int
}

// expect returns the rows of the view at a watermark, and the number of rows that were too late for
// at least one window.
func (c closingView) expect(rows []arrival, watermark time.Time) (string, uint64) {
	sums, missed := map[string]int{}, uint64(0)
	for _, r := range rows {
		all := true
		for _, end := range c.ends(r.at) {
			if !end.Add(c.lateness).After(r.watermark) {
				all = false
			} else if !end.After(watermark) {
				sums[end.Format(time.DateTime)] += r.v
			}
		}
		if !all {
			missed++
		}
	}
	var out strings.Builder
	for _, end := range slices.Sorted(maps.Keys(sums)) {
		fmt.Fprintf(&out, "  %s+00 | %d\n", end, sums[end])
	}
	return out.String(), missed
}

// awaitBackfills commits blocks until all backfills are complete, and then compares the views with
// the oracle.
func (x *Script) awaitBackfills() {
	for x.SkipChecks = true; strings.Contains(x.status(), "backfilling"); {
		x.Block(nil)
	}
	x.SkipChecks = false
	x.Block(nil)
}

// A window contains exactly the rows that arrived before it closed. This holds for existing and for
// backfilled views, however the transactions are divided into blocks.
func TestRowIsLeftOutOnlyOfClosedWindows(t *testing.T) {
	longtest.Require(t, "executes many blocks")
	x := newScript(t, &datadriven.TestData{})
	exec := x.MustExec
	exec(`CREATE TABLE t (k int PRIMARY KEY) WITH (history = true); INSERT INTO t VALUES (1);
		CREATE STREAM s (k int, ts timestamptz, v int, WATERMARK FOR ts AS ts - INTERVAL '1 hour');
		CREATE VIEW days AS SELECT window_end, sum(v) FROM TUMBLE(s, ts, INTERVAL '1 day') GROUP BY 1;
		CREATE VIEW plain AS SELECT ts, v FROM s;
		CREATE MATERIALIZED VIEW hourly AS SELECT date_trunc('hour', ts) AS ts, sum(v) AS v
			FROM s GROUP BY 1;
		CREATE MATERIALIZED VIEW sliding AS SELECT window_end, sum(v)
			FROM HOP(s, ts, INTERVAL '6 hours', INTERVAL '1 day') GROUP BY 1`)
	views := closingViews()
	create := func(prefix string) {
		for i, c := range views {
			with := ""
			if c.lateness > 0 {
				with = fmt.Sprintf("WITH (allowed_lateness = '%.0f hours')", c.lateness.Hours())
			}
			exec(c.session + fmt.Sprintf("CREATE MATERIALIZED VIEW %s%d %s AS %s EMIT ON WINDOW CLOSE",
				prefix, i, with, c.query))
		}
	}
	create("early")
	rng, clock := rand.New(rand.NewPCG(4, 31)), x.now.Add(3*day).Truncate(time.Hour)
	x.now = clock.Add(30 * day)
	var rows []arrival
	var watermark time.Time
	for len(rows) < 120 {
		clock = clock.Add(time.Duration(rng.IntN(6)) * time.Hour)
		var values []string
		before := watermark
		for range 3 {
			r := arrival{clock.Add(-time.Duration(rng.IntN(1<<rng.IntN(7))) * time.Hour), before, len(rows)}
			rows = append(rows, r)
			values = append(values, fmt.Sprintf("(1, '%s', %d)", r.at.Format(time.RFC3339), r.v))
			if w := r.at.Add(-time.Hour); w.After(watermark) {
				watermark = w
			}
		}
		exec("INSERT INTO s (k, ts, v) VALUES " + strings.Join(values, ", "))
		if len(rows) == 60 {
			exec("ALTER STREAM s ADD COLUMN note text")
			if err := x.crash(x.nodes[1]); err != nil {
				t.Fatal(err)
			}
		}
	}
	create("later")
	x.awaitBackfills()
	snap := x.nodes[0].app.Snapshot()
	for i, c := range views {
		want, missed := c.expect(rows, watermark)
		for _, name := range []string{fmt.Sprint("early", i), fmt.Sprint("later", i)} {
			if got := x.Query("SELECT * FROM " + name + " ORDER BY 1"); got != want {
				t.Errorf("%s, %s, has\n%swant\n%s", name, c.query, got, want)
			}
			if got := snap.LeftOut(snap.Catalog.Lookup(name).ID); got != missed {
				t.Errorf("%s, %s, counts %d late rows, want %d", name, c.query, got, missed)
			}
		}
	}
	const proven = "SELECT window_end, sum(v) FROM TUMBLE(s, ts, INTERVAL '1 month', 'Asia/Tokyo') " +
		"GROUP BY 1"
	x.wantRows(proven, "  2026-01-31 15:00:00+00 | 7140\n")
	if err := x.recut(); err != nil {
		t.Fatal(err)
	}
}

// A stream whose watermark follows block time writes nothing unless a view reads it. Each such view
// is charged one step per second, regardless of the number of blocks in that second.
func TestIdleStreamsAreMetered(t *testing.T) {
	x := newScript(t, &datadriven.TestData{Cmd: "network", CmdArgs: []datadriven.CmdArg{
		{Key: "checkpoint_blocks", Vals: []string{"1000"}},
		{Key: "checkpoint_work", Vals: []string{"200000000"}},
	}})
	x.SkipChecks = true // the oracle would read every relation after every block
	const streams, views = 500, 20
	var text strings.Builder
	for i := range streams {
		fmt.Fprintf(&text, "CREATE STREAM s%d (ts timestamptz, WATERMARK FOR ts AS ts) "+
			"WITH (idle_timeout = '1 second');", i)
		if i%50 == 49 {
			if out := x.Exec(text.String(), true); strings.Contains(out, "ERROR") {
				t.Fatal(out)
			}
			text.Reset()
		}
	}
	x.Block(nil)
	before := x.LastBlock.AppHash
	if x.Block(nil); x.LastBlock.AppHash != before || x.LastBlock.Work != 0 {
		t.Errorf("idle streams without views changed the app hash, or did %d work", x.LastBlock.Work)
	}
	for i := range views {
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS SELECT date_trunc('day', ts), count(*) "+
			"FROM s%[1]d GROUP BY 1 EMIT ON WINDOW CLOSE", i))
	}
	if x.Block(nil); x.LastBlock.Work < views*engine.StepWork || x.LastBlock.Work > views*200 {
		t.Errorf("%d views over idle streams did %d work", views, x.LastBlock.Work)
	}
	x.now = x.now.Add(time.Millisecond - time.Second)
	if x.Block(nil); x.LastBlock.Work != 0 {
		t.Errorf("a second block within a second did %d work", x.LastBlock.Work)
	}
}

// A late row joins its session unless that session has been emitted.
func TestLateRowIsLeftOutOfOpenSession(t *testing.T) {
	x := newScript(t, &datadriven.TestData{})
	x.MustExec("CREATE STREAM s (k text, ts timestamptz, v int, WATERMARK FOR ts AS ts)")
	const sessions = "SESSION(%s, ts, INTERVAL '10 minutes', k)"
	queries := []string{
		"SELECT k, window_start, window_end, sum(v) AS v FROM " + fmt.Sprintf(sessions, "s") +
			" GROUP BY 1, 2, 3",
		"SELECT k, window_start, window_end, sum(DISTINCT v) AS v FROM " +
			fmt.Sprintf(sessions, "(SELECT k, ts, v + 0 AS v FROM s WHERE v > 0)") + " GROUP BY 2, 1, 3",
		"SELECT k, window_start, max(window_end) AS window_end, sum(v) AS v FROM " +
			fmt.Sprintf(sessions, "s") + " GROUP BY 1, 2",
	}
	create := func(prefix string) {
		for i, q := range queries {
			x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW %s%d AS %s EMIT ON WINDOW CLOSE", prefix, i, q))
		}
	}
	insert := func(k string, minute, v int) {
		at := time.Date(2025, 1, 1, 0, minute, 0, 0, time.UTC)
		x.MustExec(fmt.Sprintf("INSERT INTO s VALUES ('%s', '%s', %d)", k, at.Format(time.RFC3339), v))
	}
	create("early")
	for i, r := range []struct {
		k      string
		minute int
	}{
		{"a", 0}, {"b", 1}, {"a", 9}, {"a", 18}, // closes the session of b
		{"a", 2},   // 16: inside an open session
		{"b", 11},  // 32: left out, because it is at the end of the closed session
		{"b", 12},  // 64: begins a session that is still open
		{"c", 7},   // 128: left out, because its session would have closed
		{"b", 13},  // 256: extends the session of b
		{"a", 100}, // closes all other sessions
		{"a", 20},  // left out
	} {
		insert(r.k, r.minute, 1<<i)
	}
	const rows = "SELECT k, to_char(window_start, 'MI'), to_char(window_end, 'MI'), v FROM %s " +
		"ORDER BY 1, 2"
	const want = "  a | 00 | 28 | 29\n  b | 01 | 11 | 2\n  b | 12 | 23 | 320\n"
	leftOut := func(view string) uint64 {
		snap := x.nodes[0].app.Snapshot()
		return snap.LeftOut(snap.Catalog.Lookup(view).ID)
	}
	for i := range queries {
		view := fmt.Sprint("early", i)
		if got := x.Query(fmt.Sprintf(rows, view)); got != want || leftOut(view) != 3 {
			t.Errorf("%s counts %d late rows, and has\n%s", view, leftOut(view), got)
		}
	}

	// After each block, the views are compared with the oracle.
	rng, clock := rand.New(rand.NewPCG(5, 31)), 100
	for v := range longtest.Choose(50, 150) {
		clock += rng.IntN(5)
		insert(string(rune('a'+rng.IntN(3))), clock-rng.IntN(1<<rng.IntN(6)), v+1)
	}
	create("later")
	x.awaitBackfills()
	for i := range queries {
		early, later := fmt.Sprint("early", i), fmt.Sprint("later", i)
		if x.Query("TABLE "+early+" ORDER BY 1, 2") != x.Query("TABLE "+later+" ORDER BY 1, 2") ||
			leftOut(early) != leftOut(later) {
			t.Errorf("%s differs from %s", later, early)
		}
	}
	if err := x.recut(); err != nil {
		t.Fatal(err)
	}
}

func TestLateBatchIsChargedForTheViewsThatCountIt(t *testing.T) {
	x := SingleNode(t)
	x.MustExec("CREATE STREAM s (at timestamp, WATERMARK FOR at AS at)")
	x.MustExec("INSERT INTO s VALUES ('2020-01-02')")
	late := func() uint64 {
		x.MustExec("INSERT INTO s VALUES ('2020-01-01')")
		return x.LastBlock.TxWork
	}
	late()
	alone := late()
	for i := range 20 {
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS SELECT count(*) FROM s_on_time", i))
	}
	if read := late(); read < alone+9 {
		t.Errorf("%d units with 20 views, and %d without", read, alone)
	}
}
