package layout

import (
	"encoding/binary"
	"errors"
	"fmt"

	"weir/ledger/pages"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// Key classes. A key is a class byte followed by an identifier within the class. Except for log
// records, everything that a checkpoint writes has the checkpoint's height first. New keys
// therefore ascend, and the partial writes that a crash leaves above the last checkpoint form one
// range.
const (
	ClassCheckpoint = 'c' // height u64
	ClassPage       = 'p' // height of the checkpoint u64, number u32
	ClassOrphans    = 'o' // height of the checkpoint u64, unit
	ClassFloor      = 'f' // unit; the value is its Floor
	ClassChanges    = 'w' // height of the block u64, optionally followed by a unit
	ClassLeaf       = 'l' // unit, leaf index u64
	ClassPayload    = 'd' // unit, leaf index u64
	ClassHashes     = 'h' // unit, block of log hashes u64
	ClassTombstone  = 't' // height u64 at which a log was dropped, unit, leaf index u64
)

// HeightKey returns a class followed by a height, which is the prefix of all keys of that class and
// height.
func HeightKey(class byte, height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{class}, height)
}

// CheckpointKey returns the key of a checkpoint's record.
func CheckpointKey(height uint64) []byte { return HeightKey(ClassCheckpoint, height) }

// PageKey returns the key of a page.
func PageKey(loc tree.Loc) []byte { return pages.AppendLoc([]byte{ClassPage}, loc) }

// ReadPage returns the bytes of a page. A page that is stored as a patch is first applied to its
// base.
func ReadPage(kv store.KV, loc tree.Loc) ([]byte, error) {
	b, _, _, err := pages.Read(loc, PageGetter(kv))
	if errors.Is(err, pages.ErrInvalid) {
		err = fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return b, err
}

// PageGetter returns a function that reads the raw bytes stored at a page location.
func PageGetter(kv store.KV) func(tree.Loc) ([]byte, error) {
	return func(loc tree.Loc) ([]byte, error) { return Read(kv, PageKey(loc)) }
}

// ChangesKey returns the key of a block's changes to a unit.
func ChangesKey(height uint64, u Unit) []byte {
	return append(HeightKey(ClassChanges, height), u[:]...)
}

// OrphansKey returns the key of the list of a unit's keys that a checkpoint no longer uses.
// Operator state is listed under JournalUnit.
func OrphansKey(height uint64, u Unit) []byte {
	return append(HeightKey(ClassOrphans, height), u[:]...)
}

// IndexKey returns the key of a log record or of a block of log hashes.
func IndexKey(class byte, u Unit, index uint64) []byte {
	b := make([]byte, 0, 1+len(u)+8)
	return binary.BigEndian.AppendUint64(append(append(b, class), u[:]...), index)
}

// TombstoneKeyLen is the length of a TombstoneKey.
const TombstoneKeyLen = 1 + 8 + len(Unit{}) + 8

// TombstoneKey returns the key of the record of erased leaves of a log that was dropped at the
// given height.
func TombstoneKey(dropped uint64, u Unit, leaf uint64) []byte {
	return binary.BigEndian.AppendUint64(append(HeightKey(ClassTombstone, dropped), u[:]...), leaf)
}

// Read returns the value of a key that must exist. A missing key is ErrCorrupt.
func Read(kv store.KV, key []byte) ([]byte, error) {
	v, ok, err := kv.Get(key)
	return v, missing(key, ok, err)
}

// missing returns the error for a read of a key that must exist: err, or ErrCorrupt if the key was
// not found.
func missing(key []byte, ok bool, err error) error {
	if err == nil && !ok {
		return fmt.Errorf("%w: key %x is missing", ErrCorrupt, key)
	}
	return err
}
