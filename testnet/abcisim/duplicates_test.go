package abcisim

import (
	"fmt"
	"math/big"
	"strings"
	"testing"

	"weir/protocol"
)

// withDoubledRows returns a network in which the view v<i> has each row of t 2^i times.
func withDoubledRows(t *testing.T, views int) *Script {
	x := Restarting(t, protocol.Newest)
	x.SkipChecks = true // the checks expand duplicates
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, n bigint); INSERT INTO t VALUES (1, 5);
		CREATE MATERIALIZED VIEW v0 AS SELECT n FROM t`)
	for i := range views {
		x.MustExec(fmt.Sprintf(
			"CREATE MATERIALIZED VIEW v%d AS SELECT n FROM v%d UNION ALL SELECT n FROM v%[2]d", i+1, i))
	}
	return x
}

// awaitView is like awaitBackfills for one view, but does not read the rows of the others.
func (x *Script) awaitView(name string) {
	for i := 0; i < 1000 && strings.Contains(x.Query("TABLE "+name), "still being filled"); i++ {
		x.Block(nil)
	}
}

func (x *Script) expectOverBudget(view string) {
	x.t.Helper()
	x.expectRows("SELECT 1 FROM "+view+" LIMIT 1",
		`ERROR 55000: materialized view "`+view+`" is suspended: BUDGET`)
}

func TestCountOverAJoinDoesNotWrapToZero(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.SkipChecks = true
	x.MustExec(`CREATE TABLE t (n int); INSERT INTO t SELECT 1 FROM generate_series(1, 256);
		CREATE MATERIALIZED VIEW seven AS SELECT count(*) AS n FROM t a, t b, t c, t d, t e, t f, t g`)
	x.awaitView("seven")
	x.expectRows("SELECT n FROM seven", fmt.Sprint(1<<56))
	const eight = "SELECT count(*) AS n FROM t a, t b, t c, t d, t e, t f, t g, t h"
	x.MustExec("CREATE MATERIALIZED VIEW eight AS " + eight)
	x.awaitView("eight")
	x.expectOverBudget("eight")
	if got := x.Exec("INSERT INTO t "+eight, false); !strings.Contains(got, "ERROR 54000") {
		t.Errorf("the statement gives %s", got)
	}
}

func TestDoubledRowsDoNotBecomeNegative(t *testing.T) {
	x := withDoubledRows(t, 60)
	x.expectOverBudget("v60")
}

// Each step stays far below the limit, and the node restarts between them.
func TestCountsDoNotWrapOverManyBlocks(t *testing.T) {
	x := withDoubledRows(t, 25)
	x.MustExec(`CREATE TABLE u (id int PRIMARY KEY, m int); INSERT INTO u VALUES (0, 0);
		CREATE MATERIALIZED VIEW c AS SELECT count(*) AS n FROM v25 a, v25 b, u`)
	x.awaitView("c")
	for i := 1; i <= 16; i++ {
		x.ExecAndRestart(
			fmt.Sprintf("INSERT INTO u SELECT 64 * %d + g, 0 FROM generate_series(1, 64) g", i), "ok")
		if i <= 3 {
			x.expectRows("SELECT n FROM c", fmt.Sprint(int64(1+64*i)<<50))
		}
	}
	x.expectRows("SELECT 1 FROM c LIMIT 1", `ERROR 55000: materialized view "c" is catching up`)
}

func TestAggregatesOfManyDuplicatesAreExact(t *testing.T) {
	x := withDoubledRows(t, 50)
	x.MustExec(`INSERT INTO t VALUES (2, 9223372036854775807), (3, 9223372036854775805);
		CREATE MATERIALIZED VIEW a AS SELECT count(*) AS c, sum(n) AS s, sum(n::numeric) AS d,
			avg(n % 8)::float8 AS m, var_pop(n % 8)::numeric(5, 3) AS v, sum(0.5::float8) AS f,
			percentile_disc(0.5) WITHIN GROUP (ORDER BY n) AS p, count(DISTINCT n) AS k FROM v50`)
	x.awaitView("a")
	sum := new(big.Int).Lsh(new(big.Int).SetBit(big.NewInt(1), 64, 1), 50)
	x.expectRows("SELECT c, s, d = s, m = 17::float8 / 3, v, f = c / 2, p, k FROM a",
		fmt.Sprintf("%d | %d | t | t | 0.889 | t | 9223372036854775805 | 3", 3<<50, sum))
}

func TestLineageOfManyDuplicatesDoesNotExhaustMemory(t *testing.T) {
	x := withDoubledRows(t, 40)
	x.MustExec("CREATE MATERIALIZED VIEW least AS SELECT n FROM v40 ORDER BY n LIMIT 1")
	x.awaitView("least")
	_, _, err := x.why("SELECT n FROM least", false, false)
	if err == nil || !strings.Contains(err.Error(), "limit") {
		t.Errorf("got %v, want the error of a limit", err)
	}
}
