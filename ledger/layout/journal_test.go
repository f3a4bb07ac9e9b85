package layout

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/ledger/pages"
	"weir/ledger/proof"
)

// TestJournalNets compares the net effect of a journal with maps to which every part has been
// applied.
func TestJournalNets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		type state struct {
			gone    bool
			written map[string]string // "" means deleted
		}
		want := map[Unit]*state{}
		chunks := []pages.Chunk{{}}
		for number := range rapid.IntRange(0, 7).Draw(t, "parts") {
			var ops []OpChanges
			for i := range rapid.IntRange(0, 3).Draw(t, "ops") {
				op := OpChanges{Unit: opUnit(i), Gone: rapid.IntRange(0, 4).Draw(t, "gone") == 0}
				s := want[op.Unit]
				if s == nil || op.Gone {
					s = &state{gone: op.Gone, written: map[string]string{}}
				}
				n := rapid.IntRange(0, 9).Draw(t, "n")
				for k := rapid.IntRange(0, 9).Draw(t, "from"); len(op.Changes) < n; k++ {
					c := pages.Change{Key: fmt.Appendf(nil, "%02d", k)}
					if v := rapid.IntRange(0, 3).Draw(t, "v"); v > 0 {
						c.Value = fmt.Append(nil, v)
					}
					s.written[string(c.Key)] = string(c.Value)
					op.Changes = append(op.Changes, c)
				}
				if op.Gone || n > 0 {
					want[op.Unit] = s
				}
				ops = append(ops, op)
			}
			for _, c := range encoded(uint32(number), ops...) {
				chunks[len(chunks)-1].Add(c.Key, c.Value)
				if rapid.Bool().Draw(t, "cut") {
					chunks = append(chunks, pages.Chunk{})
				}
			}
		}
		got := NetJournal(chunks)
		if len(got) != len(want) {
			t.Fatalf("%d operators, want %d", len(got), len(want))
		}
		for _, u := range slices.SortedFunc(maps.Keys(want), Unit.Compare) {
			written := map[string]string{}
			for i, c := range got[u].Changes {
				if i > 0 && bytes.Compare(got[u].Changes[i-1].Key, c.Key) >= 0 {
					t.Fatal("the changes do not ascend")
				}
				written[string(c.Key)] = string(c.Value)
			}
			if got[u].Gone != want[u].gone || !maps.Equal(written, want[u].written) {
				t.Fatalf("operator %x: %v %v, want %v", u[:], got[u].Gone, written, want[u])
			}
		}
	})
}

// FuzzJournalEntry decodes arbitrary bytes as a journal entry. Any accepted input must encode back
// to the same bytes.
func FuzzJournalEntry(f *testing.F) {
	u := opUnit(3)
	for _, op := range []OpChanges{
		{Unit: u, Gone: true},
		{Unit: u, Changes: []pages.Change{{Key: []byte("k")}}, Separators: true},
		{Unit: u, Changes: []pages.Change{{Key: []byte("k"), Value: []byte("v")}}},
		{Unit: u, Changes: []pages.Change{{Key: []byte{}, Value: nil}}},
	} {
		c := encoded(7, op)[0]
		f.Add(c.Key, c.Value)
	}
	f.Fuzz(func(t *testing.T, key, value []byte) {
		op, opKey, opValue, err := JournalEntry(key, value)
		if err != nil || !op.IsState() || op == JournalUnit {
			return
		}
		c := OpChanges{Unit: op, Gone: opKey == nil, Separators: key[journalHead-1] == journalSeparated}
		if !c.Gone {
			c.Changes = []pages.Change{{Key: opKey, Value: opValue}}
		}
		again := encoded(binary.BigEndian.Uint32(key), c)
		if len(again) != 1 || !bytes.Equal(again[0].Key, key) || !bytes.Equal(again[0].Value, value) {
			t.Fatalf("%x %x is written as %x", key, value, again)
		}
	})
}

// encoded returns the entries of a part of the journal.
func encoded(number uint32, ops ...OpChanges) (entries []pages.Change) {
	for _, op := range ops {
		op.Encode(number, func(keyHead, key, valueHead, value []byte) {
			entries = append(entries, pages.Change{
				Key: slices.Concat(keyHead, key), Value: slices.Concat(valueHead, value),
			})
		})
	}
	return entries
}

// opUnit returns the unit of operator i's state.
func opUnit(i int) Unit { return proof.NewUnit(0x50, uint64(i), 0) }
