package recorded

import (
	"path/filepath"
	"testing"

	"weir/internal/longtest"
	"weir/ledger"
	"weir/ledger/store"
)

// TestBackends replays the chains on each storage backend, and then verifies the hashes of
// everything that the ledger has written. The chains sync thousands of checkpoints, so only
// scripts/test-long replays all of them; other runs take every eighth.
func TestBackends(t *testing.T) {
	files, err := filepath.Glob("testdata/*/*.chain")
	if err != nil {
		t.Fatal(err)
	}
	for _, backend := range []store.Backend{
		store.BackendPebble, store.BackendGoLevelDB, store.BackendMemory,
	} {
		t.Run(string(backend), func(t *testing.T) {
			t.Parallel()
			var checkpoints uint64
			for i, file := range files {
				// replayVersion replays every chain in memory.
				if i%8 == 0 || longtest.All() && backend != store.BackendMemory {
					checkpoints += replayAndCheck(t, backend, file)
				}
			}
			if checkpoints == 0 {
				t.Error("no chain wrote a checkpoint")
			}
		})
	}
}

// replayAndCheck returns the number of checkpoints that a chain leaves in a new store.
func replayAndCheck(t *testing.T, backend store.Backend, file string) uint64 {
	c, err := Read(file)
	if err != nil {
		t.Fatal(err)
	}
	kv, err := store.Open(backend, "weir", t.TempDir(), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer kv.Close()
	if err := c.ReplayOn(t.Context(), kv, nil); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	report, err := ledger.RunFsck(kv, ledger.FsckOptions{Problems: 1})
	if err != nil || report.Problems > 0 {
		t.Fatalf("%s: %+v, %v", file, report, err)
	}
	return report.Checkpoints
}
