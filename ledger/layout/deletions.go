package layout

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"weir/ledger/store"
	"weir/ledger/tree"
)

// OrphanLists holds, by unit, the keys that a checkpoint no longer uses. They are deleted when the
// older checkpoints are pruned.
type OrphanLists map[Unit]*Deletions

// Of returns the list of a unit, creating it if necessary.
func (o OrphanLists) Of(u Unit) *Deletions {
	if o[u] == nil {
		o[u] = &Deletions{}
	}
	return o[u]
}

// Page adds a page to a unit's list. Pages of operator state are listed under JournalUnit.
func (o OrphanLists) Page(u Unit, loc tree.Loc) {
	d := o.Of(u)
	d.Keys = append(d.Keys, PageKey(loc))
}

// Set adds the lists to b, as those of the checkpoint at height.
func (o OrphanLists) Set(b *store.Batch, height uint64) {
	for _, u := range slices.SortedFunc(maps.Keys(o), Unit.Compare) {
		b.Set(OrphansKey(height, u), o[u].encode())
	}
}

// Deletions lists the keys and key ranges that only older checkpoints use.
type Deletions struct {
	Keys   [][]byte
	Ranges [][2][]byte // from, to
}

// encode serialises the list. A key is: length u8, key. A range is: 00, length u8, from, length u8,
// to.
func (d *Deletions) encode() []byte {
	b := make([]byte, 0, 14*len(d.Keys)+64*len(d.Ranges))
	for _, k := range d.Keys {
		b = append(append(b, byte(len(k))), k...)
	}
	for _, r := range d.Ranges {
		b = append(append(b, 0, byte(len(r[0]))), r[0]...)
		b = append(append(b, byte(len(r[1]))), r[1]...)
	}
	return b
}

// DecodeDeletions parses an encoded list.
//
// Errors: ErrCorrupt.
func DecodeDeletions(b []byte) (d Deletions, err error) {
	bad := false
	field := func() []byte {
		if len(b) == 0 || b[0] == 0 || int(b[0]) > len(b)-1 {
			bad = true
			return nil
		}
		n := 1 + int(b[0])
		f := b[1:n:n]
		b = b[n:]
		return f
	}
	for len(b) > 0 && !bad {
		if b[0] != 0 {
			d.Keys = append(d.Keys, field())
			continue
		}
		b = b[1:]
		d.Ranges = append(d.Ranges, [2][]byte{field(), field()})
	}
	if bad {
		return Deletions{}, fmt.Errorf("%w: list of deletions", ErrCorrupt)
	}
	return d, nil
}

// Log adds the key ranges of all the stored data of a log unit.
func (d *Deletions) Log(u Unit) {
	for _, class := range []byte{ClassLeaf, ClassPayload, ClassHashes} {
		d.Ranges = append(d.Ranges, [2][]byte{
			IndexKey(class, u, 0), IndexKey(class, u, math.MaxUint64),
		})
	}
}
