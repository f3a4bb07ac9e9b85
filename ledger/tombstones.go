package ledger

import (
	"encoding/binary"
	"fmt"
	"slices"

	"weir/ledger/layout"
	"weir/ledger/store"
)

// Tombstone marks leaves of a dropped log as erased, for readers of the heights at which the log
// still existed. It is local to the node and not under the app hash.
type Tombstone struct {
	Unit    Unit
	Leaf    uint64 // index of the first erased leaf
	Dropped uint64 // height of the block that dropped the log
	Record  []byte // opaque to the ledger
}

// SaveTombstones stores tombstones. They become durable with the next checkpoint, and are deleted
// once no height below Dropped is retained.
func (l *Ledger) SaveTombstones(list []Tombstone) error {
	if len(list) == 0 {
		return nil
	}
	var b store.Batch
	for _, t := range list {
		b.Set(layout.TombstoneKey(t.Dropped, t.Unit, t.Leaf), t.Record)
	}
	return l.kv.Write(&b, false)
}

// Tombstones returns the stored tombstones.
//
// Errors: ErrCorrupt, errors of the store.
func (l *Ledger) Tombstones() (list []Tombstone, err error) {
	lo, hi := []byte{layout.ClassTombstone}, []byte{layout.ClassTombstone + 1}
	err = l.kv.Scan(lo, hi, func(key, value []byte) error {
		if len(key) != layout.TombstoneKeyLen {
			return fmt.Errorf("%w: tombstone %x", layout.ErrCorrupt, key)
		}
		leaf := len(key) - 8
		list = append(list, Tombstone{
			Dropped: binary.BigEndian.Uint64(key[1:]), Unit: Unit(key[1+8 : leaf]),
			Leaf: binary.BigEndian.Uint64(key[leaf:]), Record: slices.Clone(value),
		})
		return nil
	})
	return list, err
}
