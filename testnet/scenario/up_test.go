package scenario

import (
	"path/filepath"
	"testing"

	"weir/internal/longtest"
	"weir/testnet"
)

// TestUpMovesItsNetwork starts a network of the first release with the current binary. The network
// upgrades to protocol version 2 automatically, but not while nodes of the first release are
// running.
func TestUpMovesItsNetwork(t *testing.T) {
	longtest.Require(t, "builds two programs and runs four validators")
	dir := t.TempDir() // not parallel: another test could take the stopped network's ports
	first, today := old(t, firstRelease), today(t)
	n := begin(t, first, filepath.Join(dir, "net"))
	// The command stops the nodes: n does not know the processes that later commands start.
	t.Cleanup(func() { run(t, today, "testnet", "down", "--dir", n.Dir) })
	run(t, today, "testnet", "up", "--dir", n.Dir)
	// fails if the table exists
	run(t, first, "sql", "--home", n.Dir, "--node", n.Nodes[0].HTTP(), "-c",
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)")
	run(t, today, "testnet", "down", "--dir", n.Dir)
	run(t, today, "testnet", "up", "--dir", n.Dir)
	restarted, err := testnet.Open(n.Dir)
	if err != nil {
		t.Fatal(err)
	}
	wait(t, restarted, 2)
	agree(t, restarted)
}
