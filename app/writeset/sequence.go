package writeset

import (
	"encoding/binary"

	"weir/internal/invariant"
	"weir/stream/catalog"
)

// FORMER PACKAGE counter says where a sequence stands, and gives its next numbers.
//
// Its bytes are the leaf 10 05 of the meta unit: the last number i64, whether it was given (else it
// is the next one), the epoch u32. The epoch grows with all that sets a sequence: numbers that were
// leased before are no good then.

// Counter is where a sequence stands.
type Counter struct {
	Last   int64
	Called bool // Last was given; else it is the next number
	Epoch  uint32
}

// size is that of a leaf.
const size = 8 + 1 + 4

// begin is where a new sequence stands.
func begin(s *catalog.Sequence) Counter { return Counter{Last: s.Start, Epoch: 1} }

// Decode reads a leaf, nil: the sequence is as Begin has it.
func Decode(b []byte, s *catalog.Sequence) Counter {
	if b == nil {
		return begin(s)
	}
	invariant.Check(len(b) == size, "a counter of %d bytes", len(b))
	return Counter{
		Last: int64(binary.BigEndian.Uint64(b)), Called: b[8] == 1, Epoch: binary.BigEndian.Uint32(b[9:]),
	}
}

// Encode is the leaf.
func (c Counter) Encode() []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, size), uint64(c.Last))
	called := byte(0)
	if c.Called {
		called = 1
	}
	return binary.BigEndian.AppendUint32(append(b, called), c.Epoch)
}

// Set is where a sequence stands that was set.
func (c Counter) Set(last int64, called bool) Counter {
	return Counter{Last: last, Called: called, Epoch: c.Epoch + 1}
}

// Take gives up to so many numbers, the increment apart; 0: the sequence has come to its end.
func (c *Counter) Take(s *catalog.Sequence, want uint32) (first int64, count uint32) {
	first = c.Last
	if c.Called {
		var ok bool
		if first, ok = s.After(c.Last); !ok && !s.Cycle {
			return 0, 0
		} else if !ok {
			first = s.First()
		}
	}
	room, step := uint64(s.Max)-uint64(first), uint64(s.Increment)
	if s.Increment < 0 {
		room, step = uint64(first)-uint64(s.Min), -step
	}
	more := min(uint64(want-1), room/step)
	c.Last, c.Called = first+int64(more)*s.Increment, true
	return first, uint32(more) + 1
}

// Gave reports whether a number was given already, so that no other statement gets it. Of a
// sequence that begins again nobody can tell.
func (c Counter) Gave(s *catalog.Sequence, n int64) bool {
	switch {
	case n < s.Min || n > s.Max:
		return false
	case s.Cycle:
		return true
	case s.Increment > 0:
		return n < c.Last || n == c.Last && c.Called
	}
	return n > c.Last || n == c.Last && c.Called
}
