package nodetest_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/internal/longtest"
	"weir/protocol"
	rowcodec "weir/stream/row"
	"weir/stream/streamtest/postgres"
)

// longViews lists views with the columns body and n.
var longViews = []string{
	"SELECT body, id AS n FROM doc",
	"SELECT body, count(*) AS n FROM doc GROUP BY body",
	"SELECT DISTINCT body, grp AS n FROM doc",
	"SELECT a.body, b.body AS other, a.id * 100 + b.id AS n FROM doc a JOIN doc b " +
		"ON a.grp = b.grp AND a.id <> b.id AND a.grp = 2",
	"SELECT a.body, b.id AS n FROM doc a LEFT JOIN doc b ON a.body = b.body AND a.id < b.id",
	"SELECT body, id AS n FROM doc ORDER BY body DESC, id LIMIT 7",
	"SELECT body, rank() OVER (PARTITION BY grp ORDER BY body) AS n FROM doc",
	"SELECT body, sum(id) OVER (PARTITION BY body) AS n FROM doc",
	"SELECT body, 1 AS n FROM doc EXCEPT SELECT body, 1 FROM doc WHERE grp = 0",
	"SELECT max(body) AS body, grp AS n FROM doc GROUP BY grp",
}

// TestLongKeysDropNoRow compares views with PostgreSQL through scans, ranges, indexes and proofs,
// with key lengths around every limit.
func TestLongKeysDropNoRow(t *testing.T) {
	longtest.Require(t, "proves many queries over long keys")
	pg := &viewSession{t: t, conn: postgres.Start(t)}
	n := startViewNet(t, protocol.Newest, func(g *auth.Genesis) { g.Parameters.BackfillRows = 16 })
	both := func(text string) { t.Helper(); pg.run(text); n.run(text) }
	pg.run(`CREATE TABLE doc (id int PRIMARY KEY, grp int, body text COLLATE "C")`)
	n.run("CREATE TABLE doc (id int PRIMARY KEY, grp int, body text)")
	id := 0
	const prefix = rowcodec.KeyPrefixBytes
	for _, size := range []int{1, 1100, prefix - 5, prefix - 3, 3000, 65000} {
		for _, end := range []string{"c", "a", "b", "a"} {
			id++
			both(fmt.Sprintf("INSERT INTO doc VALUES (%d, %d, repeat('x', %d) || '%s')",
				id, id%3, size, end))
		}
	}
	for i, q := range longViews {
		pg.run(fmt.Sprintf("CREATE VIEW v%d AS %s", i, q))
		n.run(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s", i, q),
			fmt.Sprintf("CREATE INDEX ON v%d (n)", i),
			fmt.Sprintf("CREATE MATERIALIZED VIEW above%d AS SELECT n, body FROM v%[1]d", i))
		// during the backfill
		both(fmt.Sprintf("UPDATE doc SET body = body || 'z' WHERE id %% 10 = %d", i))
	}
	both("DELETE FROM doc WHERE id IN (6, 19, 22)")
	n.await("SELECT name, state, reason FROM weir_views WHERE state <> 'live' OR errors > 0", "")
	long := "'" + strings.Repeat("x", 3000)
	for i := range longViews {
		all := "SELECT md5(body), n FROM %s%d ORDER BY body, n"
		n.expect(fmt.Sprintf(all, "above", i), pg.run(fmt.Sprintf(all, "v", i)))
		for _, rest := range []string{
			"ORDER BY body, n", "WHERE body = " + long + "a' ORDER BY n", "WHERE n = 2 ORDER BY body",
			"WHERE body > " + long + "a' AND body <= " + long + "c' ORDER BY body, n",
			"WHERE body >= " + long + "' ORDER BY body LIMIT 2",
		} {
			query := fmt.Sprintf("SELECT body FROM v%d %s", i, rest)
			want := pg.run(query)
			n.expect(query, want)
			v, _ := n.proven(query)
			var got []string
			for _, r := range v.Answer.Rows {
				got = append(got, *r[0])
			}
			if strings.Join(got, ";") != want {
				t.Errorf("%.100s: the proof has other rows", query)
			}
		}
	}
	point := "SELECT n FROM v1 WHERE body = " + long + "a'"
	n.expect(point, pg.run(point))
}

// TestWidestRowOfAView checks that a row one byte over the limit is omitted, with a warning.
func TestWidestRowOfAView(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE part (id int PRIMARY KEY, a text, size int)",
		"CREATE MATERIALIZED VIEW wide WITH (on_error = 'warn') AS "+
			"SELECT a, a a1, a a2, a a3, a a4, a a5, left(a, size) b FROM part",
		"CREATE MATERIALIZED VIEW ranked AS SELECT *, rank() OVER (ORDER BY b) r FROM wide")
	// minus the NULL bitmap, the lengths and six values
	fits := rowcodec.MaxViewRowBytes - 1 - 7*3 - 6*200000
	n.run(fmt.Sprintf("INSERT INTO part SELECT g, repeat('x', 200000), %d + g "+
		"FROM generate_series(-1, 1) g", fits))
	n.expect("SELECT length(b) FROM wide ORDER BY 1", fmt.Sprintf("%d;%d", fits-1, fits))
	n.warns("SELECT 1 FROM wide",
		`materialized view "wide" has left out 1 row that failed. See "wide_errors".`)
	n.expect("SELECT state FROM weir_views WHERE name = 'ranked'", "live")
}
