package abcisim

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/units"
	"weir/internal/longtest"
	"weir/ledger/snapshot"
	"weir/ledger/tree"
)

func largestLeaf(r *tree.Ref) (bytes int) {
	p := r.Page()
	if p.Level() == 0 {
		return len(p.Body())
	}
	for i := range p.Len() {
		bytes = max(bytes, largestLeaf(p.Child(i)))
	}
	return bytes
}

// Before version 3, a leaf with long definitions does not fit in a message of state sync, so it is
// sent in pieces.
func TestJoinWithAPageOfLargeRows(t *testing.T) {
	longtest.Require(t, "copies large rows")
	x := Restarting(t, 2)
	x.nodes[0].snapshots, x.SkipChecks = 1, true
	if err := x.crash(x.nodes[0]); err != nil {
		t.Fatal(err)
	}
	const terms, length = 8, 60_000
	body := strings.Repeat(" + length(a || '"+strings.Repeat("x", length)+"')", terms)
	for i, size := 0, 0; size <= snapshot.ChunkMax; i++ {
		if i == 2*tree.Fanout {
			t.Fatal("no leaf is large enough")
		}
		x.MustExec(fmt.Sprint("CREATE FUNCTION f", i, "(a text) RETURNS int LANGUAGE sql RETURN 0", body))
		size = largestLeaf(x.Snapshot().Version.Tree(units.System(units.KindCatalog)).Ref())
	}
	for range 3 { // until a snapshot has all functions
		x.Block(nil)
	}
	sum := joins{pieces: true}
	if err := x.join(newNode(), false, &sum); err != nil || len(x.nodes) != 3 || sum.refetched == 0 {
		t.Fatal(err, len(x.nodes), sum)
	}
	x.Block(nil)
	if got := x.Query("SELECT f0('')"); got != fmt.Sprintf("  %d\n", terms*length) {
		t.Error(got)
	}
}
