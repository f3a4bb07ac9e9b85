package abcisim

import (
	"fmt"
	"testing"

	"weir/app/protocol"
	"weir/ledger/snapshot"
)

// A page of large rows does not fit in a message of state sync, so it is sent in pieces.
func TestJoinWithAPageOfLargeRows(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.nodes[0].snapshots, x.SkipChecks = 1, true
	if err := x.crash(x.nodes[0]); err != nil {
		t.Fatal(err)
	}
	x.Block(nil) // a script declares no work in the first block
	x.ExecAndRestart("CREATE TABLE d (id int PRIMARY KEY, body text)", "ok")
	const rows = snapshot.ChunkMax>>20 + 1
	for i := range rows {
		x.ExecAndRestart(fmt.Sprintf("INSERT INTO d VALUES (%d, repeat('x', 1 << 20))", i), "ok")
	}
	for range 20 { // until a checkpoint has all rows
		x.Block(nil)
	}
	sum := joins{pieces: true}
	if err := x.join(newNode(), false, &sum); err != nil || len(x.nodes) != 3 || sum.refetched == 0 {
		t.Fatal(err, len(x.nodes), sum)
	}
	x.Block(nil)
	if got := x.Query("SELECT sum(length(body)) FROM d"); got != fmt.Sprintf("  %d\n", rows<<20) {
		t.Error(got)
	}
}
