package catalog

import (
	"math"

	"weir/internal/canon"
	"weir/stream/value"
)

// Sequence holds the parameters of a sequence. Its current value is not part of the definition.
type Sequence struct {
	Type      value.Kind // int2, int4 or int8
	Start     int64
	Increment int64 // never 0
	Min, Max  int64
	Cycle     bool
	// Table and Column identify the owning column, with which the sequence is dropped. Table is 0 if
	// there is no owner.
	Table  uint32
	Column int
}

// Identity specifies whether a column is GENERATED AS IDENTITY. The default of such a column is the
// next value of the sequence that it owns.
type Identity uint8

// The kinds of identity column.
const (
	NoIdentity        Identity = 0
	IdentityAlways    Identity = 1 // explicit values require OVERRIDING SYSTEM VALUE
	IdentityByDefault Identity = 2
)

// NewSequence returns a sequence of type t with the default options.
func NewSequence(t value.Kind) *Sequence {
	return &Sequence{Type: t, Start: 1, Increment: 1, Min: 1, Max: MaxOfType(t)}
}

// MaxOfType returns the maximum of an integer type. The minimum is -MaxOfType(t) - 1.
func MaxOfType(t value.Kind) int64 {
	switch t {
	case value.Int2:
		return math.MaxInt16
	case value.Int4:
		return math.MaxInt32
	}
	return math.MaxInt64
}

// As returns a copy of the sequence with type t. Bounds that were the limits of the old type, or
// that do not fit in the new one, become the limits of the new type.
func (s *Sequence) As(t value.Kind) *Sequence {
	next, old, limit := *s, MaxOfType(s.Type), MaxOfType(t)
	next.Type = t
	if s.Max == old || s.Max > limit {
		next.Max = limit
	}
	if s.Min == -old-1 || s.Min < -limit-1 {
		next.Min = -limit - 1
	}
	return &next
}

// After returns the value that follows n, ignoring CYCLE. ok is false if the sequence is exhausted.
func (s *Sequence) After(n int64) (next int64, ok bool) {
	next = n + s.Increment
	if s.Increment > 0 {
		return next, next > n && next <= s.Max
	}
	return next, next < n && next >= s.Min
}

// First returns the value at which a cycling sequence restarts.
func (s *Sequence) First() int64 {
	if s.Increment > 0 {
		return s.Min
	}
	return s.Max
}

// Append appends the encoding of s to b: type; start, increment, minimum and maximum as zigzag
// varints; cycle; table (u32); column.
func (s *Sequence) Append(b []byte) []byte {
	b = append(b, byte(s.Type))
	for _, v := range []int64{s.Start, s.Increment, s.Min, s.Max} {
		b = canon.AppendVarint(b, v)
	}
	b = canon.AppendU32(canon.AppendBool(b, s.Cycle), s.Table)
	return canon.AppendUvarint(b, uint64(s.Column))
}

// ReadSequence decodes the output of Sequence.Append. last is the greatest valid column number.
func ReadSequence(rd *canon.Reader, last int) *Sequence {
	s := &Sequence{Type: value.Kind(rd.Byte())}
	for _, v := range []*int64{&s.Start, &s.Increment, &s.Min, &s.Max} {
		*v = rd.Varint()
	}
	s.Cycle, s.Table, s.Column = rd.Bool(), rd.U32(), rd.Int(last)
	if s.Type != value.Int2 && s.Type != value.Int4 && s.Type != value.Int8 ||
		s.Increment == 0 || s.Min > s.Max || s.Start < s.Min || s.Start > s.Max {
		rd.Fail(canon.ErrValue)
	}
	return s
}
