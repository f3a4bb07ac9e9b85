package catalog

import (
	"math"

	"weir/internal/canon"
	"weir/stream/value"
)

// Sequence is what the definition of a sequence says. Where it stands is no part of it.
type Sequence struct {
	Type      value.Kind // int2, int4 or int8: what its numbers fit in
	Start     int64
	Increment int64 // not 0
	Min, Max  int64
	Cycle     bool
	// Table and Column have the column that owns it, with which it goes; 0: none does.
	Table  uint32
	Column int
}

// Identity says that a column is GENERATED AS IDENTITY: its default is the next number of the
// sequence that it owns.
type Identity uint8

// The ways.
const (
	NoIdentity        Identity = 0
	IdentityAlways    Identity = 1 // values are refused but with OVERRIDING SYSTEM VALUE
	IdentityByDefault Identity = 2
)

// NewSequence is a sequence of numbers of a type, as one without options is.
func NewSequence(t value.Kind) *Sequence {
	return &Sequence{Type: t, Start: 1, Increment: 1, Min: 1, Max: GreatestOf(t)}
}

// GreatestOf is the greatest number of an integer type; the least one is -1 less it.
func GreatestOf(t value.Kind) int64 {
	switch t {
	case value.Int2:
		return math.MaxInt16
	case value.Int4:
		return math.MaxInt32
	}
	return math.MaxInt64
}

// As returns the sequence with another type. Bounds that were those of the old type, or that do not
// fit, become those of the new one.
func (s *Sequence) As(t value.Kind) *Sequence {
	next, old, limit := *s, GreatestOf(s.Type), GreatestOf(t)
	next.Type = t
	if s.Max == old || s.Max > limit {
		next.Max = limit
	}
	if s.Min == -old-1 || s.Min < -limit-1 {
		next.Min = -limit - 1
	}
	return &next
}

// After is the number behind n, of a sequence that does not begin again; ok is false at its end.
func (s *Sequence) After(n int64) (next int64, ok bool) {
	next = n + s.Increment
	if s.Increment > 0 {
		return next, next > n && next <= s.Max
	}
	return next, next < n && next >= s.Min
}

// First is where a sequence begins again.
func (s *Sequence) First() int64 {
	if s.Increment > 0 {
		return s.Min
	}
	return s.Max
}

// Append appends what s says: type, start, increment, min and max zigzag, cycle, table u32, column.
func (s *Sequence) Append(b []byte) []byte {
	b = append(b, byte(s.Type))
	for _, v := range []int64{s.Start, s.Increment, s.Min, s.Max} {
		b = canon.AppendVarint(b, v)
	}
	b = canon.AppendU32(canon.AppendBool(b, s.Cycle), s.Table)
	return canon.AppendUvarint(b, uint64(s.Column))
}

// ReadSequence reads what Append writes; last is the last column that a table can have.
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
