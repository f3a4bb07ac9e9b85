package sysunits

import (
	"encoding/binary"
	"fmt"

	"weir/app/units"
)

// Segment is a log segment: a range of leaves that retention expires together. The last segment of
// a log is open. It grows until it has segment_leaves leaves or segment_bytes bytes, or until a
// leaf arrives segment_ms after its first.
//
//	log:  ─── expired ───┤ segment │ segment │ open segment │
//	               retained from
type Segment struct {
	First, End  uint64 // range of log leaves
	Offset      uint64 // of its first row
	Bytes       uint64 // total payload size
	Began, Last int64  // block times of its first and last leaf
}

// Encode returns End, Offset, Bytes, Began and Last as big-endian 64-bit integers.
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

// ReadRetention decodes the retention unit. It calls visit for each log segment and each erasure,
// in stream order, with the other argument nil.
func ReadRetention(r Scanner, visit func(stream uint32, s *Segment, e *Erased) error) (err error) {
	r.Scan([]byte{units.Tag}, []byte{units.Tag + 1}, func(key, value []byte) bool {
		if len(key) == 1+4+1 && key[5] == 2 {
			return true // see ExpiredErasure
		}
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

// ExpiredErasure decodes the value of units.ExpiredErasureKey, and returns 0 if there is none.
func ExpiredErasure(value []byte) (height int64) {
	if len(value) != 8 {
		return 0
	}
	return int64(binary.BigEndian.Uint64(value))
}
