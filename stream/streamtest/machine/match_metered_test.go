package machine_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"weir/internal/cputime"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/streamtest/machine"
)

// search describes a MATCH_RECOGNIZE query, the number of its input rows and the length of their
// column s.
type search struct {
	name        string
	rows, bytes int
	clauses     string
}

// run executes the search with a budget of the given number of units, and returns the number of
// output rows and the work used.
func (s search) run(t *testing.T, units int64) (rows int, work int64, err error) {
	m := machine.New(engine.Limits{})
	p, err := m.Bind(fmt.Sprintf(`WITH t AS (SELECT timestamp '2026-01-01' + g * interval '1 s'
		AS ts, g AS v, g / 7.0 AS n, g / 7::float8 AS f, repeat('x', %d) || -g AS s
		FROM generate_series(1, %d) g)
		SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts %s)`, s.bytes, s.rows, s.clauses))
	if err != nil {
		t.Fatal(err)
	}
	calls := fn.NewMeter(10_000, units)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	start := cputime.Now()
	got, err := m.Eng.Answer(p, engine.Env{Calls: calls})
	took := cputime.Now() - start
	runtime.ReadMemStats(&after)
	bytes := int64(after.TotalAlloc - before.TotalAlloc)
	t.Logf("%d units, %d bytes and %v each", calls.Units, bytes/calls.Units,
		took/time.Duration(calls.Units))
	if input := 8 * int64(s.rows); bytes > 600*(calls.Units+input) {
		// upstream operators are metered separately
		t.Errorf("%d units of work took %d bytes", calls.Units, bytes)
	}
	if err == nil {
		rows = len(got.Rows().Rows)
	}
	return rows, calls.Units, err
}

func each(n int, format, separator string) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(list, separator)
}

// TestSearchStopsWithItsBudget checks that every cause of a long search is metered, and that the
// search is aborted part-way when the budget runs out.
func TestSearchStopsWithItsBudget(t *testing.T) {
	const (
		budget = 200_000
		fails  = "MEASURES count(*) AS m PATTERN (A+ B) DEFINE B AS v < 0, A AS "
		all    = " ALL ROWS PER MATCH AFTER MATCH SKIP TO NEXT ROW PATTERN (A+) DEFINE A AS true"
	)
	for _, s := range []search{
		{"exponential", 60, 1, "MEASURES count(*) AS m PATTERN ((A | A)+ B) DEFINE B AS false"},
		{"nested", 60, 1, "MEASURES count(*) AS m PATTERN (((((A+)+)+?)+)+ B) DEFINE B AS false"},
		{"average", 2000, 1, fails + "avg(A.v) > 0"},
		{"numeric average", 2000, 1, fails + "avg(A.n) > 0"},
		{"float sum", 2000, 1, fails + "sum(A.f) > 0"},
		{"distinct", 2000, 1, fails + "count(DISTINCT A.s) + sum(DISTINCT A.n) > 0"},
		{"extremes", 2000, 1, fails + "min(A.s) <= max(A.s)"},
		{"extremes of long texts", 200, 20_000, fails + "min(A.s) IS NOT NULL"},
		{"many navigations", 2000, 1, fails + "-1 NOT IN (" +
			each(500, "coalesce(last(v, %d), 0)", ",") + ")"},
		{"regular expression", 2000, 1, fails + "s !~ '(y{99}){99}'"},
		{"all rows", 2000, 1, "MEASURES sum(v) AS m" + all},
		{"all rows of long texts", 200, 20_000, "MEASURES count(*) AS m" + all},
		{"many measures", 2000, 1, "MEASURES " + each(500, "first(s, %d) AS m%[1]d", ",") + all},
		{"measures that fail", 2000, 1, "MEASURES v / 0 AS m" + all},
	} {
		t.Run(s.name, func(t *testing.T) {
			if _, work, err := s.run(t, budget); !errors.Is(err, fn.ErrWork) || work > budget+10_000 {
				t.Errorf("it ended after %d units: %v", work, err)
			}
		})
	}
}

// TestAggregatesAreIncremental checks that each attempt to match A+ B takes linear rather than
// quadratic work.
func TestAggregatesAreIncremental(t *testing.T) {
	s := search{clauses: "MEASURES count(*) AS m PATTERN (A+ B) DEFINE A AS avg(A.v) > 0, B AS v < 0"}
	s.rows = 600
	if rows, work, err := s.run(t, 2*600*600); rows != 0 || err != nil {
		t.Errorf("%d rows after %d units: %v", rows, work, err)
	}
}

// TestLongMatchNeedsNoStack is a regression test: 1.5 million steps overflowed the stack when the
// search was recursive.
func TestLongMatchNeedsNoStack(t *testing.T) {
	s := search{rows: 99_000, clauses: "MEASURES count(*) AS m PATTERN (" + strings.Repeat("(", 14) +
		"A" + strings.Repeat("){1,2}?", 13) + ")+ B) DEFINE B AS true"}
	if rows, work, err := s.run(t, 2_000_000); rows != 1 || err != nil {
		t.Errorf("%d rows after %d units: %v", rows, work, err)
	}
}

// TestRecompiledPatternsCostTheirSize checks that a non-constant regular expression, which is
// compiled for each row, is charged in proportion to its repetition counts.
func TestRecompiledPatternsCostTheirSize(t *testing.T) {
	for _, pattern := range []string{
		"'(y{99}){99}'", "repeat('y{255}', 39)", "'(?x)(y{99}) (?#){99}'", "repeat('[^é]?', 165)",
		"repeat('(', 12) || 'y' || repeat(')+', 12)", "'([' || repeat('éю', 200) || ']?){255}'",
		"repeat('(y|', 90) || repeat(')*', 90)", "repeat('y', 1000)", "'y'",
	} {
		m := machine.New(engine.Limits{})
		p, err := m.Bind("SELECT count(*) FROM generate_series(1, 200) g WHERE 'a' ~* (" + pattern +
			" || g)")
		if err != nil {
			t.Fatal(err)
		}
		calls := fn.NewMeter(10_000, 1<<40).WithPatterns(true)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		start := cputime.Now()
		if _, err := m.Eng.Answer(p, engine.Env{Calls: calls}); err != nil {
			t.Fatal(err)
		}
		took := cputime.Now() - start
		runtime.ReadMemStats(&after)
		bytes := int64(after.TotalAlloc-before.TotalAlloc) / calls.Units
		t.Logf("%s: %d bytes and %v for a unit", pattern, bytes, took/time.Duration(calls.Units))
		if bytes > 600 {
			t.Errorf("%s: a unit took %d bytes", pattern, bytes)
		}
	}
}
