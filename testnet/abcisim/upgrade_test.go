package abcisim

import (
	"errors"
	"fmt"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"
)

// TestCrashesAroundUpgrade crashes nodes around the upgrade from protocol version 1 to version 2.
func TestCrashesAroundUpgrade(t *testing.T) {
	for _, every := range []string{"1", "100"} {
		x := NewScript(t, "version=1 checkpoint_blocks="+every)
		x.Exec("CREATE STREAM readings (at timestamp, n int, WATERMARK FOR at AS at);"+
			"CREATE MATERIALIZED VIEW totals AS SELECT sum(n) AS n FROM readings;"+
			"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);"+
			"INSERT INTO protocol_upgrade VALUES (2, 8, 'soon')", false)
		for i := range 8 {
			x.Exec(fmt.Sprintf("INSERT INTO readings VALUES ('2026-01-01 00:00', %d)", i), false)
		}
		x.crashAround(8, 2)
	}
}

// CheckTx and queries read a snapshot while the next block runs. A write to its catalog's maps is a
// fatal error.
func TestUpgradeDoesNotChangeThePublishedCatalog(t *testing.T) {
	x := NewScript(t, "version=1")
	x.Exec("CREATE TABLE t (id int PRIMARY KEY);"+
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);"+
		"INSERT INTO protocol_upgrade VALUES (2, 8, 'soon')", false)
	published := x.Snapshot().Catalog
	relations := len(published.All())
	for i := range 8 {
		x.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d)", i), false)
	}
	old, now := len(published.All()), len(x.Snapshot().Catalog.All())
	if old != relations || now <= old {
		t.Errorf("a catalog of %d relations has %d after the upgrade, and the new one %d",
			relations, old, now)
	}
}

// crashAround crashes nodes at each step of writing a checkpoint, in the first block of a version
// and in the blocks before and after it. Each node restarts from its last checkpoint and replays
// the later blocks, and its results must match the others'.
func (x *Script) crashAround(first int64, version uint64) {
	x.t.Helper()
	for h := first - 1; h <= first+1; h++ {
		died := 0
		for {
			n := newNode()
			if err := x.open(n); err != nil {
				x.t.Fatal(err)
			}
			for i := range h - 1 {
				if _, _, err := n.execute(i+1, x.history[i]); err != nil {
					x.t.Fatal(err)
				}
			}
			n.dieAt = died
			_, _, err := n.executeOrDie(h, x.history[h-1])
			n.dieAt = -1
			if err != nil && !errors.Is(err, errDied) {
				x.t.Fatal(err)
			}
			if cerr := x.crash(n); cerr != nil {
				x.t.Fatalf("height %d, step %d: %v", h, died, cerr)
			}
			info, ierr := n.app.Info(x.t.Context(), &abci.RequestInfo{})
			if ierr != nil || info.AppVersion != version {
				x.t.Fatalf("height %d, step %d: version %d: %v", h, died, info.AppVersion, ierr)
			}
			if err == nil {
				break
			}
			died++
		}
		x.t.Logf("height %d: died at %d steps", h, died)
	}
}

// TestJoinBeforeUpgrade has a node join from a version 1 snapshot while the others run version 2.
// It must upgrade at the same height.
func TestJoinBeforeUpgrade(t *testing.T) {
	x := NewScript(t, "version=1 checkpoint_blocks=3")
	x.nodes[0].snapshots = 100 // snapshot only the first checkpoint
	if err := x.crash(x.nodes[0]); err != nil {
		t.Fatal(err)
	}
	x.Exec("CREATE TABLE t (id int PRIMARY KEY);"+
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text);"+
		"INSERT INTO protocol_upgrade VALUES (2, 8, 'soon')", false)
	for i := range 8 {
		x.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d)", i), false)
	}
	list, err := x.nodes[0].app.ListSnapshots(t.Context(), &abci.RequestListSnapshots{})
	if err != nil || len(list.Snapshots) != 1 || list.Snapshots[0].Height >= 8 {
		t.Fatalf("the snapshots are %v, %v", list, err)
	}
	var sum joins
	if err := x.join(newNode(), false, &sum); err != nil || sum.joined != 1 {
		t.Fatalf("%+v, %v", sum, err)
	}
	if joined := x.nodes[len(x.nodes)-1]; joined.rules != 2 {
		t.Errorf("the node that joined runs by version %d", joined.rules)
	}
}
