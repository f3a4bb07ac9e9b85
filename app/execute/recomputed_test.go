package execute_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/protocol"
	"weir/stream/fn"
	"weir/testnet/abcisim"
)

// largePattern compiles to about 2,000 instructions.
const largePattern = "(y{99}){20}"

// A statement or CHECK constraint compiled a constant pattern again for each row, without a charge.
func TestConstantPatternIsCompiledOnceForAllRows(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, x text, flags text, b bool);
		INSERT INTO t SELECT g, 'x', 'i' FROM generate_series(1, 200) g`)
	compile := uint64(fn.PatternWork(largePattern))
	update := func(call string) (work, bytes uint64) {
		bytes = allocated(func() { work = cost(x, "UPDATE t SET b = regexp_like(x, "+call+")") })
		return work, bytes
	}
	small, _ := update("'y'")
	once, onceBytes := update("'" + largePattern + "'")
	each, eachBytes := update("'" + largePattern + "', flags")
	if once < small+compile || once > small+20*compile || 3*onceBytes > eachBytes {
		t.Errorf("%d units for a small pattern, %d for a large one; %d bytes, and %d if it varies",
			small, once, onceBytes, eachBytes)
	}
	query := cost(x, "INSERT INTO t SELECT -id FROM t WHERE regexp_like(x, '"+largePattern+"', flags)")
	if min(each, query) < 200*compile {
		t.Errorf("compiling for each row takes %d units in an UPDATE, %d in a query", each, query)
	}
}

// Every change to the definition compiled the patterns of all CHECK constraints without a charge.
func TestRedefiningAStreamPaysForItsPatterns(t *testing.T) {
	x := abcisim.SingleNode(t)
	checks := strings.Repeat(" CHECK (x !~ '"+largePattern+"')", 10)
	x.MustExec("CREATE STREAM s (x text" + checks + ")")
	got := cost(x, "ALTER STREAM s ADD COLUMN n int")
	if got < 20*uint64(fn.PatternWork(largePattern)) {
		t.Errorf("%d units", got)
	}
}

// The reason for a rejected row is not stored. Each reader found it by evaluating the CHECK
// constraints again, without a charge.
func TestReasonsOfRejectedRowsAreWork(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE STREAM s (n int CHECK (n < 0 OR md5(repeat('x', n)) = ''));
		CREATE TABLE sink (n bigint)`)
	const read = "INSERT INTO sink SELECT count(*) FROM s_rejected"
	x.Exec("INSERT INTO s VALUES (1)", false)
	small := cost(x, read)
	x.Exec("INSERT INTO s VALUES (1000000)", false)
	expectText(t, x.Query("SELECT count(*) FROM s_rejected"), "2")
	if large := cost(x, read); large < small+1_000_000/256 {
		t.Errorf("%d units with a cheap reason, %d with an expensive one", small, large)
	}
}

// Rows were copied, with all their columns, for each column by which views are routed.
func TestRoutingCopiesNoUnreadColumns(t *testing.T) {
	insert := func(views int) uint64 {
		x := abcisim.SingleNode(t, "backfill_rows=100000")
		var columns, values, define string
		for i := range 20 {
			columns, values = columns+fmt.Sprintf(", c%d int", i), values+", sign(g)"
			if i < views {
				define += fmt.Sprintf(
					";CREATE MATERIALIZED VIEW v%d AS SELECT count(*) AS n FROM t WHERE c%[1]d = 1", i)
			}
		}
		x.MustExec("CREATE TABLE t (id int PRIMARY KEY, x text" + columns + ")" + define)
		defer func() { expectText(t, x.Query("TABLE v0"), "4") }()
		return allocated(func() {
			x.MustExec("INSERT INTO t SELECT g, repeat('x', 200000)" + values +
				" FROM generate_series(0, 4) g")
		})
	}
	if one, many := insert(1), insert(20); many > one+8<<20 {
		t.Errorf("1 MB of rows allocates %d bytes with one view, and %d with 20", one, many)
	}
}

// A view that was being backfilled compared each changed row with its cursor for free.
func TestRowsBeyondTheCursorAreWork(t *testing.T) {
	x := abcisim.SingleNode(t, "backfill_rows=1")
	x.MustExec(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 10);
		CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM t`)
	x.MustExec("INSERT INTO t SELECT generate_series(11, 4010)")
	if x.LastBlock.Work < 1000 {
		t.Errorf("%d units", x.LastBlock.Work)
	}
}

// Nothing but backfill_rows bounds the backfill of an index, or training. A vote could raise it
// 480-fold, and a block would then take minutes.
func TestVoteCannotLiftTheBoundOnBackfills(t *testing.T) {
	limit := auth.Headroom * auth.DefaultParameters().BackfillRows
	for value, safe := range map[uint64]bool{limit: true, limit + 1: false} {
		rej := auth.CheckSafeValue(protocol.For(protocol.Newest), "backfill_rows", fmt.Sprint(value))
		if (rej == nil) != safe {
			t.Errorf("%d: %v", value, rej)
		}
	}
}
