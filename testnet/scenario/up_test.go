package scenario

import (
	"path/filepath"
	"testing"

	"weir/internal/longtest"
)

// TestUpMovesItsNetwork starts a network of the first release with the program of today. It moves
// to version 2 by itself, but not while the nodes of the first release still run.
func TestUpMovesItsNetwork(t *testing.T) {
	longtest.Require(t, "builds two programs and runs four validators")
	dir := t.TempDir() // not in parallel: another test would take the ports of the stopped network
	first, today := old(t, dir), today(t)
	n := begin(t, first, filepath.Join(dir, "net"))
	t.Cleanup(func() {
		if err := n.Down(); err != nil {
			t.Error(err)
		}
	})
	run(t, today, "testnet", "up", "--dir", n.Dir)
	run(t, first, "sql", "--home", n.Dir, "--node", n.Nodes[0].HTTP(), "-c", // refused if it is there
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)")
	run(t, today, "testnet", "down", "--dir", n.Dir)
	run(t, today, "testnet", "up", "--dir", n.Dir)
	wait(t, n, 2)
	agree(t, n)
}
