package node_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// An idle node writes nothing to its ledger's store, so no block would notice the failure.
func TestIdleNodeExitsWhenAQueryFindsItsStoreDamaged(t *testing.T) {
	n := makeNetwork(t, func(p *parameters) { p.CheckpointBlocks = 1 })
	n.start(t)
	execAll(t, n.connect(t), "CREATE TABLE t (id int PRIMARY KEY, s text)",
		"INSERT INTO t SELECT i, md5(i::text) FROM generate_series(1, 5000) i",
		"CREATE TABLE other (n int)", "INSERT INTO other VALUES (1)")
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	process := n.spawn(t)
	c := n.reach(t)
	tables, _ := filepath.Glob(filepath.Join(n.home, "data", "weir.db", "*.sst"))
	for _, path := range tables {
		if err := os.Truncate(path, 0); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.Exec(t.Context(), "SELECT max(s) FROM t"); err == nil {
		t.Fatal("the query has not read the store")
	}
	timeout := time.AfterFunc(2*time.Minute, func() { _ = process.Process.Kill() })
	if err := process.Wait(); !timeout.Stop() || err == nil {
		t.Errorf("the node has not exited with an error: %v", err)
	}
}
