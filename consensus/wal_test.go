package consensus

import (
	"os"
	"strings"
	"testing"
	"time"
)

// A validator that cannot write its WAL must fail, rather than keep running without ever voting
// again. CometBFT reopens the file every second, so the test can replace it with something
// unwritable.
func TestUnwritableWALIsAFailure(t *testing.T) {
	for name, target := range map[string]string{"full": "/dev/full", "a directory": t.TempDir()} {
		t.Run(name, func(t *testing.T) {
			if _, err := os.Stat(target); err != nil {
				t.Skip(err)
			}
			home := memoryDir(t)
			_, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePorts(t, 1)})
			if err != nil {
				t.Fatal(err)
			}
			n, err := Start(t.Context(), Config{Home: home, App: &chainApp{}})
			if err != nil {
				t.Fatal(err)
			}
			defer n.Stop()
			waitHeight(t, n, 2)
			wal := n.node.Config().Consensus.WalFile()
			if err := os.Symlink(target, wal+"-link"); err != nil {
				t.Skip(err)
			}
			if err := os.Rename(wal+"-link", wal); err != nil {
				t.Fatal(err)
			}
			select {
			case <-n.Failed():
			case <-time.After(time.Minute):
				t.Fatal("no failure is reported")
			}
			if !strings.Contains(n.Err().Error(), "write-ahead log") &&
				!strings.Contains(n.Err().Error(), wal) {
				t.Errorf("the reason does not name the log: %v", n.Err())
			}
		})
	}
}
