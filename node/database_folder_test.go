package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"weir/node/replication"
)

// A database that starts again from its snapshot cannot derive its publications and slots.
func TestRemoveDerivedKeepsReplication(t *testing.T) {
	dir := t.TempDir()
	err := errors.Join(os.MkdirAll(filepath.Join(dir, "ledger.db", "wal"), 0o700),
		os.WriteFile(filepath.Join(dir, replication.FileName), nil, 0o600), removeDerived(dir))
	if left, _ := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].IsDir() {
		t.Errorf("%v, %v", left, err)
	}
}
