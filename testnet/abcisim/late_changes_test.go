package abcisim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/sql"
)

const twoStreams = `
	CREATE STREAM a (k int, ts timestamp, v int, WATERMARK FOR ts AS ts) WITH (corrections = true);
	CREATE STREAM b (k int, ts timestamp, v int, WATERMARK FOR ts AS ts);`

// signed returns one transaction with the statements of text, of which one may append rows.
func (x *Script) signed(text string) []byte {
	x.t.Helper()
	raws, err := sql.Parse(text)
	if err != nil {
		x.t.Fatal(err)
	}
	var ops []*weirv1.Operation
	var payload []byte
	for _, r := range raws {
		op, rows, err := x.operation(r)
		if err != nil {
			x.t.Fatal(err)
		}
		if ops = append(ops, op); rows != nil {
			payload = rows
		}
	}
	return x.Sign(ops, payload)
}

func insertion(stream string, events ...streamRow) string {
	rows := make([]string, len(events))
	for i, e := range events {
		rows[i] = e.String()
	}
	return "INSERT INTO " + stream + " VALUES " + strings.Join(rows, ", ")
}

func advancing(stream string, minute int) string {
	return "ALTER STREAM " + stream + " ADVANCE WATERMARK TO '" + minuteText(minute) + "'"
}

func (x *Script) wantClosed(view, want string, late uint64) {
	x.t.Helper()
	got := x.Query("SELECT v FROM " + view + " ORDER BY 1")
	count := x.Snapshot().LeftOut(x.RelationID(view))
	if got = strings.Join(strings.Fields(got), " "); got != want || count != late {
		x.t.Errorf("%s has %q and counts %d late rows, want %q and %d", view, got, count, want, late)
	}
}

const sessionBills = ` AS SELECT k, window_end, sum(v) AS v
	FROM SESSION(a, ts, INTERVAL '10 minutes', k) GROUP BY 1, 2 EMIT ON WINDOW CLOSE`

func TestCorrectionReachesOpenSession(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.MustExec(twoStreams + "CREATE MATERIALIZED VIEW bill" + sessionBills + `;
		CREATE MATERIALIZED VIEW by_start AS SELECT k, window_start, sum(v) AS v
			FROM SESSION(a, ts, INTERVAL '10 minutes', k) GROUP BY 1, 2 EMIT ON WINDOW CLOSE;
		CREATE MATERIALIZED VIEW patient WITH (allowed_lateness = '1 minute')` + sessionBills)
	x.MustExec(insertion("a", streamRow{minute: 0, v: 5}, streamRow{minute: 6, v: 7000},
		streamRow{minute: 12, v: 1}, streamRow{k: 1, minute: 0, v: 20}, streamRow{k: 1, minute: 6, v: 30},
		streamRow{k: 1, minute: 12, v: 40}))
	x.Restart()
	x.ExpectResults("ok ok",
		x.signed("DELETE FROM a WHERE v = 7000;"+insertion("a", streamRow{minute: 6, v: 7})),
		x.signed("DELETE FROM a WHERE v = 30")) // splits a session, whose first part has closed
	x.wantClosed("bill", "20", 0)
	x.Restart()
	x.MustExec(insertion("a", streamRow{minute: -4, v: 100}) + ";" + advancing("a", 100))
	x.MustExec("DELETE FROM a WHERE v = 5; CREATE MATERIALIZED VIEW later" + sessionBills)
	x.awaitBackfills()
	for _, view := range []string{"bill", "by_start", "patient", "later"} {
		x.wantClosed(view, "20 40 113", 1)
	}
}

func TestLateRowReachesEndedWindowsOfAnOpenResult(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.MustExec(twoStreams + `CREATE VIEW hops AS SELECT window_time AS t, sum(v) AS v
			FROM HOP(b, ts, '10 minutes', '20 minutes') GROUP BY window_start, window_end, window_time;
		CREATE MATERIALIZED VIEW hourly AS SELECT window_end, sum(v) AS v
			FROM TUMBLE(hops, t, '1 hour') GROUP BY 1 EMIT ON WINDOW CLOSE`)
	x.MustExec(insertion("b", streamRow{minute: 1, v: 1}, streamRow{minute: 35, v: 10}))
	x.MustExec(insertion("b", streamRow{minute: 2, v: 100}))
	x.MustExec(advancing("b", 100))
	x.wantClosed("hourly", "222", 0)
}

// A row beyond the reach fails, which leaves the other partitions readable.
func TestLateRowExtendsSessionWithinItsReach(t *testing.T) {
	x := SingleNode(t)
	x.SkipChecks = false
	x.MustExec(twoStreams + "CREATE MATERIALIZED VIEW bill" + sessionBills +
		"; CREATE MATERIALIZED VIEW lenient WITH (allowed_lateness = '1 minute')" + sessionBills)
	const watermark = 10 * plan.MaxSessionReach
	x.MustExec(advancing("a", watermark))
	var events []streamRow
	for m := 5; m <= watermark; m += 5 {
		events = append(events, streamRow{k: 0, minute: m, v: 1}, streamRow{k: 1, minute: m, v: 1})
	}
	x.MustExec(insertion("a", events...))
	x.MustExec(insertion("a", streamRow{k: 0, minute: 0, v: 100}))
	x.MustExec(insertion("a", streamRow{k: 1, minute: -1, v: 1000}))
	x.MustExec(advancing("a", 2*watermark))
	x.expect(x.Query("SELECT sqlstate, expression FROM bill_errors"), "54000 | "+plan.BeyondReach)
	x.expect(x.Query("SELECT count(*) FROM lenient_errors"), "0")
	x.expect(x.Exec("CREATE TABLE copy AS SELECT v FROM bill", false), "ERROR 22000")
	x.MustExec("CREATE TABLE copy AS SELECT v FROM bill WHERE k = 0")
	x.MustExec("ALTER MATERIALIZED VIEW bill SET (on_error = 'warn')")
	x.expect(x.Query("SELECT array_agg(v ORDER BY k) FROM bill"), "{164,64}")
}

const unpaid = ` AS SELECT ts, v FROM a WHERE NOT EXISTS (SELECT FROM b WHERE b.k = a.k AND
	b.ts BETWEEN a.ts AND a.ts + INTERVAL '1 hour') EMIT ON WINDOW CLOSE`

// The order of transactions decides, also within a block, and for a view that is rebuilt.
func TestLateRowCountsWhileAnotherStreamKeepsItsResultOpen(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.MustExec(twoStreams + "CREATE MATERIALIZED VIEW unpaid" + unpaid)
	x.MustExec(insertion("a", streamRow{k: 1, v: 1}, streamRow{k: 2, v: 2}))
	x.MustExec(advancing("b", 500))
	x.ExpectResults("ok ok ok ok",
		x.signed(insertion("b", streamRow{k: 1, minute: 10})),
		x.signed(insertion("a", streamRow{k: 3, minute: 5, v: 3})), // closes the first two orders
		x.signed(insertion("b", streamRow{k: 2, minute: 10}, streamRow{k: 3, minute: 10})),
		x.signed(insertion("a", streamRow{k: 4, minute: 400})))
	x.wantClosed("unpaid", "2", 1)
	x.Restart()
	x.MustExec("CREATE MATERIALIZED VIEW later" + unpaid)
	x.awaitBackfills()
	x.wantClosed("later", "2", 1)
	if err := x.recut(); err != nil {
		t.Fatal(err)
	}
}

func TestLateRowsOfALargeTransactionAreCountedTogether(t *testing.T) {
	for n, want := range map[int]uint64{
		operator.MaxSeparateChanges: 1, operator.MaxSeparateChanges + 1: operator.MaxSeparateChanges + 1,
	} {
		x := SingleNode(t)
		x.MustExec(twoStreams + "CREATE MATERIALIZED VIEW unpaid" + unpaid)
		x.MustExec(insertion("a", streamRow{v: 1}) + ";" + advancing("a", 5) + ";" + advancing("b", 500))
		var payments []streamRow
		for k := range n {
			payments = append(payments, streamRow{k: k, minute: 10})
		}
		x.MustExec(insertion("b", payments...))
		x.wantClosed("unpaid", "1", want)
	}
}

// The passes for these late rows together exceed view_work, so one piece would suspend the view.
func TestBackfillSpreadsLateChangesOverPieces(t *testing.T) {
	longtest.Require(t, "executes many blocks")
	x := Restarting(t, protocol.Newest, "view_work=8300", "step_rows=8192")
	x.SkipChecks = true
	x.MustExec(twoStreams + "CREATE MATERIALIZED VIEW bill" + sessionBills)
	for i := range 40 {
		x.ExpectResults("ok ok", x.signed(insertion("a", streamRow{minute: 5 * i, v: 1})),
			x.signed(insertion("a", streamRow{minute: 5*i - 1, v: 100})))
	}
	x.MustExec(advancing("a", 500) + "; CREATE MATERIALIZED VIEW later" + sessionBills)
	x.Restart()
	x.awaitBackfills()
	x.wantClosed("later", "4040", 0)
}

func TestLateRowsLeaveStateBounded(t *testing.T) {
	longtest.Require(t, "executes many blocks")
	x := SingleNode(t)
	x.MustExec(strings.Replace(twoStreams, "true", "false", 1))
	queries := []string{
		"SELECT a.ts, b.v FROM a JOIN b FOR SYSTEM_TIME AS OF a.ts ON b.k = a.k",
		"SELECT ts, sum(v) OVER (ORDER BY ts), lag(v) OVER (ORDER BY ts) FROM a",
		"SELECT window_end, sum(v) FROM HOP((TABLE a UNION ALL TABLE b), ts, INTERVAL '5 minutes', " +
			"INTERVAL '20 minutes') u GROUP BY 1",
		"SELECT ts, first_value(v) OVER w, last_value(v) IGNORE NULLS OVER w, " +
			"sum(v) OVER (w RANGE '30 minutes' PRECEDING) FROM a WINDOW w AS (ORDER BY ts)",
		"SELECT window_end, sum(v) FROM SESSION(a, ts, INTERVAL '2 minutes') GROUP BY 1",
		"SELECT window_end, avg(v), sum(sum(v)) OVER w s, sum(count(*)) OVER w n, max(max(v)) OVER w " +
			"FROM TUMBLE(a, ts, '10 minutes') GROUP BY k, 1 " +
			"WINDOW w AS (PARTITION BY k ORDER BY window_end)",
		strings.TrimSuffix(strings.TrimPrefix(unpaid, " AS "), "EMIT ON WINDOW CLOSE"),
	}
	for i, q := range queries {
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s EMIT ON WINDOW CLOSE", i, q))
	}
	entries := func(from, to int) (out []uint64) {
		for m := from; m < to; m += 20 {
			for _, s := range []string{"a", "b"} {
				x.MustExec(insertion(s, streamRow{minute: m}, streamRow{minute: m - 27}, streamRow{minute: -m}))
			}
		}
		for i := range queries {
			out = append(out, x.Snapshot().StateEntries(x.RelationID(fmt.Sprint("v", i))))
		}
		return out
	}
	early := entries(0, 300)
	for i, n := range entries(300, 600) {
		if n > early[i] || n == 0 {
			t.Errorf("the state of %s has grown from %d to %d entries", queries[i], early[i], n)
		}
	}
}

// Patterns have no watermark, so a view never closes their matches, and applies every change.
func TestLateRowCompletesPattern(t *testing.T) {
	x := NewScript(t)
	x.MustExec(twoStreams + `CREATE MATERIALIZED VIEW rises AS SELECT v FROM a MATCH_RECOGNIZE (
		PARTITION BY k ORDER BY ts MEASURES y.v AS v PATTERN (x y) WITHIN INTERVAL '10 minutes'
		DEFINE y AS y.v > x.v)`)
	x.MustExec(insertion("a", streamRow{v: 1}, streamRow{minute: 2, v: 9}, streamRow{minute: 100}))
	x.MustExec("DELETE FROM a WHERE v = 9;" + insertion("a", streamRow{minute: 3, v: 2}))
	x.wantClosed("rises", "2", 0)
}

func TestDeleteMissesOwnRows(t *testing.T) {
	for version, refused := range map[uint32]string{3: "ok", 4: "0A000"} {
		x := SingleNode(t, fmt.Sprint("version=", version))
		x.MustExec(twoStreams + insertion("a", streamRow{v: 1}, streamRow{v: 2}, streamRow{v: 3}))
		x.DeclaredWork = 10_000
		x.ExpectResults("ok ok",
			x.signed(insertion("a", streamRow{v: 4})+"; DELETE FROM a WHERE v = 1"),
			x.signed("DELETE FROM a WHERE v = 2;"+insertion("a", streamRow{v: 2})))
		for i, text := range []string{
			insertion("a", streamRow{v: 5}) + "; DELETE FROM a WHERE v = 5",
			insertion("a", streamRow{v: 6}) + "; DELETE FROM a WHERE weir_offset > 4",
			insertion("a", streamRow{v: 7}) + "; WITH d AS (DELETE FROM a WHERE v = 7 RETURNING v) TABLE d",
			insertion("b", streamRow{v: 3}) + "; DELETE FROM a WHERE v IN (SELECT v FROM b)",
		} {
			x.UseWriter(fmt.Sprint("writer", i)) // the script does not take back a rejected batch
			x.ExpectResults(refused, x.signed(text))
		}
	}
}

func TestLateRowCountsWhileAViewKeepsItsResultOpen(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	const hours = `SELECT window_end, sum(v) AS v FROM TUMBLE(%s, ts, INTERVAL '1 hour') u GROUP BY 1`
	queries := []string{
		"SELECT window_end, h.v + t.v AS v FROM hourly h JOIN (" + fmt.Sprintf(hours, "a") +
			") t USING (window_end)",
		fmt.Sprintf(hours, "(SELECT ts, v FROM a UNION ALL SELECT ts, v FROM minutes)"),
		fmt.Sprintf(hours, "(SELECT ts, v FROM a UNION ALL SELECT window_end, v::int FROM sessions)"),
	}
	x.MustExec(twoStreams + `CREATE MATERIALIZED VIEW minutes AS SELECT window_time AS ts,
			sum(v)::int AS v FROM TUMBLE(b, ts, INTERVAL '1 minute') GROUP BY window_end, window_time
			EMIT ON WINDOW CLOSE;
		CREATE MATERIALIZED VIEW hourly AS ` + fmt.Sprintf(hours, "minutes") + ` EMIT ON WINDOW CLOSE;
		CREATE MATERIALIZED VIEW sessions` + strings.Replace(sessionBills, "(a,", "(b,", 1))
	create := func(prefix string) {
		for i, q := range queries {
			x.MustExec(fmt.Sprintf(
				"CREATE MATERIALIZED VIEW %s%d AS %s EMIT ON WINDOW CLOSE", prefix, i, q))
		}
	}
	create("early")
	x.MustExec(insertion("a", streamRow{v: 1}) + ";" + insertion("b", streamRow{v: 10}))
	x.MustExec(advancing("a", 500))
	x.Restart()
	x.ExpectResults("ok ok ok ok",
		x.signed(insertion("b", streamRow{k: 1, minute: 58})),
		x.signed(insertion("a", streamRow{minute: 5, v: 100})),
		x.signed(insertion("b", streamRow{k: 1, minute: 61})), // closes the first hour
		x.signed(insertion("a", streamRow{minute: 6, v: 1000})))
	create("later")
	x.awaitBackfills()
	for i := range queries {
		x.wantClosed(fmt.Sprint("early", i), "111", 1)
		x.wantClosed(fmt.Sprint("later", i), "111", 1)
	}
	if err := x.recut(); err != nil {
		t.Fatal(err)
	}
}

func TestVersionLaterThanAllowedCountsForLaterRows(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	const priced = ` WITH (allowed_lateness = '10 minutes') AS
		SELECT b.ts, b.v * a.v AS v FROM b JOIN a FOR SYSTEM_TIME AS OF b.ts ON a.k = b.k`
	x.MustExec(twoStreams + "CREATE MATERIALIZED VIEW early" + priced)
	x.MustExec(insertion("a", streamRow{v: 2}, streamRow{minute: 1, v: 3}) + ";" + advancing("a", 100))
	x.MustExec(insertion("b", streamRow{minute: 50, v: 1}, streamRow{minute: 100, v: 10}))
	x.MustExec("DELETE FROM a WHERE v = 3")
	x.wantClosed("early", "3 20", 1)
	x.Restart()
	x.MustExec(insertion("a", streamRow{minute: 2, v: 5}))
	x.MustExec(insertion("b", streamRow{minute: 200, v: 100}) +
		"; CREATE MATERIALIZED VIEW later" + priced)
	x.awaitBackfills()
	x.wantClosed("early", "3 50 500", 2)
	x.wantClosed("later", "3 50 500", 2)
}

// The results that are emitted last must be those of the query over all rows, however late these
// were. After each block, the views are also compared with the oracle.
func TestLateRowsReachLaterResultsOfWindowFunctions(t *testing.T) {
	x := SingleNode(t)
	x.SkipChecks = false
	x.MustExec(twoStreams + strings.NewReplacer(" a ", " c ", " b ", " d ", "true", "false").
		Replace(twoStreams))
	const band = "(SELECT c.k, c.ts, c.v + coalesce(%s.v, 0) AS v FROM c %s JOIN %[1]s ON " +
		"%[1]s.k = c.k AND %[1]s.ts BETWEEN c.ts - INTERVAL '6 minutes' AND c.ts) j"
	const groups = "(SELECT k, window_start AS ts, %s AS v FROM %s GROUP BY 1, 2, window_end) g"
	sums := fmt.Sprintf(groups, "sum(v)", "TUMBLE(c, ts, '10 minutes')")
	var queries []string
	for _, c := range [][2]string{
		{"sum(v) OVER w", sums},
		{"avg(v) OVER w", sums},
		{"lag(v, 3) OVER w", sums},
		{"sum(v) OVER w", fmt.Sprintf(groups, "sum(v)", "TUMBLE(a, ts, '10 minutes')")},
		{"sum(v) OVER w", fmt.Sprintf(groups, "count(DISTINCT v % 3)", "TUMBLE(c, ts, '10 minutes')")},
		{"sum(v) OVER w", fmt.Sprintf(groups, "count(*)", "HOP(c, ts, '10 minutes', '20 minutes')")},
		{"min(v) OVER w", fmt.Sprintf(groups, "min(v)", "HOP(c, ts, '10 minutes', '20 minutes')")},
		{"sum(v) OVER w", "(SELECT k, ts, sum(v) AS v FROM c GROUP BY 1, 2 HAVING sum(v) > 1) g"},
		{"sum(v) OVER w + sum(v) OVER (ORDER BY ts)", "c"},
		{"sum(v) OVER w", "(SELECT k, ts, rank() OVER (PARTITION BY ts ORDER BY v) AS v FROM c) r"},
		{"sum(v) OVER w", "(SELECT * FROM c QUALIFY rank() OVER (PARTITION BY ts ORDER BY v) = 1) r"},
		{"sum(v) OVER w", "(SELECT k, ts, 1 AS v FROM c INTERSECT SELECT k, ts, 1 FROM d) i"},
		{"sum(v) OVER w", "c"},
		{"dense_rank() OVER w", "c"},
		{"first_value(v) OVER w", "c"},
		{"nth_value(v, 2) OVER w", "c"},
		{"first_value(nullif(v % 3, 0)) IGNORE NULLS OVER w", "c"},
		{"last_value(CASE WHEN v % 9 = 0 THEN v END) IGNORE NULLS OVER w", "c"},
		{"ewma(v, 0.1) OVER w", "c"},
		{"sum(v) OVER w * 1000 + sum(v) OVER (w RANGE '15 minutes' PRECEDING)", "c"},
		{"rank() OVER w * 1000 + sum(v) OVER (w GROUPS 3 PRECEDING)", "c"},
		{"sum(v) OVER w", fmt.Sprintf(band, "d", "")},
		{"sum(v) OVER w", fmt.Sprintf(band, "a", "LEFT")},
		{"sum(v) OVER w", "(SELECT k, ts, c.v + d.v AS v FROM c JOIN d USING (k, ts)) j"},
		{"sum(v) OVER w", "(SELECT c.k, c.ts, a.v FROM c JOIN a FOR SYSTEM_TIME AS OF c.ts USING (k)) j"},
	} {
		q := fmt.Sprintf("SELECT k, ts, %s AS r FROM %s WINDOW w AS (PARTITION BY k ORDER BY ts)",
			c[0], c[1])
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s EMIT ON WINDOW CLOSE",
			len(queries), q))
		queries = append(queries, q)
	}
	rng, rounds := rand.New(rand.NewPCG(6, 7)), longtest.Choose(5, 12)
	insert := func(minute func() int) {
		var txs [][]byte
		for _, s := range []string{"a", "c", "d"} {
			var rows []streamRow
			for i := range 4 {
				rows = append(rows, streamRow{k: i % 2, minute: minute(), v: rng.IntN(100)})
			}
			txs = append(txs, x.signed(insertion(s, rows...)))
		}
		x.ExpectResults("ok ok ok", txs...)
	}
	for round := range rounds {
		insert(func() int { return 5 * (2*round - rng.IntN(1+rng.IntN(4+2*round))) })
	}
	x.MustExec("DELETE FROM a WHERE v % 4 = 0")
	last := 10 * rounds
	insert(func() int { return last })
	x.MustExec(advancing("a", 500) + ";" + advancing("c", 500) + ";" + advancing("d", 500))
	for i, q := range queries {
		final := "SELECT k, r FROM %s WHERE ts = '" + minuteText(last) + "' ORDER BY 1, 2"
		got := x.Query(fmt.Sprintf(final, fmt.Sprint("v", i)))
		if want := x.Query(fmt.Sprintf(final, "("+q+") q")); got != want || got == "" {
			t.Errorf("%s has\n%swant\n%s", q, got, want)
		}
	}
}

func TestLateRowCountsInRunningTotalOfClosedWindows(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	const bill = ` AS SELECT window_end, sum(sum(v)) OVER (ORDER BY window_end) AS v
		FROM TUMBLE(b, ts, '1 hour') GROUP BY 1 EMIT ON WINDOW CLOSE`
	x.MustExec(twoStreams + "CREATE MATERIALIZED VIEW bill" + bill + `;
		CREATE MATERIALIZED VIEW filled AS SELECT time_bucket_gapfill('1 hour', ts), locf(sum(v)) AS v
			FROM b GROUP BY 1 EMIT ON WINDOW CLOSE`)
	x.MustExec(insertion("b", streamRow{v: 1}, streamRow{minute: 190, v: 10}))
	x.Restart()
	x.MustExec(insertion("b", streamRow{minute: 5, v: 100}, streamRow{minute: 130, v: 1000}))
	x.MustExec(advancing("b", 500) + "; CREATE MATERIALIZED VIEW later" + bill)
	x.awaitBackfills()
	x.wantClosed("bill", "1 1111", 2)
	x.wantClosed("later", "1 1111", 2)
	x.wantClosed("filled", "1 1 1 10", 2) // no bucket is missing
	if _, _, err := x.why("TABLE bill", true, false); err != nil {
		t.Error(err)
	}
}

func TestLateRowCountsWhileAReplacedViewKeepsItsResultOpen(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	const inner = `CREATE OR REPLACE MATERIALIZED VIEW parts AS
		SELECT window_end - INTERVAL '%s' AS ts, sum(v)::int AS v
		FROM TUMBLE(b, ts, '1 minute') GROUP BY window_end EMIT ON WINDOW CLOSE;`
	x.MustExec(twoStreams + fmt.Sprintf(inner, "1 second") + `CREATE MATERIALIZED VIEW hourly AS
		SELECT window_end, sum(v) AS v FROM TUMBLE((SELECT ts, v FROM a UNION ALL TABLE parts),
		ts, '1 hour') u GROUP BY 1 EMIT ON WINDOW CLOSE`)
	x.MustExec(fmt.Sprintf(inner, "2 hours"))
	x.awaitBackfills()
	x.MustExec(insertion("a", streamRow{v: 1}))
	x.MustExec(advancing("a", 500) + ";" + advancing("b", 100))
	x.Restart()
	x.MustExec(insertion("a", streamRow{minute: 5, v: 10}))
	x.MustExec(advancing("b", 500))
	x.wantClosed("hourly", "11", 0)
}

func TestViewWhoseWatermarkLagsCannotCloseResultsWithAStream(t *testing.T) {
	x := SingleNode(t)
	const union = `CREATE MATERIALIZED VIEW u%d AS SELECT ts FROM (SELECT ts FROM b UNION ALL
		SELECT %s FROM w%[1]d) u EMIT ON WINDOW CLOSE`
	x.MustExec(twoStreams)
	x.DeclaredWork = 100_000
	for i, c := range []struct{ windows, time, want string }{
		{"SESSION(b, ts, INTERVAL '1 hour')", "window_end", "ok"},
		{"SESSION(b, ts, INTERVAL '1 hour')", "window_start", "0A000"},
		{"SESSION(a, ts, INTERVAL '1 hour')", "window_end", "0A000"},
		{"HOP((TABLE a UNION ALL TABLE b), ts, '1 hour', '2 hours') u", "window_end", "ok"},
		{"HOP((TABLE a UNION ALL TABLE b), ts, '1 hour', '2 hours') u", "window_start", "0A000"},
		{"TUMBLE((TABLE a UNION ALL TABLE b), ts, '1 hour') u", "window_start", "ok"},
	} {
		x.MustExec(fmt.Sprintf(`CREATE MATERIALIZED VIEW w%d AS SELECT window_start, window_end, sum(v)
			FROM %s GROUP BY 1, 2 EMIT ON WINDOW CLOSE`, i, c.windows))
		x.ExpectResults(c.want, x.signed(fmt.Sprintf(union, i, c.time)))
	}
	x.ExpectResults("42P16", x.signed(`CREATE OR REPLACE MATERIALIZED VIEW w0 AS SELECT window_start,
		window_end, sum(v) FROM SESSION(a, ts, INTERVAL '1 hour') GROUP BY 1, 2 EMIT ON WINDOW CLOSE`))
}

// The day on which the clocks go back has 25 hours.
func TestIntervalJoinWithBoundOfLocalDaysCloses(t *testing.T) {
	x := SingleNode(t)
	x.SkipChecks = false
	x.MustExec(strings.ReplaceAll(twoStreams, "timestamp", "timestamptz") +
		"CREATE MATERIALIZED VIEW unpaid WITH (timezone = 'Europe/Berlin')" +
		strings.Replace(unpaid, "1 hour", "1 day", 1))
	x.MustExec(`INSERT INTO a VALUES (1, '2025-10-25 10:00Z', 1), (2, '2025-10-25 10:00Z', 2),
		(3, '2025-11-01Z', 3); ALTER STREAM b ADVANCE WATERMARK TO '2025-10-26 10:30Z'`)
	x.MustExec("INSERT INTO b VALUES (1, '2025-10-26 11:00Z', 0), (2, '2025-10-26 11:01Z', 0)")
	x.MustExec("ALTER STREAM b ADVANCE WATERMARK TO '2025-10-26 13:00Z'")
	x.wantClosed("unpaid", "2", 0)
}

func TestKeptRowsAreNoticedAndOpenResultsAboveSessionsRefused(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(twoStreams)
	const (
		hours    = "(SELECT window_end AS ts, sum(v) AS v FROM TUMBLE(b, ts, '1 hour') GROUP BY 1)"
		sessions = "(SELECT window_end AS ts, sum(v) AS v FROM SESSION(b, ts, '1 hour') GROUP BY 1)"
		keeps    = "keeps all rows"
		misses   = "can stay open after their sessions"
	)
	for _, c := range [][2]string{
		{"SELECT ts, sum(v) OVER (ORDER BY ts) FROM " + hours + " h", ""},
		{"SELECT ts, lag(v) OVER (ORDER BY ts) FROM " + hours + " h", keeps},
		{"SELECT ts FROM (" + sessions + " UNION ALL " + sessions + ") s", ""},
		{"SELECT ts FROM (" + sessions + " UNION ALL SELECT ts, v FROM a) s", misses},
		{"SELECT ts, sum(v) OVER (ORDER BY ts) FROM " + sessions + " s", misses},
		{"SELECT window_end, sum(v) FROM TUMBLE(" + sessions + ", ts, '1 day') s GROUP BY 1", misses},
		{"SELECT window_end FROM SESSION(" + sessions + ", ts, '1 day') s GROUP BY 1", misses},
		{"SELECT ts FROM " + sessions + " s QUALIFY row_number() OVER (ORDER BY ts) = 1", misses},
		{"SELECT ts FROM " + sessions + " s JOIN " + sessions + " t USING (ts)", ""},
		{"SELECT s.ts FROM " + sessions + " s ASOF JOIN " + sessions + " t ON s.ts > t.ts", misses},
		{"SELECT s.ts FROM " + sessions + " s JOIN " + sessions + " t ON t.ts BETWEEN " +
			"s.ts - INTERVAL '1 day' AND s.ts", misses},
	} {
		raws, err := sql.Parse("CREATE MATERIALIZED VIEW v AS " + c[0] + " EMIT ON WINDOW CLOSE")
		if err != nil {
			t.Fatal(err)
		}
		st, err := sql.Bind(raws[0], x.Snapshot().Catalog, sql.Options{})
		if refused := err != nil && strings.Contains(err.Error(), misses); refused != (c[1] == misses) {
			t.Errorf("%s gives %v", c[0], err)
			continue
		} else if refused {
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		got := st.(*sql.CreateView).Notices
		if len(got) != min(len(c[1]), 1) || len(got) > 0 && !strings.Contains(got[0].Message, c[1]) {
			t.Errorf("%s gives the notices %v", c[0], got)
		}
	}
}
