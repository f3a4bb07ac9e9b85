package writeset

import (
	"encoding/binary"

	"weir/internal/invariant"
	"weir/stream/catalog"
)

// Counter is the state of a sequence. It is stored in the meta unit under the key 10 05 as Last
// i64, Called and Epoch u32. Epoch is incremented whenever the sequence is set or altered, which
// invalidates earlier leases.
type Counter struct {
	Last   int64
	Called bool // Last has been returned; otherwise it is the next value
	Epoch  uint32
}

// counterSize is the encoded size of a Counter.
const counterSize = 8 + 1 + 4

// newCounter returns the state of a new sequence.
func newCounter(s *catalog.Sequence) Counter { return Counter{Last: s.Start, Epoch: 1} }

// DecodeCounter decodes a stored counter. If b is nil, it returns the initial state of s.
func DecodeCounter(b []byte, s *catalog.Sequence) Counter {
	if b == nil {
		return newCounter(s)
	}
	invariant.Check(len(b) == counterSize && b[8] <= 1, "a counter does not decode")
	return Counter{
		Last: int64(binary.BigEndian.Uint64(b)), Called: b[8] == 1, Epoch: binary.BigEndian.Uint32(b[9:]),
	}
}

// Encode returns the stored form of c.
func (c Counter) Encode() []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, counterSize), uint64(c.Last))
	called := byte(0)
	if c.Called {
		called = 1
	}
	return binary.BigEndian.AppendUint32(append(b, called), c.Epoch)
}

// Set returns the state after the sequence is set to last, in the next epoch.
func (c Counter) Set(last int64, called bool) Counter {
	return Counter{Last: last, Called: called, Epoch: c.Epoch + 1}
}

// Take takes up to want values, in steps of the increment. A count of 0 means that the sequence is
// exhausted.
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
	remaining, step := uint64(s.Max)-uint64(first), uint64(s.Increment)
	if s.Increment < 0 {
		remaining, step = uint64(first)-uint64(s.Min), -step
	}
	more := min(uint64(want-1), remaining/step)
	c.Last, c.Called = first+int64(more)*s.Increment, true
	return first, uint32(more) + 1
}

// Issued reports whether n has already been taken, so that no other statement can get it. For a
// cycling sequence this cannot be determined, and any value in range counts as issued.
func (c Counter) Issued(s *catalog.Sequence, n int64) bool {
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
