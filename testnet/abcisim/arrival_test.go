package abcisim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/protocol"
)

const arrivalStreams = `CREATE STREAM a (k int, v int, ts timestamp) WITH (corrections = true);
	CREATE STREAM b (k int, v int, ts timestamp);
	CREATE STREAM c (k int, v int, ts timestamp) WITH (lineage = true, corrections = true)`

// A query over a materialized view gives what it gives over the view's text, and both take the rows
// of all streams in the order of their transactions, however these are divided into blocks.
func TestViewsPassOnArrivalOrder(t *testing.T) {
	lower := []string{
		"TABLE c UNION ALL TABLE b UNION ALL TABLE a",
		"SELECT k, v % 5 AS v, ts FROM a",
		"SELECT * FROM b WHERE v % 2 = 0 UNION ALL SELECT k, -v, ts FROM b",
		"SELECT * FROM #0 WHERE v % 3 > 0 UNION ALL SELECT k, -v, ts FROM b",
		"SELECT k, v, max(ts) AS ts FROM #0 GROUP BY k, v",
	}
	upper := []string{
		"SELECT k, first_value(v ORDER BY k), last_value(v ORDER BY k), max_by(v, ts), " +
			"array_agg(v ORDER BY k) FROM # GROUP BY k",
		"SELECT k, v FROM # QUALIFY row_number() OVER (PARTITION BY k ORDER BY ts DESC) = 1",
		"SELECT * FROM # MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES x.v AS high, " +
			"y.v AS low PATTERN (x y) DEFINE y AS y.v < x.v)",
	}
	for seed := range uint64(longtest.Choose(1, 3)) {
		rng, x := rand.New(rand.NewPCG(seed, 1)), NewScript(t, "members")
		x.SignAs("alpha")
		x.MustExec(arrivalStreams)
		var ddl []string
		for i, l := range lower {
			ddl = append(ddl,
				fmt.Sprintf("CREATE VIEW p%d AS %s", i, strings.ReplaceAll(l, "#", "p")),
				fmt.Sprintf("CREATE MATERIALIZED VIEW m%d AS %s", i, strings.ReplaceAll(l, "#", "m")))
			for j, u := range upper {
				ddl = append(ddl, fmt.Sprintf("CREATE MATERIALIZED VIEW m%d_%d AS %s", i, j,
					strings.ReplaceAll(u, "#", fmt.Sprint("m", i))))
			}
		}
		// Some views are filled from stored rows, and the others row by row.
		early := rng.IntN(len(ddl))
		x.MustExec(strings.Join(ddl[:early+1], ";"))
		var sent []string
		for values := rng.Perm(24); len(values) > 0; {
			var block strings.Builder
			for n := min(1+rng.IntN(8), len(values)); n > 0; n, values = n-1, values[1:] {
				fmt.Fprintf(&block, "alpha: INSERT INTO %c VALUES (%d, %d, '2025-01-0%d')\n",
					'a'+rng.IntN(3), rng.IntN(2), values[0], 1+rng.IntN(2))
				sent = append(sent, fmt.Sprint(values[0]))
			}
			x.together(block.String())
		}
		x.wantRows("SELECT string_agg(v::text, ' ' ORDER BY k * 0) FROM p0",
			"  "+strings.Join(sent, " ")+"\n")
		for _, text := range ddl[early+1:] {
			x.MustExec(text)
		}
		x.MustExec("DELETE FROM a WHERE v % 4 = 0; DELETE FROM c WHERE v % 4 = 1")
		x.awaitBackfills()
		for i := range lower {
			for j, u := range upper {
				rows := func(from string) string {
					return x.Query("SELECT * FROM (" + strings.ReplaceAll(u, "#", from) + ") q ORDER BY q")
				}
				want, view := rows(fmt.Sprint("p", i)), fmt.Sprintf("m%d_%d", i, j)
				if got := rows(fmt.Sprint("m", i)); got != want || strings.HasPrefix(got, "ERROR") {
					t.Errorf("seed %d: %s over m%d gives\n%swant\n%s", seed, u, i, got, want)
				}
				if got := x.Query("SELECT * FROM " + view + " q ORDER BY q"); got != want {
					t.Errorf("seed %d: %s has\n%swant\n%s", seed, view, got, want)
				}
			}
		}
	}
}

// Streams and views from version 3 have neither positions nor order columns.
func TestArrivalOrderAfterUpgrade(t *testing.T) {
	x := NewScript(t, "version=3 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec(`CREATE STREAM old (v int) WITH (corrections = true);
		CREATE MATERIALIZED VIEW copied AS TABLE old`)
	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(4, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 4)))
	x.supports("alpha")
	x.Command("blocks n=12", "")
	x.SignAs("alpha")
	x.MustExec(`CREATE STREAM new (v int);
		CREATE MATERIALIZED VIEW united AS TABLE new UNION ALL TABLE old;
		CREATE OR REPLACE MATERIALIZED VIEW copied AS SELECT v + 1 AS v FROM old`)
	for from, want := range map[string]string{
		"united": "from before protocol version 4", "copied": `"copied" does not keep it`,
	} {
		text := fmt.Sprintf("CREATE MATERIALIZED VIEW %s_list AS SELECT array_agg(v) FROM %[1]s", from)
		if got := x.Exec(text, false); !strings.Contains(got, want) {
			t.Errorf("%s: %s", text, got)
		}
	}
	x.MustExec("INSERT INTO new VALUES (5)")
	x.together("alpha: INSERT INTO new VALUES (2)\nalpha: INSERT INTO old VALUES (9)")
	x.MustExec("INSERT INTO old VALUES (7)")
	x.wantRows("TABLE united_list", "  {5,9,2,7}\n")
}
