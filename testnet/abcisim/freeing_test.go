package abcisim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/internal/longtest"
)

// TestRestartWhileRowsWait checks the gradual freeing of operator state that is no longer needed. A
// node that restarts in the middle must free the same entries in each block, or its app hash would
// diverge.
func TestRestartWhileRowsWait(t *testing.T) {
	longtest.Require(t, "restarts many times")
	for _, c := range []struct {
		name, view string
		rows       int
	}{
		{"joined", "SELECT a.k, a.at, b.at AS then FROM s_on_time a " +
			"JOIN s_on_time b ON a.k = b.k AND b.at BETWEEN a.at AND a.at + INTERVAL '1 second'", 700},
		{"grouped", "SELECT k, window_end, count(DISTINCT at) AS n " +
			"FROM TUMBLE(s_on_time, at, INTERVAL '1 second') GROUP BY k, window_end", 700},
		{"sessions", "SELECT k, window_end FROM SESSION(s_on_time, at, INTERVAL '1 second', k)", 400},
		{"neighbours", "SELECT k, at - lag(at) OVER (PARTITION BY k % 20 ORDER BY at, k) AS d " +
			"FROM s_on_time", 1300},
	} {
		t.Run(c.name, func(t *testing.T) { restartWhileRowsWait(t, c.view, c.rows, 0) })
	}
}

func TestWideStateIsFreedBySize(t *testing.T) {
	longtest.Require(t, "restarts many times")
	for name, view := range map[string]string{
		"joined": "SELECT a.x, b.at FROM s_on_time a " +
			"JOIN s_on_time b ON a.k = b.k AND b.at BETWEEN a.at AND a.at + INTERVAL '1 second'",
		"as of": "SELECT a.k, a.x, b.at FROM s_on_time a " +
			"ASOF JOIN s_on_time b ON a.k % 2 = b.k % 2 AND a.at >= b.at",
		"sessions":   "SELECT k, x, window_end FROM SESSION(s_on_time, at, INTERVAL '1 second', k)",
		"neighbours": "SELECT x, lag(at) OVER (PARTITION BY k % 2 ORDER BY at, k) FROM s_on_time",
	} {
		t.Run(name, func(t *testing.T) { restartWhileRowsWait(t, view, 150, 800) })
	}
}

func TestFreeingIsChargedForTheRowsThatAFrameKeeps(t *testing.T) {
	x := SingleNode(t)
	x.MustExec("CREATE STREAM s (at timestamp, WATERMARK FOR at AS at - INTERVAL '1 day');" +
		"CREATE MATERIALIZED VIEW v AS SELECT lag(at, 3000) OVER (ORDER BY at) FROM s_on_time")
	at := func(ms int) string {
		ago := time.Hour - time.Duration(ms)*time.Millisecond
		return start.Add(-ago).Format("'2006-01-02 15:04:05.000'")
	}
	rows := make([]string, 3000)
	for i := range rows {
		rows[i] = "(" + at(i) + ")"
	}
	x.MustExec("INSERT INTO s VALUES " + strings.Join(rows, ","))
	x.MustExec("ALTER STREAM s ADVANCE WATERMARK TO " + at(2900))
	if x.MustExec("ALTER STREAM s ADVANCE WATERMARK TO " + at(2901)); x.LastBlock.Work < 2900 {
		t.Errorf("walking 2,900 rows costs %d units", x.LastBlock.Work)
	}
}

// restartWhileRowsWait inserts n rows whose column x has the given width, and lets them expire.
func restartWhileRowsWait(t *testing.T, query string, n, width int) {
	x := newScript(t, &datadriven.TestData{Cmd: "network", CmdArgs: []datadriven.CmdArg{
		{Key: "drain_rows", Vals: []string{"1"}}, // 100 entries per block
		{Key: "checkpoint_blocks", Vals: []string{"3"}},
	}})
	run := func(text string) {
		t.Helper()
		if out := x.Exec(text, false); strings.Contains(out, "ERROR") {
			t.Fatal(out)
		}
	}
	run("CREATE STREAM s (at timestamp, k int, x text, WATERMARK FOR at AS at);" +
		"CREATE MATERIALIZED VIEW v AS " + query)
	at := x.now.UTC().Format("2006-01-02 15:04:05")
	rows := make([]string, n)
	for i := range rows {
		rows[i] = fmt.Sprintf("('%s', %d, '%s')", at, i, strings.Repeat("x", width))
	}
	run("INSERT INTO s VALUES " + strings.Join(rows, ","))
	view := x.nodes[0].app.Snapshot().Catalog.Lookup("v").ID
	left, waited := uint64(0), 0
	for i := range 24 {
		x.Block(nil)
		at = x.now.UTC().Format("2006-01-02 15:04:05")
		run(fmt.Sprintf("INSERT INTO s VALUES ('%s', %d, '')", at, i))
		if err := x.crash(x.nodes[i%2]); err != nil {
			t.Fatal(err)
		}
		now := x.nodes[0].app.Snapshot().StateEntries(view)
		if now < left {
			if left-now > uint64(100+width/100) { // the last entry may exceed the allowance
				t.Fatalf("%d entries went in a block", left-now)
			}
			waited++
		}
		left = now
	}
	if waited < 10 || left > 100 {
		t.Fatalf("entries went in %d blocks, and %d are left", waited, left)
	}
}
