package session

import (
	"testing"

	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/state"
)

// TestStateOnDisk checks that disk usage is reported only for operators with evicted state.
func TestStateOnDisk(t *testing.T) {
	g := circuitGraph(catalog.New(), &engine.Drawing{Nodes: []engine.DrawnNode{
		{Operator: "join", Entries: 9, Bytes: 900, Usage: state.Usage{Memory: 50, Away: 950, Reads: 4}},
		{Operator: "aggregate", In: []int{0}, Entries: 1, Bytes: 20, Usage: state.Usage{Memory: 32}},
	}})
	const want = "0 join  (state: 9 entries, 900 bytes; on disk: 95 %, 4 reads)\n" +
		"1 aggregate <- 0  (state: 1 entries, 20 bytes)\n"
	if got := g.Text(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
