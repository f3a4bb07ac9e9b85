package store

import (
	"errors"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestDiskSize measures two parts of a store, and that the room of a part that was deleted in one
// range is free after a compaction.
func TestDiskSize(t *testing.T) {
	p, err := OpenPebble("ledger", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	r := rand.New(rand.NewSource(1))
	var b Batch
	for i := range 2000 {
		for part, size := range map[string]int{"a": 1000, "b": 100} {
			v := make([]byte, size)
			r.Read(v)
			b.Set(fmt.Appendf(nil, "%s%06d", part, i), v)
		}
	}
	if err := p.Write(&b, true); err != nil {
		t.Fatal(err)
	}
	if err := p.Compact(nil, nil); err != nil {
		t.Fatal(err)
	}
	size := func(lo, hi string) int {
		var end []byte
		if hi != "" {
			end = []byte(hi)
		}
		n, err := p.DiskSize([]byte(lo), end)
		if err != nil {
			t.Fatal(err)
		}
		return int(n)
	}
	if a, b := size("a", "b"), size("b", "c"); a < 1_900_000 || a > 2_300_000 ||
		b < 190_000 || b > 300_000 {
		t.Errorf("parts of %d and %d bytes, want about 2,000,000 and 200,000", a, b)
	}
	if all := size("", ""); all < 2_100_000 {
		t.Errorf("all parts have %d bytes", all)
	}
	if n := size("b", "a"); n != 0 {
		t.Errorf("nothing has %d bytes", n)
	}
	b.Reset()
	b.DeleteRange([]byte("a"), []byte("b"))
	if err := p.Write(&b, true); err != nil {
		t.Fatal(err)
	}
	if err := p.Compact([]byte("a"), []byte("b")); err != nil {
		t.Fatal(err)
	}
	if a, b := size("a", "b"), size("b", "c"); a > 10_000 || b < 190_000 {
		t.Errorf("parts of %d and %d bytes after one was deleted", a, b)
	}
	totals, err := p.Totals()
	if err != nil || totals.Tables < 190_000 || totals.Tables > 400_000 ||
		totals.Disk < totals.Tables {
		t.Errorf("totals: %+v %v", totals, err)
	}
}

func TestOpenTablesAreBounded(t *testing.T) {
	const limit, tables = 4, 40
	dir := t.TempDir()
	s, err := Open(BackendPebble, "ledger", dir, Options{OpenFiles: limit})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i := range byte(tables) {
		bulk := s.Bulk()
		if err := errors.Join(bulk.Set([]byte{'p', i}, []byte{i}), bulk.Commit()); err != nil {
			t.Fatal(err)
		}
		if _, ok, err := s.Get([]byte{'p', i}); !ok {
			t.Fatalf("table %d: %v", i, err)
		}
	}
	open := func() (n int) {
		links, _ := filepath.Glob("/proc/self/fd/*")
		for _, link := range links {
			if name, _ := os.Readlink(link); strings.HasPrefix(name, dir) && filepath.Ext(name) == ".sst" {
				n++
			}
		}
		return n
	}
	// Pebble closes evicted tables in the background.
	for end := time.Now().Add(time.Minute); open() > limit; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%d of %d tables are open, but the limit is %d", open(), tables, limit)
		}
	}
}
