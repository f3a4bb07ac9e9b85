package ledger

import (
	"bytes"
	"encoding/binary"
	"testing"

	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/ledger/store"
)

// TestJournalLags checks what a checkpoint puts under the app hash: the operator's pages as of the
// checkpoint before, and beside them the journal.
func TestJournalLags(t *testing.T) {
	l := open(t, store.NewMemory())
	put := func(height uint64, key, value string) {
		b := l.Begin()
		b.Journal([]layout.OpChanges{{Unit: opUnit(1), Changes: []pages.Change{
			{Key: []byte(key), Value: []byte(value)},
		}}})
		b.Checkpoint(height)
		if _, err := b.Commit(height); err != nil {
			t.Fatal(err)
		}
	}
	root := func(entries ...string) Hash {
		s := pages.EmptyState()
		k := &layout.StateKeeper{Writer: layout.NewPageWriter(store.NewMemory(), 1)}
		for i := 0; i < len(entries); i += 2 {
			next, err := s.Apply([]pages.Change{
				{Key: []byte(entries[i]), Value: []byte(entries[i+1])},
			}, k)
			if err != nil {
				t.Fatal(err)
			}
			s = next
		}
		return s.Root()
	}
	entry := func(key string) string {
		u := opUnit(1)
		return string(binary.BigEndian.AppendUint32(nil, 0)) + string(u[:]) + "\x01" + key
	}
	put(1, "a", "1")
	if _, ok := l.Latest().top.Get(opUnit(1)); ok {
		t.Error("the first checkpoint has pages of what it notes")
	}
	if got, _ := l.Latest().top.Get(layout.JournalUnit); got != root(entry("a"), "\x011") {
		t.Errorf("journal %x", got)
	}
	put(2, "b", "2")
	if got, _ := l.Latest().top.Get(opUnit(1)); got != root("a", "1") {
		t.Errorf("pages %x", got)
	}
	if got, _ := l.Latest().top.Get(layout.JournalUnit); got != root(entry("b"), "\x012") {
		t.Errorf("journal %x", got)
	}
	b := l.Begin()
	b.Journal([]layout.OpChanges{{Unit: opUnit(1), Gone: true}})
	b.Checkpoint(3)
	if _, err := b.Commit(3); err != nil {
		t.Fatal(err)
	}
	if units, err := l.OperatorStates(); err != nil || len(units) != 0 {
		t.Errorf("%d operators have state after it is gone, %v", len(units), err)
	}
	b = l.Begin()
	b.Checkpoint(4)
	if _, err := b.Commit(4); err != nil {
		t.Fatal(err)
	}
	for _, u := range l.Latest().Units() {
		t.Errorf("unit %x is left", u.Unit[:])
	}
}

// TestJournalSelectsSeparators packs a journal from memory, and from disk after a restart.
func TestJournalSelectsSeparators(t *testing.T) {
	for separators, want := range map[bool]int{false: 40_000, true: pages.MinSeparator} {
		kv := store.NewMemory()
		l := open(t, kv)
		op := layout.OpChanges{Unit: opUnit(1), Separators: separators}
		for i := range byte(3) {
			key := bytes.Repeat([]byte{i}, 40_000)
			op.Changes = append(op.Changes, pages.Change{Key: key, Value: []byte{}})
		}
		b := l.Begin()
		b.Journal([]layout.OpChanges{op})
		b.Checkpoint(1)
		if _, err := b.Commit(1); err != nil {
			t.Fatal(err)
		}
		for _, l := range []*Ledger{l, open(t, kv)} {
			if err := l.Pack(); err != nil {
				t.Fatal(err)
			}
			for leaf := range l.Packed().States[opUnit(1)].Leaves() {
				if len(leaf.Key) != want {
					t.Errorf("a reference has %d bytes, want %d", len(leaf.Key), want)
				}
			}
		}
	}
}
