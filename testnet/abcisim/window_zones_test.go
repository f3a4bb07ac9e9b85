package abcisim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
)

// wallClock divides the time around a day into windows with Go's time package, by reading the clock
// of a zone every quarter of an hour.
type wallClock struct {
	zone *time.Location
	near time.Time
}

// bounds returns the instants at which the clock first reaches each multiple of a step, or each
// month for the step 0. If clocks go back by whole steps, these repeat.
func (c wallClock) bounds(step time.Duration) (out []time.Time) {
	const tick = 15 * time.Minute
	read := func(t time.Time) (window, east int64) {
		local := t.In(c.zone)
		_, offset := local.Zone()
		if step == 0 {
			return int64(local.Year()*12 + int(local.Month())), 0
		}
		return (t.Unix() + int64(offset)) / int64(step.Seconds()), int64(offset)
	}
	t := c.near.Add(-100 * day)
	latest, _ := read(t)
	for ; t.Before(c.near.Add(100 * day)); t = t.Add(tick) {
		window, east := read(t)
		_, before := read(t.Add(-2 * time.Hour))
		seconds := int64(step.Seconds())
		repeats := before > east && (before-east)%seconds == 0 && (t.Unix()+east)%seconds == 0
		if window > latest || repeats {
			out = append(out, t)
		}
		latest = max(latest, window)
	}
	return out
}

// zonedWindows is a call of a window function, and the windows that it must give a time.
type zonedWindows struct {
	call    string
	windows func(t time.Time) (starts, ends []time.Time)
}

func (c wallClock) windows() []zonedWindows {
	after := func(bounds []time.Time, t time.Time) int {
		i, _ := slices.BinarySearchFunc(bounds, t.Add(1), time.Time.Compare)
		return i
	}
	hop := func(step time.Duration, n int) func(time.Time) (starts, ends []time.Time) {
		bounds := c.bounds(step)
		return func(t time.Time) (starts, ends []time.Time) {
			i := after(bounds, t)
			return bounds[i-n : i], bounds[i : i+n]
		}
	}
	cumulate := func(step, size time.Duration) func(time.Time) (starts, ends []time.Time) {
		steps, periods := c.bounds(step), c.bounds(size)
		return func(t time.Time) (starts, ends []time.Time) {
			i := after(periods, t)
			ends = steps[after(steps, t):after(steps, periods[i])]
			return slices.Repeat(periods[i-1:i], len(ends)), ends
		}
	}
	const h, month = time.Hour, 0
	return []zonedWindows{
		{"TUMBLE(s, ts, '15 minutes')", hop(h/4, 1)},
		{"TUMBLE(s, ts, '1 hour')", hop(h, 1)},
		{"TUMBLE(s, ts, '2 hours')", hop(2*h, 1)},
		{"TUMBLE(s, ts, '24 hours')", hop(day, 1)},
		{"HOP(s, ts, '1 hour', '3 hours')", hop(h, 3)},
		{"HOP(s, ts, '6 hours', '1 day')", hop(6*h, 4)},
		{"HOP(s, ts, '1 day', '3 days')", hop(day, 3)},
		{"HOP(s, ts, '1 month', '2 months')", hop(month, 2)},
		{"CUMULATE(s, ts, '1 hour', '1 day')", cumulate(h, day)},
		{"CUMULATE(s, ts, '3 hours', '12 hours')", cumulate(3*h, 12*h)},
		{"CUMULATE(s, ts, '1 day', '1 month')", cumulate(day, month)},
	}
}

// Windows of every kind have the bounds of the wall clock, in queries, proofs and views. Watermarks
// close them at those bounds, and a late row is in those that were still open.
func TestWindowsFollowClockChanges(t *testing.T) {
	for i, change := range []string{
		"Europe/Berlin 2024-10-27", "Europe/Berlin 2024-03-31", "Asia/Kolkata 2024-02-29",
		"America/Sao_Paulo 2018-02-18", "America/Sao_Paulo 2018-11-04", "Europe/Dublin 2024-03-31",
		"Australia/Lord_Howe 2024-04-06", "Australia/Lord_Howe 2024-10-05", "UTC 2024-02-29",
	} {
		t.Run(change, func(t *testing.T) {
			if i > 0 {
				longtest.Require(t, "executes many blocks")
			}
			name, date, _ := strings.Cut(change, " ")
			zone, err := time.LoadLocation(name)
			if err != nil {
				t.Fatal(err)
			}
			near, _ := time.Parse(time.DateOnly, date)
			followClock(t, wallClock{zone, near})
		})
	}
}

func followClock(t *testing.T, c wallClock) {
	x, session := NewScript(t), inZone(c.zone.String())
	x.KeepOneNode()
	x.SkipChecks = true // until all rows have arrived
	x.MustExec("CREATE STREAM s (ts timestamptz(3), v int, WATERMARK FOR ts AS ts)")
	all := c.windows()
	sums := [...]string{"sum(v)", "sum(DISTINCT v)"} // with and without shared panes
	for i, w := range all {
		for j, sum := range sums {
			x.MustExec(session + fmt.Sprintf("CREATE MATERIALIZED VIEW v%d_%d AS SELECT window_end, %s "+
				"FROM %s GROUP BY window_start, window_end EMIT ON WINDOW CLOSE", i, j, sum, w.call))
		}
	}
	rng := rand.New(rand.NewPCG(4, 67))
	var rows []arrival
	var watermark time.Time
	for _, hours := range []int{-20, -2, 0, 1, 2, 4, 16, 23, 50, 40 * 24} {
		var values []string
		before := watermark
		for _, ago := range []int{0, rng.IntN(8), rng.IntN(16), rng.IntN(120)} {
			at := c.near.Add(time.Duration(hours*60-ago*15) * time.Minute)
			values = append(values, fmt.Sprintf("('%s', %d)", at.Format(time.RFC3339), len(rows)))
			if rows = append(rows, arrival{at, before, len(rows)}); ago == 0 {
				watermark = at
			}
		}
		x.MustExec("INSERT INTO s VALUES " + strings.Join(values, ", "))
	}
	x.awaitBackfills()
	for i, w := range all {
		view := closingView{ends: func(t time.Time) []time.Time { _, ends := w.windows(t); return ends }}
		want, _ := view.expect(rows, watermark)
		for j := range sums {
			x.wantRows(fmt.Sprintf("SELECT * FROM v%d_%d ORDER BY 1", i, j), want)
		}
		var bounds strings.Builder
		for _, r := range rows {
			starts, ends := w.windows(r.at)
			for k := range starts {
				fmt.Fprintf(&bounds, "  %d | %d | %d\n", r.v, starts[k].Unix(), ends[k].Unix())
			}
		}
		x.wantRows(session+"SELECT v, extract(epoch FROM window_start)::bigint, extract(epoch FROM "+
			"window_end)::bigint FROM "+w.call+" ORDER BY 1, 3", bounds.String())
	}
	x.proven("SELECT * FROM v8_0 WHERE window_end = '"+
		c.bounds(day)[100].Format(time.RFC3339)+"'", false, false)
}
