package abcisim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/protocol"
	"weir/stream/plan"
)

// The gap of a sessionModel and the reach of its late rows, in minutes.
const modelGap, modelReach = 2, 2 * plan.MaxSessionReach

// sessionModel computes sessions as the manual defines them, from all rows each time. It shares no
// code with the operator or the oracle.
type sessionModel struct {
	rows, failed    []streamRow
	watermark, lost int
}

// modelSession has the minutes of the first and the last row.
type modelSession struct{ k, first, last, sum int }

func (s modelSession) touches(r streamRow) bool {
	return r.k == s.k && s.first-modelGap <= r.minute && r.minute <= s.last+modelGap
}

func sessionsOf(rows []streamRow) (out []modelSession) {
	for _, r := range slices.SortedFunc(slices.Values(rows), func(a, b streamRow) int {
		return (a.k-b.k)<<20 + a.minute - b.minute
	}) {
		if n := len(out); n == 0 || !out[n-1].touches(r) {
			out = append(out, modelSession{k: r.k, first: r.minute})
		}
		s := &out[len(out)-1]
		s.last, s.sum = r.minute, s.sum+r.v
	}
	return out
}

// touched returns the open or the closed sessions that a row would join.
func (m *sessionModel) touched(all []modelSession, r streamRow, open bool) []modelSession {
	return slices.DeleteFunc(slices.Clone(all), func(s modelSession) bool {
		return !s.touches(r) || s.last+modelGap >= m.watermark != open
	})
}

// add applies the rows of a transaction.
func (m *sessionModel) add(t *testing.T, rows []streamRow) {
	before, reach := sessionsOf(m.rows), m.watermark-modelReach
	remembered := func(s modelSession) bool { return s.last+modelGap >= reach }
	var candidates, counted []streamRow
	for _, r := range rows {
		open := m.touched(before, r, true)
		switch {
		case slices.ContainsFunc(m.touched(before, r, false), remembered):
		case r.minute >= reach || len(open) > 0 && open[0].first <= r.minute:
			candidates = append(candidates, r)
		case len(open) > 0:
			m.failed = append(m.failed, r)
		}
	}
	merged := sessionsOf(slices.Concat(m.rows, candidates))
	for _, r := range candidates {
		if len(m.touched(merged, r, true)) > 0 {
			counted = append(counted, r)
		}
	}
	for _, r := range rows { // Flink drops a row only if the session that it would be in is over
		if !slices.Contains(counted, r) && !slices.Contains(m.failed, r) &&
			len(m.touched(before, r, false)) == 0 &&
			len(m.touched(sessionsOf(append(slices.Clone(m.rows), r)), r, true)) > 0 {
			t.Errorf("an open session misses %v at the watermark %d", r, m.watermark)
		}
	}
	m.rows, m.lost = append(m.rows, counted...), m.lost+len(rows)-len(counted)
	for _, r := range rows {
		m.watermark = max(m.watermark, r.minute)
	}
}

// draw returns a transaction: rows on time, scattered late ones, or a chain that goes backwards
// from the watermark or from the start of an open session.
func (m *sessionModel) draw(rng *rand.Rand) (rows []streamRow) {
	k, from, n := rng.IntN(3), m.watermark-rng.IntN(3), 1+rng.IntN(3)
	step := func() int { return -1 - rng.IntN(modelGap) }
	switch rng.IntN(6) {
	case 0:
		from, step = m.watermark, func() int { return rng.IntN(4) }
	case 1:
		from = m.watermark + rng.IntN(2*modelReach)
	case 2:
		step = func() int { return -rng.IntN(modelReach / 2) }
	default:
		if open := m.touched(sessionsOf(m.rows), streamRow{k: k, minute: from}, true); len(open) > 0 {
			from = open[0].first
		}
		if rng.IntN(3) == 0 {
			n += rng.IntN(modelReach)
		}
	}
	for range n {
		from += step()
		rows = append(rows, streamRow{k: k, minute: from, v: rng.IntN(1 << 20)})
	}
	rng.Shuffle(n, func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	return rows
}

// Sessions do not depend on blocks or restarts, or on when and how their view has read the rows.
func TestLateRowsInSessionsFollowTheModel(t *testing.T) {
	failed, lost := 0, 0
	for seed := range longtest.Choose(4, 40) {
		m := compareSessionsWithModel(t, uint64(seed))
		failed, lost = failed+len(m.failed), lost+m.lost
	}
	if failed == 0 || lost == failed {
		t.Errorf("of %d rows that were left out, %d have failed", lost, failed)
	}
}

func compareSessionsWithModel(t *testing.T, seed uint64) *sessionModel {
	x, rng := Restarting(t, protocol.Newest), rand.New(rand.NewPCG(seed, 87))
	x.SkipChecks = false
	stream := []string{"a", "b"}[seed%2] // only a has corrections, and keeps the rows of sessions
	define := func(name, groups string) string {
		return fmt.Sprintf(`CREATE OR REPLACE MATERIALIZED VIEW %s WITH (on_error = 'warn') AS
			SELECT k, window_start, sum(v) AS v FROM SESSION(%s, ts, '%d minutes', k)
			GROUP BY %s EMIT ON WINDOW CLOSE;`, name, stream, modelGap, groups)
	}
	x.MustExec(twoStreams + advancing(stream, 0) + ";" + define("early", "1, 2, window_end") +
		define("by_start", "1, 2") + define("replaced", "1, 2, window_end") + define("paused", "1, 2"))
	m := &sessionModel{}
	for block := range 16 {
		var txs [][]byte
		for range 1 + rng.IntN(4) {
			rows := m.draw(rng)
			m.add(t, rows)
			txs = append(txs, x.signed(insertion(stream, rows...)))
		}
		x.ExpectResults(strings.TrimSpace(strings.Repeat("ok ", len(txs))), txs...)
		switch block {
		case 3:
			x.MustExec("ALTER MATERIALIZED VIEW paused SUSPEND")
		case 6, 12:
			x.Restart()
		case 8: // when a replacement ends depends on the blocks, so this comes before it
			if err := x.recut(); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		case 9:
			x.MustExec("ALTER MATERIALIZED VIEW paused RESUME;" + define("replaced", "window_end, 1, 2"))
		}
	}
	x.MustExec(advancing(stream, m.watermark+modelGap+1) + ";" + define("later", "1, 2, window_end"))
	x.awaitBackfills()
	var want []string
	for _, s := range sessionsOf(m.rows) {
		want = append(want, fmt.Sprint(s.k, " | ", minuteText(s.first), " | ", s.sum))
	}
	for _, view := range []string{"early", "by_start", "replaced", "paused", "later"} {
		got := x.Query("SELECT k, to_char(window_start, 'YYYY-MM-DD HH24:MI:SS'), v FROM " + view +
			" ORDER BY 1, 2")
		if _, rows, warned := strings.Cut(got, `_errors".`); warned {
			got = rows
		}
		if !slices.Equal(strings.Fields(got), strings.Fields(strings.Join(want, "\n"))) {
			t.Errorf("seed %d: %s has\n%swant\n%s", seed, view, got, strings.Join(want, "\n"))
		}
		failed := strings.TrimSpace(x.Query("SELECT count(*) FROM " + view + "_errors"))
		if lost := x.Snapshot().LeftOut(x.RelationID(view)); failed != fmt.Sprint(len(m.failed)) ||
			lost != uint64(m.lost) {
			t.Errorf("seed %d: %s has left out %d rows, of which %s have failed; want %d and %d",
				seed, view, lost, failed, m.lost, len(m.failed))
		}
	}
	return m
}
