package scenario

import (
	"path/filepath"
	"testing"

	"weir/internal/longtest"
	"weir/protocol"
	"weir/testnet"
)

// TestUpMovesItsNetwork starts a network of the first release with the current binary. The network
// is upgraded to the newest frozen version before its nodes serve clients, but not while nodes of
// the first release are running.
func TestUpMovesItsNetwork(t *testing.T) {
	longtest.RequireAll(t, "builds two programs and runs four validators")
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
	if st := wait(t, restarted, 0); st.ProtocolVersion != int64(protocol.Stable) {
		t.Errorf("the network has version %d", st.ProtocolVersion)
	}
	run(t, today, "sql", "--home", n.Dir, "-c", "CREATE TABLE written (id int)")
	agree(t, restarted)
}
