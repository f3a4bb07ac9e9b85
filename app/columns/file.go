package columns

import (
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"sync"

	"weir/internal/txt"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// Key identifies the rows of a chunk, and the definition under which they are decoded.
type Key struct {
	Relation uint32
	Shape    uint64 // digest of the definition
	// Hash is the Merkle hash of a subtree, or the hash of the last of a run of log leaves.
	Hash       [32]byte
	Level      uint8  // of a subtree
	First, End uint64 // the leaves of a run
}

// nameFormat starts with the version of the file format. Files of other versions are deleted.
const nameFormat = "v1-%d-%x-%d-%d-%d-%s"

func (k Key) name() string {
	return txt.Sprintf(nameFormat, k.Relation, k.Shape, k.Level, k.First, k.End,
		hex.EncodeToString(k.Hash[:]))
}

func parseName(name string) (k Key, ok bool) {
	var text string
	_, err := fmt.Sscanf(name, nameFormat, &k.Relation, &k.Shape, &k.Level, &k.First, &k.End, &text)
	hash, _ := hex.DecodeString(text)
	copy(k.Hash[:], hash)
	return k, err == nil && k.name() == name
}

// A file is a header, and a section for each column and for the weights. The header is its own
// checksum, the number of rows, and the length, checksum and zone map of each section. Its checksum
// also covers the file's name.
const (
	headerFixed  = 4 + 4
	sectionFixed = 8 + 4 + 8 + 8
)

var (
	castagnoli  = crc32.MakeTable(crc32.Castagnoli)
	errChecksum = errors.New("the checksum does not match")
)

type header struct {
	rows     int
	sections []section // the last is empty if all weights are 1
}

type section struct {
	offset, length int64
	sum            uint32
	zone           access.Interval
}

func headerSum(name string, b []byte) uint32 {
	return crc32.Update(crc32.Checksum([]byte(name), castagnoli), castagnoli, b[4:])
}

func headerBytes(columns int) int { return headerFixed + (columns+1)*sectionFixed }

// encodeFile encodes all columns of a chunk, reusing the memory of b.
func encodeFile(b []byte, name string, rows *batch.Batch) []byte {
	size := headerBytes(len(rows.Cols))
	b = slices.Grow(b[:0], size)[:size]
	head := le.AppendUint32(make([]byte, 4, size), uint32(rows.Len))
	var e encoder
	for i := range len(rows.Cols) + 1 {
		at, zone := len(b), access.Interval{}
		if i < len(rows.Cols) {
			b = e.appendColumn(b, rows.Cols[i])
			zone, _ = zonemap.RangeOf(rows.Cols[i])
		} else if rows.Weights != nil {
			b = appendInts(b, rows.Weights)
		}
		head = le.AppendUint64(head, uint64(len(b)-at))
		head = le.AppendUint32(head, crc32.Checksum(b[at:], castagnoli))
		head = le.AppendUint64(le.AppendUint64(head, uint64(zone.From)), uint64(zone.To))
	}
	le.PutUint32(head, headerSum(name, head))
	copy(b, head)
	return b
}

func readHeader(from io.ReaderAt, name string, columns int) (*header, error) {
	b := make([]byte, headerBytes(columns))
	if _, err := from.ReadAt(b, 0); err != nil {
		return nil, err
	}
	if le.Uint32(b) != headerSum(name, b) {
		return nil, errChecksum
	}
	h, offset := &header{rows: int(le.Uint32(b[4:]))}, int64(len(b))
	for b := range slices.Chunk(b[headerFixed:], sectionFixed) {
		s := section{
			offset: offset, length: int64(le.Uint64(b)), sum: le.Uint32(b[8:]),
			zone: access.Interval{From: int64(le.Uint64(b[12:])), To: int64(le.Uint64(b[20:]))},
		}
		h.sections, offset = append(h.sections, s), offset+s.length
	}
	return h, nil
}

// buffers holds encoded bytes between uses.
var buffers = sync.Pool{New: func() any { return new([]byte) }}

// read passes the verified bytes of a section to use, which must not retain them.
func (s section) read(from io.ReaderAt, use func([]byte)) error {
	buf := buffers.Get().(*[]byte)
	defer buffers.Put(buf)
	*buf = slices.Grow((*buf)[:0], int(s.length))[:s.length]
	if _, err := from.ReadAt(*buf, s.offset); err != nil {
		return err
	}
	if crc32.Checksum(*buf, castagnoli) != s.sum {
		return errChecksum
	}
	use(*buf)
	return nil
}

// fill reads the weights of rows, and those of its columns need that are nil.
func (h *header) fill(from io.ReaderAt, rows *batch.Batch, types []value.Type, need []int) error {
	for i, c := range need {
		if rows.Cols[i] != nil {
			continue
		}
		decode := func(b []byte) { rows.Cols[i] = decodeColumn(types[c], b, &value.Vec{}) }
		if err := h.sections[c].read(from, decode); err != nil {
			return err
		}
	}
	rows.Len = h.rows
	if weights := h.sections[len(types)]; weights.length > 0 {
		return weights.read(from, func(b []byte) {
			p, _ := cutInts(b)
			rows.Weights = p.all()
		})
	}
	return nil
}
