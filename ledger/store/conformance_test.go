package store

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	dbm "github.com/cosmos/cosmos-db"
)

var (
	onDisk   = []Backend{BackendPebble, BackendGoLevelDB}
	backends = append(slices.Clip(onDisk), BackendMemory)
)

func mustOpen(t *testing.T, b Backend, name, dir string, o Options) *Store {
	t.Helper()
	s, err := Open(b, name, dir, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// TestConformance checks the contracts of dbm.DB and of KV on every backend.
func TestConformance(t *testing.T) {
	for _, b := range backends {
		for name, check := range map[string]func(*testing.T, *Store){
			"DB":        func(t *testing.T, s *Store) { dbConformance(t, s.db) },
			"KV":        func(t *testing.T, s *Store) { conformance(t, s) },
			"bulk":      func(t *testing.T, s *Store) { bulkConformance(t, s) },
			"model":     matchesModel,
			"ownership": copiesBuffers,
			"snapshot":  iteratesSnapshot,
		} {
			t.Run(string(b)+"/"+name, func(t *testing.T) {
				check(t, mustOpen(t, b, "s", t.TempDir(), Options{MemTableSize: 64 << 10}))
			})
		}
	}
}

// dbConformance checks the contract that cosmos-db documents for DB.
func dbConformance(t *testing.T, db dbm.DB) {
	k := func(s string) []byte { return []byte(s) }
	b := db.NewBatch()
	must(t, db.Set(k("a"), k("1")), db.SetSync(k("b"), k("")), db.Set(k("c"), k("3")),
		db.Set(k("x"), k("4")), db.Delete(k("x")), db.DeleteSync(k("absent")),
		b.Set(k("d"), k("5")), b.Set(k("e"), k("6")), b.Delete(k("e")))
	if n, err := b.GetByteSize(); n == 0 || err != nil {
		t.Errorf("the batch has %d bytes: %v", n, err)
	}
	if has, err := db.Has(k("d")); has || err != nil {
		t.Errorf("a batch is visible before it is written: %v", err)
	}
	must(t, b.Write())
	for key, want := range map[string][]byte{"a": k("1"), "b": {}, "d": k("5"), "e": nil, "x": nil} {
		v, err := db.Get(k(key))
		has, err2 := db.Has(k(key))
		must(t, err, err2)
		if string(v) != string(want) || (v == nil) != (want == nil) || has != (want != nil) {
			t.Errorf("%s: %#v, %v", key, v, has)
		}
	}
	list := func(it dbm.Iterator, err error) (out string) {
		must(t, err)
		for ; it.Valid(); it.Next() {
			out += string(it.Key()) + string(it.Value())
		}
		must(t, it.Error(), it.Close())
		return out
	}
	got := []string{
		list(db.Iterator(nil, nil)), list(db.Iterator(k("b"), k("d"))),
		list(db.ReverseIterator(nil, nil)), list(db.ReverseIterator(k("b"), k("d"))),
	}
	if want := []string{"a1bc3d5", "bc3", "d5c3ba1", "c3b"}; !slices.Equal(got, want) {
		t.Errorf("iterators return %q, want %q", got, want)
	}
	_, emptyKey := db.Get(nil)
	_, emptyBound := db.Iterator([]byte{}, nil)
	for i, err := range []error{
		emptyKey, emptyBound, db.Set(nil, k("v")), db.Set(k("k"), nil), db.Delete(nil),
		b.Set(k("k"), k("v")), b.WriteSync(),
	} {
		if err == nil {
			t.Errorf("misuse %d is accepted", i)
		}
	}
	must(t, b.Close(), b.Close())
}

// matchesModel compares a store with a map after each of many random batches and bulks, which are
// large enough to be flushed and compacted.
func matchesModel(t *testing.T, kv *Store) {
	s := newTrial(120, 3000)
	for i := range s.batches {
		_, err := s.write(kv, i)
		got, err2 := read(kv)
		if must(t, err, err2); !maps.Equal(got, s.states[i+1]) {
			t.Fatalf("the store differs from the model after batch %d", i)
		}
	}
	must(t, kv.Flush(), kv.Compact(nil, nil))
	if got, err := read(kv); err != nil || !maps.Equal(got, s.states[len(s.batches)]) {
		t.Fatalf("the store differs from the model after a compaction: %v", err)
	}
	size, err := kv.DiskSize(nil, nil)
	if err != nil || (size > 0) != (kv.Backend() != BackendMemory) {
		t.Errorf("%d bytes on disk: %v", size, err)
	}
	for _, hi := range [][]byte{{}, scriptKey(1), scriptKey(50)} {
		must(t, kv.Scan(scriptKey(50), hi, func(key, _ []byte) error {
			return fmt.Errorf("%s is in an empty range", key)
		}))
	}
}

// copiesBuffers checks that a store shares no memory with its caller.
func copiesBuffers(t *testing.T, s *Store) {
	key, value := []byte("key"), []byte("value")
	must(t, putBatch(s, key, value))
	clear(key)
	clear(value)
	for range 2 {
		v, ok, err := s.Get([]byte("key"))
		if string(v) != "value" || !ok || err != nil {
			t.Fatalf("%q, %v, %v", v, ok, err)
		}
		clear(v)
	}
}

// iteratesSnapshot deletes entries during an iteration, which must neither block nor affect it.
func iteratesSnapshot(t *testing.T, s *Store) {
	const entries = 500 // more than MemDB's iterator buffers
	var b Batch
	for i := range entries {
		b.Set(fmt.Appendf(nil, "%03d", i), nil)
	}
	must(t, s.Write(&b, false))
	it, err := s.Iterate(nil, nil, false)
	b.Reset()
	b.DeleteRange([]byte("0"), []byte("9"))
	must(t, err, s.Write(&b, false))
	n := 0
	for ; it.Valid(); it.Next() {
		n++
	}
	if must(t, it.Error(), it.Close()); n != entries {
		t.Errorf("%d entries, want %d", n, entries)
	}
}

// TestBackendIsRemembered reopens a store with its own backend, a detected one and the wrong one.
func TestBackendIsRemembered(t *testing.T) {
	for i, b := range onDisk {
		dir, other := t.TempDir(), onDisk[1-i]
		if found, err := Detect(dir, other); found != "" || err != nil {
			t.Fatalf("an empty directory has backend %q: %v", found, err)
		}
		s := mustOpen(t, b, "first", dir, Options{})
		must(t, putBatch(s, []byte("k"), []byte("v")))
		if _, err := Open(b, "first", dir, Options{}); !IsLocked(err) {
			t.Errorf("%s: opening an open store: %v", b, err)
		}
		if err := CheckUnlocked("first", dir); !IsLocked(err) {
			t.Errorf("%s: the lock of an open store: %v", b, err)
		}
		must(t, s.Close(), CheckUnlocked("first", dir))

		_, opening := Open(other, "first", dir, Options{})
		_, detecting := Detect(dir, other)
		for _, err := range []error{opening, detecting} {
			if e, ok := errors.AsType[*MismatchError](err); !ok || e.Found != b {
				t.Errorf("%s taken for %s: %v", b, other, err)
			}
		}
		s = mustOpen(t, Detected, "first", dir, Options{ReadOnly: true})
		if v, _, err := s.Get([]byte("k")); string(v) != "v" || err != nil {
			t.Errorf("%s after reopening: %q, %v", b, v, err)
		}
		if got := mustOpen(t, Detected, "second", dir, Options{}).Backend(); got != b {
			t.Errorf("a new store next to a %s store has backend %s", b, got)
		}
	}
}

// TestLevelDBWithoutManifest checks that a damaged goleveldb store is not mistaken for a new one.
func TestLevelDBWithoutManifest(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, BackendGoLevelDB, "s", dir, Options{})
	must(t, putBatch(s, []byte("k"), []byte("v")), s.Close())
	must(t, os.Remove(filepath.Join(dir, "s.db", "CURRENT")))
	if _, err := Open(Detected, "s", dir, Options{}); !errors.Is(err, ErrDamaged) {
		t.Error(err)
	}
}

// TestFailedWriteStopsTheStore provokes a write error in goleveldb by opening it read-only.
func TestFailedWriteStopsTheStore(t *testing.T) {
	dir := t.TempDir()
	must(t, mustOpen(t, BackendGoLevelDB, "s", dir, Options{}).Close())
	s := mustOpen(t, Detected, "s", dir, Options{ReadOnly: true})
	writing := putBatch(s, []byte("k"), []byte("v"))
	_, _, reading := s.Get([]byte("k"))
	for _, err := range []error{writing, reading, s.Failure()} {
		if !errors.Is(err, ErrFailed) || !strings.Contains(err.Error(), "read-only") {
			t.Error(err)
		}
	}
}
