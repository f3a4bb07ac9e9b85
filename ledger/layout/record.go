package layout

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"weir/ledger/eventlog"
	"weir/ledger/pages"
	"weir/ledger/tree"
)

// Record describes a checkpoint: all its units with their roots, and the information needed to load
// them. It is encoded as follows:
//
//	version u8 | height u64 | time u64 | app hash | count u32 | units | SHA-256 of all before
//	unit:  name, root, and then by kind
//	       tree:  level of the root page u8, its location (u64, u32), and the location of the
//	              full page if the root page is a patch, or else zeros
//	       log:   size, next offset, first retained leaf and its offset, each u64
//	       operator state:  entries u64, id and location of the root page
type Record struct {
	Height  uint64
	Time    int64 // block time, as passed to Block.SetTime
	AppHash Hash
	Units   []UnitRecord
}

// UnitRecord describes one unit of a checkpoint.
type UnitRecord struct {
	Unit       Unit
	Root       Hash
	Level      uint8 // for trees
	Loc        tree.Loc
	Size, Next uint64 // for logs
	Kept       eventlog.Kept
	State      pages.RootRef // for operator state
}

const recordVersion = 2

// Unit returns the record of unit u, or nil if there is none.
func (r *Record) Unit(u Unit) *UnitRecord {
	i, ok := slices.BinarySearchFunc(r.Units, u, func(e UnitRecord, u Unit) int {
		return e.Unit.Compare(u)
	})
	if !ok {
		return nil
	}
	return &r.Units[i]
}

// Encode serialises the record.
func (r *Record) Encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{recordVersion}, r.Height)
	b = binary.BigEndian.AppendUint64(b, uint64(r.Time))
	b = append(b, r.AppHash[:]...)
	b = binary.BigEndian.AppendUint32(b, uint32(len(r.Units)))
	for i := range r.Units {
		u := &r.Units[i]
		b = append(append(b, u.Unit[:]...), u.Root[:]...)
		switch {
		case u.Unit.IsTree():
			b = pages.AppendLoc(append(b, u.Level), u.Loc)
			b = pages.AppendLoc(b, u.Loc.Under())
		case u.Unit.IsLog():
			b = binary.BigEndian.AppendUint64(b, u.Size)
			b = binary.BigEndian.AppendUint64(b, u.Next)
			b = binary.BigEndian.AppendUint64(b, u.Kept.From)
			b = binary.BigEndian.AppendUint64(b, u.Kept.Offset)
		case u.Unit.IsState():
			b = binary.BigEndian.AppendUint64(b, u.State.Entries)
			b = pages.AppendLoc(append(b, u.State.ID[:]...), u.State.Loc)
		}
	}
	sum := sha256.Sum256(b)
	return append(b, sum[:]...)
}

// DecodeRecord parses a stored record and verifies its checksum.
//
// Errors: ErrCorrupt.
func DecodeRecord(b []byte) (*Record, error) {
	body := len(b) - sha256.Size
	if body < 0 {
		return nil, fmt.Errorf("%w: checkpoint record", ErrCorrupt)
	}
	if sum := sha256.Sum256(b[:body]); !bytes.Equal(sum[:], b[body:]) {
		return nil, fmt.Errorf("%w: checkpoint record does not match its checksum", ErrCorrupt)
	}
	d := recordReader{b: b[:body]}
	r := &Record{}
	version := d.take(1)
	r.Height, r.Time = d.uint64(), int64(d.uint64())
	copy(r.AppHash[:], d.take(len(r.AppHash)))
	for n := d.uint32(); n > 0 && !d.bad; n-- {
		r.Units = append(r.Units, d.unit())
	}
	if d.bad || len(d.b) != 0 || version[0] != recordVersion {
		return nil, fmt.Errorf("%w: checkpoint record", ErrCorrupt)
	}
	return r, nil
}

// recordReader consumes fields from the front of b. After the first short read, bad stays set.
type recordReader struct {
	b   []byte
	bad bool
}

func (d *recordReader) take(n int) []byte {
	if d.bad || len(d.b) < n {
		d.bad = true
		return nil
	}
	head := d.b[:n:n]
	d.b = d.b[n:]
	return head
}

func (d *recordReader) uint64() uint64 {
	if b := d.take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

func (d *recordReader) uint32() uint32 {
	if b := d.take(4); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

func (d *recordReader) unit() (u UnitRecord) {
	copy(u.Unit[:], d.take(len(u.Unit)))
	copy(u.Root[:], d.take(len(u.Root)))
	switch {
	case u.Unit.IsTree():
		if level := d.take(1); !d.bad {
			u.Level = level[0]
		}
		u.Loc.Batch, u.Loc.Seq = d.uint64(), d.uint32()
		u.Loc.UnderBatch, u.Loc.UnderSeq = d.uint64(), d.uint32()
	case u.Unit.IsLog():
		u.Size, u.Next = d.uint64(), d.uint64()
		u.Kept.From, u.Kept.Offset = d.uint64(), d.uint64()
	case u.Unit.IsState():
		u.State.Entries = d.uint64()
		copy(u.State.ID[:], d.take(len(u.State.ID)))
		u.State.Loc.Batch, u.State.Loc.Seq = d.uint64(), d.uint32()
	}
	return u
}
