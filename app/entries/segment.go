package entries

import (
	"encoding/binary"
	"fmt"

	"weir/app/units"
)

// Segment is a run of leaves of a log, which is forgotten as a whole. The last one of a log is
// open: it grows until it has segment_leaves leaves or segment_bytes bytes, or a leaf comes
// segment_ms after its first one.
//
//	log:  ── forgotten ──┤ segment │ segment │ segment, open │
//	                   kept from
type Segment struct {
	First, End  uint64 // leaves
	Offset      uint64 // of its first row
	Bytes       uint64 // of payloads
	Began, Last int64  // block times of its first and its last leaf
}

// Encode writes end, offset, bytes u64, times i64.
func (s *Segment) Encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, s.End)
	b = binary.BigEndian.AppendUint64(b, s.Offset)
	b = binary.BigEndian.AppendUint64(b, s.Bytes)
	b = binary.BigEndian.AppendUint64(b, uint64(s.Began))
	return binary.BigEndian.AppendUint64(b, uint64(s.Last))
}

const segmentSize = 5 * 8

func decodeSegment(first uint64, b []byte) (s Segment, ok bool) {
	if len(b) != segmentSize {
		return s, false
	}
	at := func(i int) uint64 { return binary.BigEndian.Uint64(b[8*i:]) }
	s = Segment{
		First: first, End: at(0), Offset: at(1), Bytes: at(2), Began: int64(at(3)), Last: int64(at(4)),
	}
	return s, s.End > s.First
}

// ReadKept reads the unit of what streams keep: each segment, and each erasure, by stream.
func ReadKept(r Scanner, visit func(stream uint32, s *Segment, e *Erased) error) (err error) {
	r.Scan([]byte{units.Tag}, []byte{units.Tag + 1}, func(key, value []byte) bool {
		if len(key) != 1+4+1+8 || key[5] > 1 {
			err = fmt.Errorf("segments: a key of %d bytes", len(key))
			return false
		}
		id, first := binary.BigEndian.Uint32(key[1:]), binary.BigEndian.Uint64(key[6:])
		if key[5] == 1 {
			e, ok := DecodeErasure(first, value)
			if !ok {
				err = fmt.Errorf("an erasure of stream %d does not decode", id)
				return false
			}
			err = visit(id, nil, &e)
			return err == nil
		}
		s, ok := decodeSegment(first, value)
		if !ok {
			err = fmt.Errorf("a segment of stream %d does not decode", id)
			return false
		}
		err = visit(id, &s, nil)
		return err == nil
	})
	return err
}
