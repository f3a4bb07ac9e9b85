package store

import (
	"errors"
	"runtime"
	"testing"
)

// The status of a node looks up the header of each checkpoint's block, which precedes its changes.
func TestShortValuesAreReadWithoutLongNeighbours(t *testing.T) {
	const long = 16 << 20
	s, err := OpenPebble("ledger", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	b := s.Bulk()
	err = errors.Join(b.Set([]byte("w1"), make([]byte, 52)), b.Set([]byte("w2"), make([]byte, long)))
	if err := errors.Join(err, b.Commit()); err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if _, ok, err := s.Get([]byte("w1")); !ok || err != nil {
		t.Fatal(ok, err)
	}
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > long/32 {
		t.Errorf("the lookup has allocated %d bytes", after.TotalAlloc-before.TotalAlloc)
	}
}
