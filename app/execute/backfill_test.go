package execute_test

import (
	"testing"

	"weir/protocol"
	"weir/testnet/abcisim"
)

// The stored key of a view without a key includes the form of values such as 1.0. A backfill
// compared changes with its cursor without the form, and so counted them twice or never.
func TestBackfillCountsEachFormOnce(t *testing.T) {
	for _, note := range []string{"'x'", "repeat('x', 3000)"} {
		x := abcisim.Restarting(t, protocol.Newest, "backfill_rows=2")
		x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, note text, n numeric);
			CREATE MATERIALIZED VIEW bag AS SELECT note, n FROM t UNION ALL SELECT '', 0`)
		x.MustExec("INSERT INTO t SELECT g, " + note + ", round(1.0, g) FROM generate_series(1, 12) g")
		x.MustExec("CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM bag")
		x.Restart()
		x.MustExec("INSERT INTO t SELECT -id, note, n FROM t")
		for range 8 {
			x.Block(nil)
		}
		if got, want := x.Query("TABLE total"), x.Query("SELECT count(*) FROM bag"); got != want {
			t.Errorf("with %s the view has %s, want %s", note, got, want)
		}
	}
}
