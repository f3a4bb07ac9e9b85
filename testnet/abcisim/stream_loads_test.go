package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/protocol"
)

const loadedStream = `CREATE STREAM s (n int CHECK (n > 0), ts timestamptz, pad text,
		WATERMARK FOR ts AS ts);
	CREATE TABLE log (n bigint);
	CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n FROM s;
	CREATE MATERIALIZED VIEW above AS SELECT n + 0 AS n FROM total;
	CREATE MATERIALIZED VIEW days AS SELECT window_start, count(*) AS n
		FROM TUMBLE(s, ts, INTERVAL '1 day') GROUP BY window_start EMIT ON WINDOW CLOSE`

// uncheckedNetwork starts two nodes whose views are not compared with the oracle.
func uncheckedNetwork(t *testing.T, args ...string) *Script {
	x := NewScript(t, args...)
	x.SkipChecks = true
	x.Block(nil)
	return x
}

// stageParts stages parts of four long rows each, of which a block appends three. Their rows are
// numbered from first, and go back in time from January 20.
func (x *Script) stageParts(load, first, parts int) {
	x.t.Helper()
	for i := range parts {
		got := x.Command(fmt.Sprintf("stage load=%d of=s first=%d", load, 4*i+1), fmt.Sprintf(
			`SELECT %d + g, timestamptz '2020-01-%02d 00:00+00', repeat('x', 1048000)
			FROM generate_series(0, 3) g`, first+4*i, 20-i))
		if !strings.HasPrefix(got, "ok") {
			x.t.Fatal(got)
		}
	}
}

func (x *Script) expectQueries(pairs ...string) {
	x.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := x.Query(pairs[i]); !strings.Contains(got, pairs[i+1]) {
			x.t.Fatalf("%s: %.300q, want %q", pairs[i], got, pairs[i+1])
		}
	}
}

func (x *Script) finishLoads() {
	x.t.Helper()
	for i := 0; x.loads() != ""; i++ {
		if x.Block(nil); i == 20 {
			x.t.Fatal(x.loads())
		}
	}
}

const receiving = "is receiving the rows of a large COPY"

func TestLoadIntoStreamLooksLikeOneTransaction(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.SkipChecks, x.nodes[0].snapshots = true, 1
	if err := x.crash(x.nodes[0]); err != nil {
		t.Fatal(err)
	}
	x.Block(nil)
	x.MustExec(loadedStream + "; INSERT INTO s VALUES (1, '2020-01-01 00:00+00', '')")
	x.stageParts(7, 100, 15)
	x.expectQueries("TABLE above", " 1\n")

	x.DeclaredWork = 100_000
	x.ExpectResults("ok 55000 ok 55000 55000 55006 55006",
		x.signed("INSERT INTO log VALUES (1); COPY s FROM 'load:7'"),
		x.signed("INSERT INTO log TABLE above"),
		x.signed("CREATE MATERIALIZED VIEW fresh AS SELECT count(*) FROM s"),
		x.signed("INSERT INTO log TABLE fresh"),
		x.signed("COPY s FROM 'load:7'"),
		x.signed("ALTER STREAM s ADD COLUMN more int"),
		x.signed("ALTER STREAM s ADD CHECK (n < 100)"))
	x.Restart()
	x.ExpectResults("ok", x.signed("INSERT INTO s VALUES (2, '2020-02-01 00:00+00', '')"))
	if got := x.Command("stage load=7 drop", ""); !strings.Contains(got, "already attached") {
		t.Fatal(got)
	}
	if err := x.join(newNode(), false, &joins{}); err != nil || len(x.nodes) != 3 {
		t.Fatal(err, len(x.nodes))
	}
	x.Restart()
	x.expectQueries("SELECT count(*) FROM s", receiving, "SELECT count(*) FROM s_on_time", receiving,
		"TABLE total", receiving, "TABLE above", receiving, "TABLE days", receiving,
		"TABLE fresh", receiving, "TABLE log", " 1\n")

	x.finishLoads()
	x.expectQueries("TABLE above", " 62\n", "TABLE fresh", " 62\n",
		"SELECT count(*) FROM s_late", " 0\n",
		"SELECT count(*) FROM (SELECT n - lag(n) OVER (ORDER BY weir_offset) AS step "+
			"FROM s WHERE n >= 100) q WHERE step = 1", " 59\n")
	x.MustExec("ALTER STREAM s ADVANCE WATERMARK TO '2020-01-31 00:00+00'")
	x.expectQueries("SELECT sum(n) FROM days", " 61\n")
}

func TestLoadsIntoStreamKeepTheirOrderAndLateRows(t *testing.T) {
	x := uncheckedNetwork(t)
	x.MustExec(loadedStream + "; INSERT INTO s VALUES (1, '2020-01-19 00:00+00', '')")
	x.stageParts(9, 100, 3)
	x.stageParts(8, 112, 1)
	feed := fmt.Sprint("feed after=", x.Height())
	got := x.Exec("COPY s FROM 'load:9'; COPY s FROM 'load:8'", true)
	if !strings.Contains(got, "some of the rows for stream \"s\" are late") {
		t.Error(got)
	}
	x.finishLoads()
	x.expectQueries("SELECT count(*), min(n), max(n) FROM s_late", " 4 | 108 | 111\n",
		"SELECT count(*) FROM s WHERE n = weir_offset + 99", " 16\n",
		"SELECT count(DISTINCT weir_height) FROM s", " 3\n")
	if got := x.Command(feed, "TABLE total"); !strings.HasSuffix(got, "\n-1  1\n+1  17\n") {
		t.Errorf("the changefeed shows a part:\n%s", got)
	}
}

func TestLoadIntoStreamFailsBeforeItsCommitOrNever(t *testing.T) {
	x := uncheckedNetwork(t)
	x.MustExec(loadedStream)
	stage := func(args, row, want string) {
		t.Helper()
		if got := x.Command("stage of=s "+args, "SELECT "+row); !strings.Contains(got, want) {
			t.Fatalf("%s: %s, want %s", row, got, want)
		}
	}
	const past = "timestamptz '2020-01-01 00:00+00'"
	stage("load=1", "0, "+past+", ''::text", "23514")
	stage("load=1", "1, NULL::timestamptz, ''::text", "23502")
	stage("load=1", "1, timestamptz '2999-01-01', ''::text", "22008")
	stage("load=1", "1, "+past, "cannot be decoded")
	stage("load=1 fleet", "1, "+past+", ''::text", "42501")
	stage("load=1", "1, "+past+", ''::text", "ok")
	stage("load=1", "1, "+past+", ''::text", "already has a part")
	x.MustExec("CREATE STREAM other (n int, ts timestamptz, pad text); GRANT INSERT ON s TO fleet")
	stage("load=2 fleet", "1, "+past+", ''::text", "ok")
	x.Command("exec", "REVOKE INSERT ON s FROM fleet")
	if got := x.Command("exec fleet", "COPY s FROM 'load:2'"); !strings.Contains(got, "42501") {
		t.Fatal(got)
	}
	x.Command("stage load=2 fleet drop", "")
	x.Command("exec", "ALTER STREAM s ADD CHECK (n > 1)")
	x.DeclaredWork = 100_000
	x.ExpectResults("55000 55000 55000", x.signed("COPY s FROM 'load:1'"),
		x.signed("COPY other FROM 'load:1'"), x.signed("COPY log FROM 'load:1'"))
	x.Command("stage load=1 drop", "")

	x.stageParts(3, 100, 7)
	x.DeclaredWork = 100_000
	x.ExpectResults("0A000 23502", x.signed("COPY s FROM 'load:3'; INSERT INTO log TABLE total"),
		x.signed("COPY s FROM 'load:3'; CREATE TABLE t (n int NOT NULL); INSERT INTO t VALUES (NULL)"))
	x.expectQueries("TABLE total", " 0\n")
	x.MustExec("COPY s FROM 'load:3'; DROP STREAM s CASCADE")
	x.finishLoads()
}

func TestViewsSlowDownALoadIntoTheirStream(t *testing.T) {
	x := uncheckedNetwork(t, "step_rows=8192", "step_debt=400000")
	x.MustExec("CREATE STREAM s (n int); CREATE MATERIALIZED VIEW v AS SELECT n FROM s")
	x.Command("stage load=1 of=s", "SELECT generate_series(1, 40960)")
	x.MustExec("COPY s FROM 'load:1'")
	x.finishLoads()
	x.expectQueries("SELECT count(DISTINCT weir_height) FROM s", " 5\n")
}

func TestVersion4StagesNothingForStreams(t *testing.T) {
	x := uncheckedNetwork(t, "version=4")
	x.MustExec("CREATE STREAM s (n int)")
	if got := x.Command("stage load=1 of=s", "SELECT 1"); !strings.Contains(got, "cannot load") {
		t.Error(got)
	}
}
