package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/protocol"
	"weir/stream/value"
)

// The script compares each view with the evaluator of proofs after every block.
func TestNumericsAroundUpgrade(t *testing.T) {
	const long = "99999999999999999999.000000000000000001"
	const rounded = "100000000000000000000.00000000000000000"
	const totals = "SELECT sum(v) AS s, sum(v * v) AS squares, stddev(v) AS d FROM t WHERE id < 5"
	x := NewScript(t, "version=3 orgs=(alpha)")
	x.SignAs("alpha")
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, v numeric UNIQUE, cents numeric(10, 2));
		CREATE STREAM s (v numeric, vs numeric[], j jsonb);
		CREATE MATERIALIZED VIEW old AS SELECT sum(v) AS s, avg(cents) AS a, count(v) AS n FROM t;
		CREATE MATERIALIZED VIEW tiny AS SELECT id, v * 1e-30 * 1e-30 > 0 AS positive FROM t;
		CREATE MATERIALIZED VIEW running AS SELECT id, sum(v) OVER (ORDER BY id) FROM t`)
	x.MustExec("INSERT INTO t VALUES (1, " + long + ", 1), (2, 1.0, 2)")
	x.expectValue("SELECT s FROM old", rounded)
	x.expect(x.Exec("INSERT INTO t VALUES (3, 'NaN', 0)", false), "0A000")
	x.expect(x.Exec("CREATE TABLE u (v numeric(39))", false), "22023")
	var wide [][]value.Datum
	types := []value.Type{
		value.Of(value.Numeric), value.ArrayOf(value.Of(value.Numeric)), value.Of(value.JSONB),
	}
	for i, text := range []string{"1e40", "{NaN}", "1e400"} {
		row := make([]value.Datum, len(types))
		row[i], _ = value.ParseLossless(text, types[i])
		if code := x.appends("s", [][]value.Datum{row}); code != tx.CodeBadPayload {
			t.Errorf("version 3 answers %s with %d", text, code)
		}
		wide = append(wide, row)
	}

	x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(4, %d, '%s')$$)", x.Height()+12,
		protocol.UpgradeName("", 4)))
	x.supports("alpha")
	x.Command("blocks n=12", "")
	x.SignAs("alpha")
	if code := x.appends("s", wide); code != 0 {
		t.Errorf("version 4 answers with %d", code)
	}
	x.MustExec("CREATE MATERIALIZED VIEW new AS " + totals)
	x.expectValue("SELECT s FROM old", rounded)
	x.expectValue("SELECT s FROM new", "100000000000000000000.000000000000000001")
	x.expect(x.Exec("INSERT INTO t VALUES (3, 1."+strings.Repeat("0", 50)+", 0)", false), "23505")

	// A plan of version 3 computes exactly with wide values, and retracts what it once rounded.
	x.MustExec("INSERT INTO t VALUES (3, 1e50, 'NaN')")
	x.Restart()
	x.expectValue("SELECT s - 1e50 || ' ' || a || ' ' || n FROM old",
		"100000000000000000000.000000000000000001 NaN 3")
	x.MustExec("DELETE FROM t WHERE id = 3")
	x.expectValue("SELECT s FROM old", rounded)
	x.MustExec("DELETE FROM t")
	x.expectValue("SELECT count(*) FROM tiny", "0")
	x.RequireViewsLive()
}

func TestWideArithmeticIsMeteredByItsSize(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.Block(nil)
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY, v numeric); CREATE TABLE out (b boolean)")
	x.MustExec("INSERT INTO t VALUES (1, 2.5), (2, 2.5 + 1e-999)")
	for _, e := range []string{"v * (v + i)", "ln(v + i)", "sum(v) OVER (ORDER BY i)"} {
		var work [2]uint64
		for i := range work {
			x.Block([][]byte{x.SignSQL(fmt.Sprintf(`INSERT INTO out SELECT bool_and(b) FROM (SELECT
				%s > 0 AS b FROM t, generate_series(1, 20) i WHERE id = %d) x`, e, i+1))})
			work[i] = x.LastBlock.TxWork
		}
		if work[1] < work[0]+20*100 {
			t.Errorf("%s costs %d when narrow, and %d when wide", e, work[0], work[1])
		}
	}
}
