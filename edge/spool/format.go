package spool

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
)

// The header of an entry, little-endian:
//
//	u32 length of the body, u32 crc32c of all that follows and of the length, u64 number,
//	u32 entries before it that were not on disk, u64 boot, i64 ns since the boot, i64 wall clock,
//	u8 kind
const headerSize = 45

// MaxBody is how long a record may be, with its key and client.
const MaxBody = 8 << 20

// The kinds of entries. Records may have several of the flags.
const (
	kindRecord   = 1
	kindGap      = 2
	flagToDevice = 0x10
	flagNull     = 0x20 // a null value, no empty one
	flagClient   = 0x40
	flagKey      = 0x80
	flags        = flagToDevice | flagNull | flagClient | flagKey
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var (
	errShort  = errors.New("the bytes end within an entry")
	errBroken = errors.New("these bytes are no entry")
)

// entry is a record as it is on disk.
type entry struct {
	number   int64
	unsynced uint32 // how many entries before it were not known to be on disk
	at       Stamp
	kind     byte
	body     []byte
	sum      uint32
}

// append adds the entry to b.
func (e *entry) append(b []byte) []byte {
	start := len(b)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(e.body)))
	b = append(b, 0, 0, 0, 0)
	b = binary.LittleEndian.AppendUint64(b, uint64(e.number))
	b = binary.LittleEndian.AppendUint32(b, e.unsynced)
	b = binary.LittleEndian.AppendUint64(b, e.at.Boot)
	b = binary.LittleEndian.AppendUint64(b, uint64(e.at.Mono))
	b = binary.LittleEndian.AppendUint64(b, uint64(e.at.Wall))
	b = append(b, e.kind)
	b = append(b, e.body...)
	binary.LittleEndian.PutUint32(b[start+4:], checksum(b[start:]))
	return b
}

// checksum is that of an entry's bytes.
func checksum(b []byte) uint32 {
	return crc32.Update(crc32.Checksum(b[:4], castagnoli), castagnoli, b[8:])
}

// decode reads the entry at the beginning of b, whose bytes it shares, and returns its size.
func decode(b []byte) (e entry, size int, err error) {
	if len(b) < headerSize {
		return e, 0, errShort
	}
	length := binary.LittleEndian.Uint32(b)
	number := binary.LittleEndian.Uint64(b[8:])
	if length > MaxBody || number > math.MaxInt64-1 {
		return e, 0, errBroken
	}
	size = headerSize + int(length)
	if len(b) < size {
		return e, size, errShort
	}
	e = entry{
		number: int64(number), unsynced: binary.LittleEndian.Uint32(b[16:]),
		at: Stamp{
			Boot: binary.LittleEndian.Uint64(b[20:]), Mono: int64(binary.LittleEndian.Uint64(b[28:])),
			Wall: int64(binary.LittleEndian.Uint64(b[36:])),
		},
		kind: b[44], body: b[headerSize:size], sum: binary.LittleEndian.Uint32(b[4:]),
	}
	if k := e.kind &^ flags; k != kindRecord && e.kind != kindGap || checksum(b[:size]) != e.sum {
		return entry{}, 0, errBroken
	}
	return e, size, nil
}
