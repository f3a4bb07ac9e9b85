package layout

import (
	"encoding/binary"
	"errors"
	"fmt"

	"weir/ledger/pages"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// Keys of the store: a class byte, then what names the thing in it. Everything that a
// checkpoint writes but records of logs has the checkpoint's height first: keys come in
// ascending order, and what a crash left half-written above the last checkpoint is one range.
const (
	ClassCheckpoint = 'c' // height u64
	ClassPage       = 'p' // height of the checkpoint u64, number u32
	ClassOrphans    = 'o' // height of the checkpoint u64, unit
	ClassFloor      = 'f' // unit: the checkpoint u64 below which it is not kept
	ClassChanges    = 'w' // height of the block u64, then nothing or a unit
	ClassLeaf       = 'l' // unit, leaf index u64
	ClassPayload    = 'd' // unit, leaf index u64
	ClassHashes     = 'h' // unit, block of log hashes u64
	ClassTombstone  = 't' // height u64 at which a log was dropped, unit, leaf index u64
)

// HeightKey is a class and a height, or what all keys of a height begin with.
func HeightKey(class byte, height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{class}, height)
}

// CheckpointKey names the record of a checkpoint.
func CheckpointKey(height uint64) []byte { return HeightKey(ClassCheckpoint, height) }

// PageKey names a page.
func PageKey(loc tree.Loc) []byte { return pages.AppendLoc([]byte{ClassPage}, loc) }

// ReadPage returns the stored bytes of a page, put together if it is a patch.
func ReadPage(kv store.KV, loc tree.Loc) ([]byte, error) {
	b, _, _, err := pages.Read(loc, PageGetter(kv))
	if errors.Is(err, pages.ErrInvalid) {
		err = fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return b, err
}

// PageGetter reads what is stored at a place.
func PageGetter(kv store.KV) func(tree.Loc) ([]byte, error) {
	return func(loc tree.Loc) ([]byte, error) { return Read(kv, PageKey(loc)) }
}

// ChangesKey names what a block did to a unit.
func ChangesKey(height uint64, u Unit) []byte {
	return append(HeightKey(ClassChanges, height), u[:]...)
}

// OrphansKey names what a checkpoint no longer uses of a unit; of states of operators it is
// JournalUnit.
func OrphansKey(height uint64, u Unit) []byte {
	return append(HeightKey(ClassOrphans, height), u[:]...)
}

// IndexKey names a record of a log, or a block of its hashes.
func IndexKey(class byte, u Unit, index uint64) []byte {
	b := make([]byte, 0, 1+len(u)+8)
	return binary.BigEndian.AppendUint64(append(append(b, class), u[:]...), index)
}

// TombstoneKeyLen is the length of a TombstoneKey.
const TombstoneKeyLen = 1 + 8 + len(Unit{}) + 8

// TombstoneKey names the record of erased leaves of a log that was dropped at a height.
func TombstoneKey(dropped uint64, u Unit, leaf uint64) []byte {
	return binary.BigEndian.AppendUint64(append(HeightKey(ClassTombstone, dropped), u[:]...), leaf)
}

// Read reads a key that has to be there.
func Read(kv store.KV, key []byte) ([]byte, error) {
	v, ok, err := kv.Get(key)
	return v, missing(key, ok, err)
}

// missing is the error of a read of a key that has to be there.
func missing(key []byte, ok bool, err error) error {
	if err == nil && !ok {
		return fmt.Errorf("%w: key %x is missing", ErrCorrupt, key)
	}
	return err
}
