package light

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client"
	"weir/client/lightclient"
)

// TestNodeOfAnotherNetworkIsNotALiar trusts a genesis file of another chain, as the users of a
// predecessor do after a recovery.
func TestNodeOfAnotherNetworkIsNotALiar(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE t (id int PRIMARY KEY)")
	genesis := *w.root.Genesis
	genesis.ChainID, genesis.Hash[0], w.root.Genesis = "predecessor", ^genesis.Hash[0], &genesis
	dir, lines := t.TempDir(), make(logLines, 16)
	log := slog.New(slog.NewTextHandler(lines, nil))
	nodes, err := lightclient.Dial([]string{w.url}, client.New, dir, log)
	if err != nil {
		t.Fatal(err)
	}
	f, err := lightclient.New(lightclient.Options{Root: w.root, Nodes: nodes, Dir: dir, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- f.Run(t.Context()) }()
	t.Cleanup(func() { <-ended })
	if line := <-lines; !strings.Contains(line, "serves another network") {
		t.Error(line)
	}
	if _, err := os.Stat(filepath.Join(dir, "lies")); err == nil || !nodes.All[0].Present() {
		t.Error("the node is recorded as a liar")
	}
}

// logLines is a writer that passes on the first lines of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}
