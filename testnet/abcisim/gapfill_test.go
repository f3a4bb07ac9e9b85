package abcisim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/stream/streamtest/postgres"
)

// gapsByHand is the query of gapsFilled for PostgreSQL, which joins the groups to generate_series.
const gapsByHand = `
WITH g AS (SELECT k, %[2]s AS b, sum(v) AS v FROM r WHERE %[3]s GROUP BY 1, 2),
  ends AS (SELECT k, %[4]s AS lo, %[5]s AS hi FROM g GROUP BY k)
SELECT ends.k, extract(epoch FROM s)::bigint, coalesce(g.v, 0),
  CASE WHEN g.b IS NULL THEN p.v ELSE g.v END,
  (SELECT v FROM g WHERE k = ends.k AND b <= s AND v IS NOT NULL ORDER BY b DESC LIMIT 1),
  round(CASE WHEN g.b IS NULL
    THEN p.v + (n.v - p.v) * extract(epoch FROM s - p.b) / extract(epoch FROM n.b - p.b)
    ELSE g.v END, 6)
FROM ends CROSS JOIN generate_series(lo, hi, INTERVAL '%[1]s') s
  LEFT JOIN g ON g.k = ends.k AND g.b = s
  LEFT JOIN LATERAL (SELECT * FROM g WHERE k = ends.k AND b < s ORDER BY b DESC LIMIT 1) p ON true
  LEFT JOIN LATERAL (SELECT * FROM g WHERE k = ends.k AND b > s ORDER BY b LIMIT 1) n ON true
ORDER BY 1, 2`

const gapsFilled = `
SELECT k, extract(epoch FROM time_bucket_gapfill('%[1]s', ts))::bigint AS b,
  coalesce(sum(v), 0) AS z, locf(sum(v)) AS l, locf(sum(v), treat_null_as_missing => true) AS m,
  round(interpolate(sum(v)), 6) AS i
FROM r WHERE %[2]s GROUP BY k, time_bucket_gapfill('%[1]s', ts)`

// Queries, proofs and views fill the gaps of a changing table as PostgreSQL does by hand.
func TestGapFillEqualsPostgres(t *testing.T) {
	longtest.Require(t, "starts PostgreSQL")
	pg, x := postgres.Start(t), NewScript(t)
	ask := func(text string) (out string) {
		results, err := pg.Exec(t.Context(), text).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range results[len(results)-1].Rows {
			cells := make([]string, len(row))
			for i, cell := range row {
				if cells[i] = string(cell); cell == nil {
					cells[i] = "NULL"
				}
			}
			out += "  " + strings.Join(cells, " | ") + "\n"
		}
		return out
	}
	both := func(text string) { ask(text); x.MustExec(text) }
	ask("SET timezone = 'Europe/Berlin'")
	both("CREATE TABLE r (id int PRIMARY KEY, k int, ts timestamptz, v numeric(8, 2))")
	const from, until = "timestamptz '2024-10-26 10:10Z'", "timestamptz '2024-10-29 23:00Z'"
	var ours, theirs []string
	for _, c := range [][2]string{
		{"1 hour", "date_bin('1 hour', %s, '2000-01-03')"},
		{"1 day", "date_trunc('day', %s)"},
		{"1 week", "date_trunc('week', %s)"},
		{"1 month", "date_trunc('month', %s)"},
	} {
		bucket := func(of string) string { return fmt.Sprintf(c[1], of) }
		open, bounded := "id < 20", "ts >= "+from+" AND "+until+" > ts"
		if c[0] != "1 hour" {
			open = "true"
		}
		ours = append(ours, fmt.Sprintf(gapsFilled, c[0], open), fmt.Sprintf(gapsFilled, c[0], bounded))
		theirs = append(theirs, fmt.Sprintf(gapsByHand, c[0], bucket("ts"), open, "min(b)", "max(b)"),
			fmt.Sprintf(gapsByHand, c[0], bucket("ts"), bounded, bucket(from), until+" - INTERVAL '1 us'"))
	}
	session := inZone("Europe/Berlin")
	for i, query := range ours {
		x.MustExec(session + fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s", i, query))
	}
	rng := rand.New(rand.NewPCG(4, 67))
	var rows []string
	for id := range 26 {
		rows = append(rows, fmt.Sprintf("(%d, %d, %s + INTERVAL '%d minutes', nullif(%d, 0) * 1.25)",
			id, rng.IntN(2), from, (rng.IntN(5000)-500)*(1+id/20*60), rng.IntN(9)-2))
	}
	for _, change := range []string{
		"INSERT INTO r VALUES " + strings.Join(rows, ", "),
		"UPDATE r SET ts = ts - INTERVAL '7 hours', v = v + 1 WHERE id % 3 = 0",
		"DELETE FROM r WHERE id % 2 = 0",
	} {
		both(change)
		for i, query := range ours {
			want := ask(theirs[i])
			x.wantRows(session+query+" ORDER BY 1, 2", want)
			x.wantRows(fmt.Sprintf("SELECT * FROM v%d ORDER BY 1, 2", i), want)
		}
	}
}

func TestGapHasAtMostMaxGapRows(t *testing.T) {
	x := NewScript(t)
	x.Block(nil)
	x.SkipChecks = true // the rows are too many for the oracle
	const gap = "SELECT count(*) FROM (SELECT time_bucket_gapfill('1 second', ts) FROM (VALUES " +
		"(to_timestamp(0)), (to_timestamp(%d + 1))) v (ts) GROUP BY 1) g"
	x.expectRows(fmt.Sprintf(gap, 100_000), "100002")
	x.expect(x.Query(fmt.Sprintf(gap, 100_001)), "54000")
}
