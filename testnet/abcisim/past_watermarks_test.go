package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/execute"
	"weir/internal/longtest"
	"weir/protocol"
)

// hoursOf defines a view of hourly sums over the union of two streams.
func hoursOf(name, first, second string) string {
	return fmt.Sprintf(`CREATE OR REPLACE MATERIALIZED VIEW %s AS SELECT window_end, sum(v) AS v
		FROM TUMBLE((TABLE %s UNION ALL TABLE %s), ts, '1 hour') u GROUP BY 1 EMIT ON WINDOW CLOSE;`,
		name, first, second)
}

const thirdStream = "CREATE STREAM c (k int, ts timestamp, v int, WATERMARK FOR ts AS ts);"

// closeFirstHour appends a row to a, and advances all three streams beyond its hour.
func (x *Script) closeFirstHour() {
	x.t.Helper()
	x.MustExec(insertion("a", streamRow{v: 1}) + ";" + advancing("a", 100) + ";" +
		advancing("b", 100) + ";" + advancing("c", 100))
}

func (x *Script) wantUnknownWatermarks(text string) {
	x.t.Helper()
	if got := x.Exec(text, false); !strings.Contains(got, "ERROR 55000") ||
		!strings.Contains(got, "cannot tell which results had closed") {
		x.t.Errorf("%s gives %s", text, got)
	}
}

func TestNewViewNeedsThePastWatermarksOfLateChanges(t *testing.T) {
	for _, change := range []string{insertion("a", streamRow{v: 10}), "DELETE FROM a WHERE v = 1"} {
		x := Restarting(t, protocol.Newest)
		x.MustExec(twoStreams + thirdStream + hoursOf("early", "a", "b"))
		x.closeFirstHour()
		x.MustExec("ALTER MATERIALIZED VIEW early SUSPEND WITHOUT BACKLOG")
		x.MustExec(change)
		x.Restart()
		x.wantUnknownWatermarks(hoursOf("other", "a", "c"))
		x.MustExec("ALTER MATERIALIZED VIEW early RESUME")
		x.awaitBackfills()
		x.wantClosed("early", "1", 1)
		x.wantUnknownWatermarks(hoursOf("early", "a", "c"))
		x.MustExec(hoursOf("no_late_rows", "b", "c") + "DROP MATERIALIZED VIEW early")
		x.MustExec(hoursOf("again", "b", "a"))
		x.wantClosed("again", "1", 1)

		x.MustExec("DROP MATERIALIZED VIEW again")
		x.MustExec(insertion("a", streamRow{v: 100}))
		x.wantUnknownWatermarks(hoursOf("again", "b", "a"))
	}
}

// The consent holds for the rebuilds and replacements of one view, and for no other view.
func TestFromRetainedAcceptsUnknownWatermarks(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(twoStreams + thirdStream)
	x.closeFirstHour()
	x.MustExec(insertion("a", streamRow{v: 10}))
	x.MustExec(hoursOf("hours FROM RETAINED", "a", "b"))
	x.MustExec(insertion("a", streamRow{v: 100}))
	x.MustExec(hoursOf("hours", "b", "a"))
	x.awaitBackfills()
	x.MustExec("ALTER MATERIALIZED VIEW hours SUSPEND WITHOUT BACKLOG")
	x.MustExec("ALTER MATERIALIZED VIEW hours RESUME")
	x.awaitBackfills()
	x.wantClosed("hours", "11", 1)
	x.wantUnknownWatermarks(hoursOf("other", "a", "b"))
}

func TestStreamWithoutAWatermarkHasKeptAllResultsOpen(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(twoStreams + advancing("a", 100))
	x.MustExec(insertion("a", streamRow{v: 10}))
	x.MustExec(hoursOf("hours", "a", "b") + advancing("b", 100))
	x.wantClosed("hours", "10", 0)
}

func TestViewComparesWatermarksForItsOwnTransaction(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(twoStreams + thirdStream)
	x.closeFirstHour()
	x.DeclaredWork = 100_000
	x.ExpectResults("ok", x.signed(insertion("a", streamRow{v: 10})+";"+hoursOf("hours", "a", "b")))
	x.awaitBackfills()
	x.wantClosed("hours", "1", 1)
}

// The view over b and c needs no record of b from before their rows, so those are merged.
func TestMergedWatermarksAreUnknown(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(twoStreams + thirdStream + hoursOf("hours", "a", "b") + advancing("a", 100))
	for _, minute := range []int{10, 100} {
		x.MustExec(advancing("b", minute))
		x.MustExec(insertion("a", streamRow{v: 1}))
	}
	x.MustExec("DROP MATERIALIZED VIEW hours;" + hoursOf("other", "b", "c") + advancing("b", 200) +
		";" + advancing("c", 100))
	x.MustExec(insertion("c", streamRow{v: 1}))
	x.wantUnknownWatermarks(hoursOf("hours", "a", "b"))
}

// Replacing the inner view makes the outer one compare a with c instead of b.
func TestRebuiltReaderNeedsPastWatermarks(t *testing.T) {
	x := SingleNode(t)
	const inner = "CREATE OR REPLACE MATERIALIZED VIEW rows %s AS TABLE %s EMIT ON WINDOW CLOSE;"
	x.MustExec(twoStreams + thirdStream + fmt.Sprintf(inner, "", "b") + hoursOf("hours", "a", "rows"))
	x.closeFirstHour()
	x.MustExec(insertion("a", streamRow{v: 10}))
	x.wantUnknownWatermarks(fmt.Sprintf(inner, "", "c"))
	x.MustExec(fmt.Sprintf(inner, "FROM RETAINED", "c"))
}

func TestUpgradeFindsEarlierLateRows(t *testing.T) {
	longtest.Require(t, "appends many batches")
	for _, batches := range []int{execute.MaxUpgradeBatches, execute.MaxUpgradeBatches + 1} {
		x := NewScript(t, "version=4 orgs=(alpha)")
		x.SkipChecks = true
		x.SignAs("alpha")
		x.MustExec(twoStreams + thirdStream + hoursOf("old", "b", "c") + advancing("b", 100) + ";" +
			advancing("a", 0))
		x.MustExec(insertion("b", streamRow{v: 1}))
		for left := batches - 1; left > 0; left -= 500 { // the batch of b is searched too
			var txs [][]byte
			for range min(left, 500) {
				txs = append(txs, x.signed(insertion("c", streamRow{minute: 100})))
			}
			x.Block(txs)
		}
		x.MustExec(fmt.Sprintf("CALL propose($$CALL upgrade(5, %d, '%s')$$)", x.Height()+12,
			protocol.UpgradeName("", 5)))
		x.supports("alpha")
		x.Command("blocks n=12", "")
		x.SignAs("alpha")
		x.wantUnknownWatermarks(hoursOf("late", "b", "c"))
		x.MustExec(hoursOf("old", "c", "b"))
		if batches > execute.MaxUpgradeBatches {
			x.wantUnknownWatermarks(hoursOf("unsearched", "a", "c"))
		} else {
			x.MustExec(hoursOf("on_time", "a", "c"))
		}
	}
}
