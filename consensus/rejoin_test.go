package consensus

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	disk "weir/ledger/store"
)

// Opening the store starts a compaction, which usually finds the damage while the store is closing.
func TestDamagedBlockStoreDoesNotPreventRejoining(t *testing.T) {
	home := memoryDir(t)
	if _, err := InitHome(InitOptions{Home: home, ChainID: "t"}); err != nil {
		t.Fatal(err)
	}
	data := filepath.Join(home, "data")
	for range 2 { // leaves a table, and a log with the same keys
		kv, err := disk.Open(disk.Detected, "blockstore", data, disk.Options{})
		if err != nil {
			t.Fatal(err)
		}
		var b disk.Batch
		for i := range 20_000 {
			b.Set(fmt.Append(nil, "P:", i), []byte("part"))
		}
		if err := errors.Join(kv.Write(&b, true), kv.Close()); err != nil {
			t.Fatal(err)
		}
	}
	tables, _ := filepath.Glob(filepath.Join(data, "blockstore.db", "*.sst"))
	if len(tables) == 0 {
		t.Fatal("the store has no table")
	}
	table, _ := os.ReadFile(tables[0])
	table[len(table)*3/4] ^= 1
	if err := os.WriteFile(tables[0], table, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := LastHeader(home); err != nil {
		t.Error(err)
	}
}
