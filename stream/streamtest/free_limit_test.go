package streamtest

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"
)

// forgetful has one view for each operator that frees state below the watermark.
var forgetful = map[string]string{
	"groups": `SELECT k, window_end, count(DISTINCT n) AS c, max(n) AS m
		FROM TUMBLE(s, at, INTERVAL '1 minute') GROUP BY k, window_end`,
	"sessions": `SELECT k, n, window_end FROM SESSION(s, at, INTERVAL '30 seconds', k)`,
	"top": `SELECT * FROM (SELECT k, n, row_number() OVER (PARTITION BY window_end ORDER BY n) AS r
		FROM TUMBLE(s, at, INTERVAL '1 minute')) t WHERE r <= 3`,
	"partitions": `SELECT k, sum(n) OVER (PARTITION BY window_end ORDER BY n) AS r
		FROM TUMBLE(s, at, INTERVAL '1 minute')`,
	"neighbours":   `SELECT k, n - lag(n) OVER (PARTITION BY k ORDER BY at) AS d FROM s`,
	"as of before": `SELECT a.n, b.n AS m FROM s a ASOF LEFT JOIN s b ON a.k = b.k AND b.at < a.at`,
	"as of behind": `SELECT a.n, b.n AS m FROM s a ASOF JOIN s b ON a.k = b.k AND a.at <= b.at`,
	"joins": `SELECT a.n, b.n AS m FROM s a LEFT JOIN s b
		ON a.k = b.k AND b.at BETWEEN a.at AND a.at + INTERVAL '1 minute'`,
	"sets": `SELECT at, n FROM s EXCEPT SELECT at, k FROM s`,
	"patterns": `SELECT * FROM s MATCH_RECOGNIZE (PARTITION BY k ORDER BY at
		MEASURES UP.n AS top PATTERN (A UP) WITHIN INTERVAL '1 minute'
		DEFINE UP AS UP.n > PREV(UP.n)) m`,
}

// waiting returns a scenario in which the watermark has passed 40 rows of a view, none of which has
// been freed yet.
func waiting(t *testing.T, view string) *scenario {
	t.Helper()
	s := newScenario()
	s.freeing = new(int64(never))
	for _, text := range []string{
		"CREATE TABLE elsewhere (id int PRIMARY KEY);" +
			"CREATE STREAM s (at timestamp, k int, n int, WATERMARK FOR at AS at);" +
			"CREATE MATERIALIZED VIEW v AS " + view,
		"INSERT INTO s SELECT timestamp '2001-05-01 10:00' + i * INTERVAL '20 seconds' " +
			"+ i % 5 * INTERVAL '1 minute', i % 4, i FROM generate_series(1, 40) AS g(i)",
		"INSERT INTO s VALUES ('2001-05-02 10:00', 4, 50)",
	} {
		_, err := s.run(text, "p")
		must(err)
		_, err = s.step()
		must(err)
	}
	return s
}

// elsewhere runs a step with the given freeing allowance in which the view receives no rows. It
// returns the number of state entries that the view has afterwards.
func (s *scenario) elsewhere(t *testing.T, id int, freeing int64) (entries int) {
	t.Helper()
	s.freeing = &freeing
	_, err := s.run(fmt.Sprintf("INSERT INTO elsewhere VALUES (%d)", id), "p")
	must(err)
	if out, err := s.step(); err != nil || out != "" {
		t.Fatalf("forgetting puts out %q, %v", out, err)
	}
	for _, n := range s.eng.Running(s.cat.Lookup("v").ID).Nodes {
		entries += n.Entries
	}
	return entries
}

// TestAQuietViewForgetsWhatItMay checks that a backlog of obsolete entries is freed gradually. No
// step may exceed its allowance, and steps in which the view receives no rows must eventually free
// everything.
func TestAQuietViewForgetsWhatItMay(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(forgetful)) {
		t.Run(name, func(t *testing.T) {
			s := waiting(t, forgetful[name])
			all := s.elsewhere(t, 0, 0)
			least := waiting(t, forgetful[name]).elsewhere(t, 0, math.MaxInt32)
			if all-least < 10 {
				t.Fatalf("%d entries are kept, and %d needed", all, least)
			}
			if got := waiting(t, forgetful[name]).elsewhere(t, 0, int64(all-least)); got != least {
				t.Errorf("%d entries stay, though all that can go may", got-least)
			}
			if got := waiting(t, forgetful[name]).elsewhere(t, 0, int64(all-least-1)); got != least+1 {
				t.Errorf("%d entries stay, where one must", got-least)
			}
			for i, left := 1, all; left > least; i++ {
				got := s.elsewhere(t, i, 3)
				if left-got > 3 || left == got {
					t.Fatalf("%d entries go in a step that may forget 3, %d are too many", left-got, got-least)
				}
				left = got
			}
		})
	}
}
