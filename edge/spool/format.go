package spool

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
)

// headerSize is the size of an entry's header, which has these little-endian fields:
//
//	u32 length of the body
//	u32 CRC-32C of the length and of everything after this field
//	u64 entry number
//	u32 number of preceding entries that were not yet durable
//	u64 boot ID
//	i64 nanoseconds since boot
//	i64 wall-clock time
//	u8  kind and flags
const headerSize = 45

// MaxBody is the maximum size of a record in bytes, including its key and client.
const MaxBody = 8 << 20

// The kinds of entries, and the flags that a record may combine with its kind.
const (
	kindRecord   = 1
	kindGap      = 2
	flagToDevice = 0x10
	flagNull     = 0x20 // the body is null rather than empty
	flagClient   = 0x40
	flagKey      = 0x80
	flags        = flagToDevice | flagNull | flagClient | flagKey
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var (
	errShort   = errors.New("truncated entry")
	errCorrupt = errors.New("invalid entry")
)

// entry is a record or gap as it is stored on disk.
type entry struct {
	number   int64
	unsynced uint32 // number of preceding entries not known to be durable
	at       Stamp
	kind     byte
	body     []byte
	sum      uint32
}

// append appends the encoded entry to b.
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

// checksum computes the CRC of an encoded entry, skipping the checksum field.
func checksum(b []byte) uint32 {
	return crc32.Update(crc32.Checksum(b[:4], castagnoli), castagnoli, b[8:])
}

// decode decodes the entry at the start of b, and returns its encoded size. The entry's body points
// into b.
func decode(b []byte) (e entry, size int, err error) {
	if len(b) < headerSize {
		return e, 0, errShort
	}
	length := binary.LittleEndian.Uint32(b)
	number := binary.LittleEndian.Uint64(b[8:])
	if length > MaxBody || number > math.MaxInt64-1 {
		return e, 0, errCorrupt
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
		return entry{}, 0, errCorrupt
	}
	return e, size, nil
}
