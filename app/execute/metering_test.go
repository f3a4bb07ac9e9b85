package execute_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app/replicated"
	"weir/internal/longtest"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/testnet/abcisim"
)

func stateOf(x *abcisim.Script, view string) string {
	snap := x.Snapshot()
	st, _ := snap.Status(snap.Catalog.Find(view).ID)
	if st.State == catalog.Live {
		return "live"
	}
	if st.State == catalog.Backfilling && st.Debt > 0 {
		return "healing"
	}
	return st.Reason
}

// cost returns the work that a transaction uses.
func cost(x *abcisim.Script, text string) uint64 {
	x.T().Helper()
	x.ExpectResults("ok", x.SignSQL(text))
	return x.LastBlock.TxWork
}

// TestDeclaredWorkHoldsToTheUnit checks, for both work and bytes, that a transaction succeeds if it
// declares exactly what it uses and is rejected with one unit less.
func TestDeclaredWorkHoldsToTheUnit(t *testing.T) {
	for _, rows := range []string{"g, '' FROM generate_series(1, 500) g", "1, repeat('x', 60000)"} {
		insert := "INSERT INTO t SELECT " + rows
		fresh := func() *abcisim.Script {
			x := abcisim.SingleNode(t)
			x.MustExec("CREATE TABLE t (id int PRIMARY KEY, v text)")
			return x
		}
		x := fresh()
		lo, hi := 1, int(cost(x, insert))+1 // lo is rejected, hi succeeds
		for hi-lo > 1 {
			x = fresh()
			x.DeclaredWork = (lo + hi) / 2
			if x.Block([][]byte{x.SignSQL(insert)}); x.LastBlock.Txs[0].Rejected == nil {
				hi = x.DeclaredWork
			} else if lo = x.DeclaredWork; x.LastBlock.Txs[0].Rejected.SQLState != "54000" {
				t.Fatal(x.LastBlock.Txs[0].Rejected)
			}
		}
		if least := max(500, batch.StoredByteWeight*60000/batch.UnitBytes); hi < least {
			t.Errorf("%s passes with %d units", insert, hi)
		}
	}
}

// TestIndexEntriesAreWork is a regression test: 16 indexes stored each wide row 16 more times
// without charge, 4 GB for one statement.
func TestIndexEntriesAreWork(t *testing.T) {
	const insert = "INSERT INTO t SELECT g, g, repeat('x', 60000) FROM generate_series(%d, %d) g"
	x := abcisim.SingleNode(t)
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY, a int, doc text)" +
		strings.Repeat("; CREATE INDEX ON t (a, id)", 16))
	x.ExpectResults("54000", x.SignSQL(fmt.Sprintf(insert, 1, 1500)))
	if code := x.Submit(x.SignSQL(fmt.Sprintf(insert, 1, 20))); code != 0 {
		t.Errorf("20 rows are refused with code %d", code)
	}
}

// TestRowsAdmittedByTimeAreWork is a regression test: rows that entered through a temporal filter
// were free, so one block could take minutes.
func TestRowsAdmittedByTimeAreWork(t *testing.T) {
	longtest.Require(t, "uses up the work of a view")
	x := abcisim.Restarting(t, protocol.Newest)
	x.MustExec(`CREATE TABLE jobs (id int PRIMARY KEY, due timestamptz);
		CREATE MATERIALIZED VIEW small AS SELECT id FROM jobs WHERE due <= now();
		CREATE MATERIALIZED VIEW huge AS SELECT count(*) AS n FROM
			(SELECT id, generate_series(1, 100000) AS g FROM jobs WHERE due <= now()) q
			WHERE md5(repeat(md5((id + g)::text), 2000)) LIKE '0%';
		INSERT INTO jobs SELECT g, now() + interval '1 minute' FROM generate_series(1, 19) g`)
	x.Advance(2 * time.Minute)
	x.Block(nil)
	limit := x.Snapshot().Params().ViewWork
	if stateOf(x, "small") != "live" || stateOf(x, "huge") != "healing" ||
		x.LastBlock.Work > limit+limit/replicated.ReserveShare {
		t.Errorf("small is %s, huge %s, after %d units", stateOf(x, "small"), stateOf(x, "huge"),
			x.LastBlock.Work)
	}
}

// TestIdleViewsCostNothing is a regression test: the 40th view was rejected, or an organisation's
// eighth view in a network of five.
func TestIdleViewsCostNothing(t *testing.T) {
	longtest.Require(t, "creates 1,000 views")
	orgs := []string{"a", "b", "c", "d", "e"}
	x := abcisim.NewScript(t, "orgs=("+strings.Join(orgs, ", ")+")", "backfill_rows=100000")
	x.KeepOneNode()
	x.Block(nil)
	views := func(from, to int) string {
		var list []string
		for i := from; i < to; i++ {
			list = append(list, fmt.Sprintf(
				"CREATE MATERIALIZED VIEW v%d AS SELECT count(*) AS n FROM t WHERE tenant = %[1]d", i))
		}
		return strings.Join(list, ";")
	}
	var one uint64
	for _, org := range orgs {
		x.SignAs(org)
		x.ExpectResults("ok", x.SignSQL("CREATE TABLE t (id int PRIMARY KEY, tenant int);"+views(0, 1)))
		if x.ExpectResults("ok", x.SignSQL("INSERT INTO t VALUES (1, 0)")); one == 0 {
			one = x.LastBlock.Work
		}
		x.ExpectResults("ok", x.SignSQL(views(1, 100)))
		x.ExpectResults("ok", x.SignSQL(views(100, 200)))
	}
	x.ExpectResults("ok", x.SignSQL("INSERT INTO t VALUES (2, 150)"))
	if x.LastBlock.Work != one || len(x.LastBlock.Changes) != 1 {
		t.Errorf("beside 999 idle views an insert costs %d units and changes %d views; alone %d units",
			x.LastBlock.Work, len(x.LastBlock.Changes), one)
	}
}

// TestViewsHoldToTheirNumber checks the boundary of the parameter views.
func TestViewsHoldToTheirNumber(t *testing.T) {
	x := abcisim.Restarting(t, protocol.Newest, "views=50")
	x.MustExec("CREATE TABLE t (id int)")
	x.ExpectResults("ok",
		x.SignSQL(strings.Join(many(50, "CREATE MATERIALIZED VIEW v%d AS TABLE t"), ";")))
	x.ExecAndRestart("CREATE MATERIALIZED VIEW more AS TABLE t", "The parameter views is 50")
}

// TestRoutedViewsGetTheirRows checks that views which filter on a constant, and so receive only
// matching rows, agree with the oracle over all rows, including errors.
func TestRoutedViewsGetTheirRows(t *testing.T) {
	x := abcisim.Restarting(t, protocol.Newest)
	x.MustExec(
		`CREATE TABLE t (id int PRIMARY KEY, k int, name text); CREATE STREAM s (k int, name text);
		CREATE MATERIALIZED VIEW one AS SELECT id FROM t WHERE k = 1;
		CREATE MATERIALIZED VIEW two AS SELECT count(*) AS n FROM t WHERE 2 = k;
		CREATE MATERIALIZED VIEW failing AS SELECT id FROM t WHERE k = 1 AND 10 / (id - 5) > 0;
		CREATE MATERIALIZED VIEW named AS SELECT id FROM t WHERE name = 'a';
		CREATE MATERIALIZED VIEW pairs AS SELECT a.id, b.id AS other FROM t a, t b
			WHERE a.k = 1 AND b.k = 2;
		CREATE MATERIALIZED VIEW above AS SELECT id FROM one WHERE id = 3;
		CREATE MATERIALIZED VIEW events AS SELECT name, count(*) AS n FROM s WHERE k = 1 GROUP BY name;
		CREATE MATERIALIZED VIEW third AS SELECT k FROM s WHERE weir_offset = 2::bigint;
		INSERT INTO t VALUES (1, 1, 'a'), (2, 2, 'a '), (3, 3, 'b'), (5, NULL, NULL), (6, 1, 'a');
		UPDATE t SET k = 1 WHERE id = 3; UPDATE t SET k = 2, name = 'b' WHERE id = 1;
		DELETE FROM t WHERE id = 6;
		INSERT INTO s VALUES (1, 'a'), (2, 'a'); ALTER STREAM s ADD COLUMN c bigint DEFAULT 2;
		INSERT INTO s VALUES (1, 'b', 0), (NULL, 'c', 2)`)
	got := x.Query("SELECT (SELECT count(*) FROM failing_errors) + (SELECT k FROM third) + 40")
	if !strings.Contains(got, "42") {
		t.Error(got)
	}
}

// TestBusyViewsStarveNobody checks that an organisation's runaway views fall behind, while its
// small view and another organisation's large view keep running.
func TestBusyViewsStarveNobody(t *testing.T) {
	x := abcisim.NewScript(t, "view_work=1000000 backfill_rows=100000 orgs=(a, b)")
	x.SkipChecks = true
	x.Block(nil)
	x.SignAs("a")
	x.ExpectResults("ok", x.SignSQL("CREATE TABLE t (id int PRIMARY KEY);"+strings.Join(many(5,
		"CREATE MATERIALIZED VIEW busy%d AS SELECT a.id, b.id AS other FROM t a, t b"), ";")+
		";CREATE MATERIALIZED VIEW small AS SELECT count(*) AS n FROM t WHERE id = 1"+
		";GRANT SELECT ON t TO b"))
	x.SignAs("b")
	x.ExpectResults("ok", x.SignSQL("CREATE MATERIALIZED VIEW large AS SELECT id FROM a.t"))
	x.SignAs("a")
	x.ExpectResults("ok", x.SignSQL("INSERT INTO t SELECT generate_series(1, 20000)"))
	for view, want := range map[string]string{
		"a.busy0": "healing", "a.busy4": "healing", "a.small": "live", "b.large": "live",
	} {
		if got := stateOf(x, view); got != want {
			t.Errorf("%s is %s, want %s", view, got, want)
		}
	}
}

// TestRebuildingALargeViewIsCheap is a regression test: RESUME and TRUNCATE deleted every row of a
// view in one block.
func TestRebuildingALargeViewIsCheap(t *testing.T) {
	x := abcisim.Restarting(t, protocol.Newest, "backfill_rows=100000")
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY);
		CREATE MATERIALIZED VIEW v AS SELECT id, count(*) AS n, 10 / (id % 700) AS q FROM t GROUP BY id;
		CREATE INDEX ON v (n); CREATE MATERIALIZED VIEW above AS SELECT id FROM v;
		INSERT INTO t SELECT generate_series(1, 1500)`)
	const rebuild = "ALTER MATERIALIZED VIEW v SUSPEND WITHOUT BACKLOG"
	measure := func() uint64 {
		x.DeclaredWork = 100_000
		x.ExpectResults("ok ok", x.SignSQL(rebuild),
			x.SignSQL("ALTER MATERIALIZED VIEW above RESUME CASCADE"))
		cost := x.LastBlock.TxWork
		for x.DeclaredWork = 0; stateOf(x, "above") != "live"; {
			x.Block(nil)
		}
		return cost
	}
	small := measure()
	x.ExecAndRestart("INSERT INTO t SELECT generate_series(1501, 4000)", "ok 2500")
	if large := measure(); large > small+small/10 {
		t.Errorf("rebuilding 1,500 rows takes %d units, 4,000 rows %d", small, large)
	}
	x.ExecAndRestart("DELETE FROM t WHERE id > 10", "ok 3990")
}

// TestOffsetSkipsEqualRowsAtOnce is a regression test: OFFSET skipped duplicates of a row one at a
// time, without charge.
func TestOffsetSkipsEqualRowsAtOnce(t *testing.T) {
	x := abcisim.SingleNode(t, "backfill_rows=100000")
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY, a int); CREATE TABLE u (a int);" +
		"INSERT INTO t SELECT generate_series(1, 1000), 1;" +
		"CREATE MATERIALIZED VIEW v AS SELECT a FROM t")
	cost(x, "INSERT INTO u SELECT p.a FROM v p, v q, v r, v s OFFSET 999999999998")
	if n := x.LastBlock.Txs[0].Ops[0].Rows; n != 2 {
		t.Errorf("%d rows, want 2", n)
	}
}

// TestExponentsInRangesAreWork is a regression test: a bound of 6 bytes became one of 4,000 digits
// without a charge, if the result did not keep it.
func TestExponentsInRangesAreWork(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec("CREATE TABLE t (n int)")
	for _, insert := range []string{
		"INSERT INTO t SELECT 1 WHERE isempty('{%s empty}'::nummultirange)",
		"INSERT INTO t SELECT 1 WHERE isempty(('{%s' || ' empty}')::nummultirange)",
	} {
		costOf := func(part string) uint64 {
			return cost(x, fmt.Sprintf(insert, strings.Repeat(part, 100)))
		}
		if plain, wide := costOf("[100000,100000),"), costOf("[1e3999,1e3999),"); wide < plain+1000 {
			t.Errorf("%s costs %d units with exponents, and %d without", insert, wide, plain)
		}
	}
}
