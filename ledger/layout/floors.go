package layout

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"weir/ledger/store"
)

// Floor is the lower bound of a unit's retained history. The unit is readable from checkpoint At
// onwards, and its data below checkpoint Done has been deleted.
type Floor struct{ At, Done uint64 }

// Floors holds the lower bounds of the units whose history is shorter than the ledger's window.
type Floors map[Unit]Floor

// FloorKey returns the key of a unit's Floor.
func FloorKey(u Unit) []byte { return append([]byte{ClassFloor}, u[:]...) }

// Encode serialises a unit's Floor: At u64, Done u64, and a checksum, which is the first 8 bytes of
// the SHA-256 of the unit and those two fields.
func (f Floor) Encode(u Unit) []byte {
	b := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(u[:len(u):len(u)], f.At), f.Done)
	sum := sha256.Sum256(b)
	return append(b[len(u):], sum[:headerSum]...)
}

func decodeFloor(u Unit, b []byte) (Floor, error) {
	d := recordReader{b: b}
	f := Floor{d.uint64(), d.uint64()}
	if !bytes.Equal(f.Encode(u), b) || f.Done > f.At {
		return Floor{}, fmt.Errorf("%w: the lowest retained height of unit %x", ErrCorrupt, u[:])
	}
	return f, nil
}

// ReadFloors reads all Floor records of a store.
//
// Errors: ErrCorrupt, errors of the store.
func ReadFloors(kv store.KV) (Floors, error) {
	f := Floors{}
	err := kv.Scan([]byte{ClassFloor}, []byte{ClassFloor + 1}, func(key, value []byte) (err error) {
		if len(key) != 1+len(Unit{}) {
			return fmt.Errorf("%w: key %x", ErrCorrupt, key)
		}
		u := Unit(key[1:])
		f[u], err = decodeFloor(u, value)
		return err
	})
	return f, err
}

// Has reports whether a unit is retained at a checkpoint, and so at the heights that follow it.
func (f Floors) Has(u Unit, checkpoint uint64) bool {
	if u.IsState() {
		u = JournalUnit
	}
	return checkpoint >= f[u].At
}
