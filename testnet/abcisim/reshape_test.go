package abcisim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/internal/longtest"
	"weir/node/pgcatalog/deparse"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
	"weir/stream/value"
)

// reshapedQuery returns a query with the columns k and total among others, in any order.
func reshapedQuery(rng *rand.Rand) string {
	columns := []string{"k", fmt.Sprintf("sum(n + %d) AS total", rng.IntN(3))}
	groups := []string{"k", "k, d", "d, k", "id, k"}[rng.IntN(4)]
	for _, c := range []string{"count(*) AS c", "max(n) AS x", "min(n)::text AS y"} {
		if rng.IntN(2) == 0 {
			columns = append(columns, c)
		}
	}
	if strings.Contains(groups, "d") && !strings.Contains(groups, "id") && rng.IntN(3) > 0 {
		columns = append(columns, "d")
	}
	rng.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })
	return "SELECT " + strings.Join(columns, ", ") + " FROM t GROUP BY " + groups
}

// A handover takes several blocks here, during which rows change, the view is replaced again, and
// its readers are suspended and rebuilt. Script compares each live view with the oracle.
func TestReadersOfAReshapedViewMissNoChange(t *testing.T) {
	readers := map[string]string{
		"sums":   "SELECT sum(total) AS total FROM v",
		"groups": "SELECT count(*) FROM v",
		"routed": "SELECT max(total) FROM v WHERE k = 1",
		"keyed":  "SELECT k, total + 1 AS more FROM v",
		"joined": "SELECT u.w, sum(total) FROM v JOIN u USING (k) GROUP BY 1",
	}
	for seed := range uint64(longtest.Choose(2, 30)) {
		rng := rand.New(rand.NewPCG(seed, 69))
		x := NewScript(t, "backfill_rows=6")
		x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, k int, d int, n int);
			CREATE TABLE u (k int PRIMARY KEY, w int); INSERT INTO u VALUES (0, 1), (1, 1), (2, 2);
			INSERT INTO t SELECT i, i % 4, i % 3, i FROM generate_series(1, 8) i;
			CREATE MATERIALIZED VIEW v AS ` + reshapedQuery(rng))
		names := []string{"sums", "groups", "routed", "keyed", "joined"}
		for _, name := range names {
			x.MustExec("CREATE MATERIALIZED VIEW " + name + " AS " + readers[name])
		}
		for step := range 40 {
			reader := "ALTER MATERIALIZED VIEW " + names[rng.IntN(len(names))]
			switch rng.IntN(12) {
			case 0, 1:
				got := x.Exec("CREATE OR REPLACE MATERIALIZED VIEW v AS "+reshapedQuery(rng), false)
				if strings.Contains(got, "ERROR") && !strings.Contains(got, "is switching to its new query") {
					t.Fatalf("seed %d: %s", seed, got)
				}
			case 2:
				x.Exec(reader+" SUSPEND", false)
			case 3, 4:
				x.Exec(reader+" RESUME"+[]string{"", " FROM RETAINED"}[rng.IntN(2)], false)
			case 5:
				x.Restart()
			default:
				x.MustExec(fmt.Sprintf("UPDATE t SET k = %d, n = %d WHERE id = %d", rng.IntN(4), step,
					1+rng.IntN(8)))
			}
		}
		for _, name := range names {
			x.Exec("ALTER MATERIALIZED VIEW "+name+" RESUME", false)
		}
		x.Command("blocks n=30", "")
		for _, name := range names {
			got, want := x.Query("TABLE "+name), x.Query(readers[name])
			if got != want || strings.Contains(got, "ERROR") {
				t.Errorf("seed %d: %s has\n%s, want\n%s", seed, name, got, want)
			}
		}
	}
}

func TestProducerOfAnOlderSchemaVersionKeepsWorking(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE TYPE e AS ENUM ('a', 'b'); CREATE STREAM s (gone text, n int, e e)")
	first := x.Snapshot().Catalog.Lookup("s")
	send := func(def *catalog.Relation, row ...value.Datum) string {
		op, payload, _ := x.AppendOp(def, [][]value.Datum{row})
		return x.Send([]*weirv1.Operation{op}, payload)
	}
	x.MustExec(`ALTER STREAM s DROP COLUMN gone, ALTER COLUMN n TYPE numeric(12,1);
		ALTER TYPE e RENAME VALUE 'a' TO 'c'; ALTER TYPE e RENAME VALUE 'b' TO 'a';
		CREATE MATERIALIZED VIEW v AS SELECT e, sum(n) FROM s GROUP BY e`)
	for _, label := range []string{"a", "a", "b"} {
		send(first, value.NewText("x"), value.NewInt4(2), value.NewText(label))
	}
	x.expect(x.Query("TABLE v"), "  a | 2.0\n  c | 4.0\n")
	x.expect(send(x.Snapshot().Catalog.Lookup("s"), value.NullDatum, value.NullDatum,
		value.NewText("b")), "22P02")
}

// The batch precedes the statement in its transaction, so the old constraint has rejected its row.
func TestRejectedRowKeepsItsReasonWhenItsTransactionDropsTheCheck(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE STREAM s (n int CONSTRAINT positive CHECK (n > 0))")
	x.DeclaredWork = 10_000
	op, payload, _ := x.AppendOp(x.Snapshot().Catalog.Lookup("s"),
		[][]value.Datum{{value.NewInt4(-1)}})
	x.ExpectResults("ok", x.Sign([]*weirv1.Operation{
		op, tx.StatementOp("ALTER STREAM s DROP CONSTRAINT positive"),
	}, payload))
	x.expect(x.Query("TABLE s_rejected"), "-1 | CHECK")
}

// A dump, and the tools that compare definitions, rely on this text.
func TestTextOfAReaderChangesOnlyIfItNoticesMovedColumns(t *testing.T) {
	x := NewScript(t)
	x.MustExec(`CREATE TABLE t (a int PRIMARY KEY, b int, c int);
		CREATE MATERIALIZED VIEW v AS SELECT a, b, c FROM t`)
	const joined = "SELECT v.b, count(*) FROM v JOIN t USING (a) GROUP BY 1"
	texts := [][2]string{
		{joined, joined},
		{"SELECT b FROM (SELECT * FROM v) x", "SELECT b FROM (SELECT a, b, NULL::integer AS c FROM v) x"},
	}
	for i, text := range texts {
		x.MustExec(fmt.Sprintf("CREATE MATERIALIZED VIEW r%d AS %s", i, text[0]))
	}
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT b, a, 1 AS d FROM t")
	for i, text := range texts {
		cat := x.Snapshot().Catalog
		x.expect(deparse.View(cat.Lookup(fmt.Sprint("r", i)), cat, nil), text[1])
	}
}
