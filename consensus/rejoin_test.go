package consensus

import (
	"os"
	"path/filepath"
	"testing"
)

func TestDamagedBlockStoreDoesNotPreventRejoining(t *testing.T) {
	home := memoryDir(t)
	if _, err := InitHome(InitOptions{Home: home, ChainID: "t", Port: freePorts(t, 1)}); err != nil {
		t.Fatal(err)
	}
	n, err := Start(t.Context(), Config{Home: home, App: &chainApp{}})
	if err != nil {
		t.Fatal(err)
	}
	waitHeight(t, n, 2)
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	last, _, err := LastHeader(home) // opening a store moves its log into a table
	tables, _ := filepath.Glob(filepath.Join(home, "data", "blockstore.db", "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatal(tables, err)
	}
	for _, path := range tables {
		b, _ := os.ReadFile(path)
		b[10] ^= 1
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if height, _, err := LastHeader(home); err != nil || height < last-1 {
		t.Errorf("got height %d of %d: %v", height, last, err)
	}
}
