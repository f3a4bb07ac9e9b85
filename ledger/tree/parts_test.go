package tree

import (
	"bytes"
	"encoding/binary"
	"testing"

	"weir/ledger/proof"
)

// TestParts checks that the parts cover a range without gaps, and that a hash identifies the same
// entries in every version.
func TestParts(t *testing.T) {
	key := func(i int) []byte { return binary.BigEndian.AppendUint32([]byte{0x10}, uint32(i)) }
	var batch []Change
	for i := range 60_000 {
		batch = append(batch, Change{Key: key(i), Value: []byte{1}})
	}
	old, _ := New().Apply(batch)
	now, _ := old.Apply([]Change{{Key: key(30_000), Value: []byte{2}}})
	known, shared := map[proof.Hash][]byte{}, 0
	for _, tr := range []*Tree{old, now} {
		tr.Root()
		at, rows := key(77), 0
		tr.Parts(at, key(59_000), func(p Part) bool {
			var entries []byte
			lo, hi := p.Bounds()
			hash, whole := p.Hash()
			before := rows
			p.Scan(func(k, v []byte) bool {
				entries, rows = append(append(entries, k...), v...), rows+1
				return true
			})
			if p.Len() != rows-before {
				t.Errorf("a part of %d entries has length %d", rows-before, p.Len())
			}
			if !bytes.Equal(lo, at) {
				t.Fatalf("a part begins at %x, the one before ends at %x", lo, at)
			}
			if at = hi; !whole {
				return true
			}
			if was, ok := known[hash]; ok && bytes.Equal(was, entries) {
				shared++
			} else if ok {
				t.Errorf("the hash of the part from %x has had other entries", lo)
			}
			known[hash] = entries
			return true
		})
		if rows != 59_000-77 {
			t.Errorf("%d rows", rows)
		}
	}
	if shared == 0 || shared != len(known)-2 {
		t.Errorf("one change has left %d of %d parts alone", shared, len(known))
	}
}
