package abcisim

import (
	"fmt"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/cockroachdb/datadriven"

	"weir/internal/longtest"
)

// TUMBLE yields the same days, weeks and months as Go's time package, including across daylight
// saving changes.
func TestCalendarWindows(t *testing.T) {
	x := newScript(t, &datadriven.TestData{})
	x.Block(nil)
	x.SkipChecks = true // there are no stored rows to prove
	const times = "(SELECT * FROM generate_series(timestamptz '%s', '%s', '7 hours') AS g (ts))"
	zones := []string{"Europe/Berlin", "America/Los_Angeles", "Australia/Lord_Howe", "UTC"}
	for _, name := range zones {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		at := func(y int, m time.Month, d, h int) time.Time {
			return time.Date(y, m, d, h, 0, 0, 0, zone)
		}
		for _, c := range []struct {
			args         string
			start        func(time.Time) time.Time
			months, days int
		}{
			{"INTERVAL '1 day'", func(l time.Time) time.Time {
				return at(l.Year(), l.Month(), l.Day(), 0)
			}, 0, 1},
			{"INTERVAL '1 day', INTERVAL '6 hours'", func(l time.Time) time.Time {
				return at(l.Year(), l.Month(), l.Day()-1+min(l.Hour()/6, 1), 6)
			}, 0, 1},
			{"INTERVAL '1 week'", func(l time.Time) time.Time {
				return at(l.Year(), l.Month(), l.Day()-(int(l.Weekday())+6)%7, 0)
			}, 0, 7},
			{"INTERVAL '1 month'", func(l time.Time) time.Time {
				return at(l.Year(), l.Month(), 1, 0)
			}, 1, 0},
			{"INTERVAL '1 year', INTERVAL '3 months'", func(l time.Time) time.Time {
				return at(l.Year()-1+min(int(l.Month())/4, 1), 4, 1, 0)
			}, 12, 0},
		} {
			for _, year := range []int{1968, 2024} {
				first, last := at(year, 1, 1, 0), at(year+1, 1, 9, 0)
				var want strings.Builder
				for ts := first; !ts.After(last); ts = ts.Add(7 * time.Hour) {
					s := c.start(ts)
					fmt.Fprintf(&want, "  %d | %d\n", s.Unix(), s.AddDate(0, c.months, c.days).Unix())
				}
				text := fmt.Sprintf("SELECT extract(epoch FROM window_start)::bigint, "+
					"extract(epoch FROM window_end)::bigint FROM TUMBLE("+times+", ts, %s, '%s') ORDER BY ts",
					first.Format(time.RFC3339), last.Format(time.RFC3339), c.args, name)
				x.wantRows(text, want.String())
				x.wantRows(inZone(name)+strings.Replace(text, ", '"+name+"'", "", 1), want.String())
			}
		}
	}
}

func (x *Script) wantRows(query, want string) {
	x.t.Helper()
	if got := x.Query(query); got != want {
		x.t.Errorf("%s: %s", query, difference(strings.Split(got, "\n"), strings.Split(want, "\n")))
	}
}

// A view that filters on the day or month of now() equals its query at all times, before and after
// each boundary.
func TestViewsFollowTheCalendar(t *testing.T) {
	longtest.Require(t, "executes many blocks")
	for _, zone := range []string{"UTC", "Europe/Berlin", "Asia/Tokyo"} {
		t.Run(zone, func(t *testing.T) { followCalendar(t, inZone(zone)) })
	}
}

// inZone returns the prefix that a session in the given time zone adds to its statements.
func inZone(name string) string { return "SET STATEMENT timezone = '" + name + "' FOR " }

func calendarQueries() (queries []string) {
	const berlin = " AT TIME ZONE 'Europe/Berlin'"
	for _, cond := range []string{
		"ts >= date_trunc('month', now())",
		"ts > date_trunc('week', now())",
		"ts <= date_trunc('hour', now()) - INTERVAL '24 hours'",
		"date_trunc('month', ts) = date_trunc('month', now())",
		"ts = date_trunc('month', now())",
		"ts >= date_trunc('month', now()) - INTERVAL '1 month' AND ts < date_trunc('month', now())",
		"ts < date_trunc('quarter', now()) + INTERVAL '2 months'",
		"ts >= date_trunc('year', current_date)",
		"ts::date = current_date",
		"ts > current_date - 3",
		"(ts AT TIME ZONE 'UTC')::date >= (now() AT TIME ZONE 'UTC')::date",
		"ts >= date_trunc('day', now() AT TIME ZONE 'UTC') AT TIME ZONE 'UTC'",
		"ts >= date_trunc('month', localtimestamp)",
		"ts::date >= date_trunc('month', now())::date",
		"ts >= date_trunc('day', now(), 'Europe/Berlin')",
		"ts >= date_trunc('month', now()" + berlin + ")" + berlin,
		"(ts" + berlin + ")::date = (now()" + berlin + ")::date",
		"ts" + berlin + " >= date_trunc('week', now()" + berlin + ")",
	} {
		queries = append(queries, "SELECT count(*), min(ts), max(ts) FROM p WHERE "+cond)
	}
	return append(queries,
		"SELECT date_trunc('week', ts) FROM p GROUP BY 1 HAVING max(ts) < now() - INTERVAL '1 hour'",
		"SELECT count(*) FROM p HAVING count(*) > 1 AND now() - min(ts) > INTERVAL '70 days'")
}

func followCalendar(t *testing.T, session string) {
	x := newScript(t, &datadriven.TestData{})
	x.MustExec(`CREATE TABLE p (ts timestamptz PRIMARY KEY);
		INSERT INTO p SELECT generate_series(timestamptz '2025-11-30', '2026-04-02', INTERVAL '23 hours');
		INSERT INTO p VALUES ('2026-02-01Z'), ('2026-01-31 23:00Z'), ('2026-01-31 23:59:59.999999Z')
			ON CONFLICT DO NOTHING`)
	queries := calendarQueries()
	for i, q := range queries {
		x.MustExec(session + fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s", i, q))
	}
	x.awaitBackfills()
	x.SkipChecks = true // queries that call now() are not provable
	for _, boundary := range []string{
		"2026-01-04 15:00", "2026-01-04 23:00", "2026-01-05 00:00", "2026-01-31 15:00",
		"2026-01-31 23:00", "2026-02-01 00:00", "2026-03-01 00:00", "2026-03-28 23:00",
		"2026-03-29 22:00", "2026-03-31 22:00", "2026-04-01 00:00", "2027-01-01 00:00",
	} {
		at, err := time.Parse("2006-01-02 15:04", boundary)
		if err != nil {
			t.Fatal(err)
		}
		for _, now := range []time.Time{at.Add(-time.Microsecond), at} {
			x.now = now.Add(-time.Second)
			x.Block(nil)
			for i, q := range queries {
				got := x.Query(fmt.Sprintf("SELECT * FROM v%d ORDER BY 1", i))
				if want := x.Query(session + q + " ORDER BY 1"); got != want || strings.Contains(got, "ERROR") {
					t.Errorf("at %s, %s has\n%swant\n%s", now, q, got, want)
				}
			}
		}
	}
}
