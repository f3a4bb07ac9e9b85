package value

import (
	"cmp"
	"slices"
)

// A range or a multirange is stored as the text that PostgreSQL prints for it under the default
// settings. Like a jsonb, it is parsed for comparisons and keys. The algorithms follow PostgreSQL's
// rangetypes.c and multirangetypes.c.

// MaxRanges is the number of ranges in a multirange, and in its literal; exceeding it is SQLSTATE
// 54000. It bounds the memory of a parsed value, which is many times that of its text.
const MaxRanges = 10_000

// ErrTooManyRanges is the error for exceeding MaxRanges.
var ErrTooManyRanges = Errorf(StateTooLarge,
	"a multirange can have at most %d ranges (MaxRanges)", MaxRanges)

// subtypes has the kinds of the bounds, in the order of the range kinds.
var subtypes = [...]Kind{Int4, Int8, Numeric, Date, Timestamp, TimestampTZ}

// IsRange reports whether k is one of the six range kinds.
func (k Kind) IsRange() bool { return k >= Int4Range && k <= TSTZRange }

// IsMultirange reports whether k is one of the six multirange kinds.
func (k Kind) IsMultirange() bool { return k >= Int4Multirange && k <= TSTZMultirange }

// Ranged reports whether k is a range or a multirange kind.
func (k Kind) Ranged() bool { return k >= Int4Range && k <= TSTZMultirange }

// RangeKind returns the kind of the ranges of a range or multirange kind.
func (k Kind) RangeKind() Kind { return Int4Range + (k-Int4Range)%Kind(len(subtypes)) }

// MultirangeKind returns the multirange kind with the same bounds as a range or multirange kind.
func (k Kind) MultirangeKind() Kind { return k.RangeKind() + Kind(len(subtypes)) }

// Subtype returns the kind of the bounds of a range or multirange kind, and Null for other kinds.
func (k Kind) Subtype() Kind {
	if !k.Ranged() {
		return Null
	}
	return subtypes[k.RangeKind()-Int4Range]
}

// HoldsRanges reports whether t is a range or a multirange, or an array or record that has one.
func (t Type) HoldsRanges() bool {
	if t.HoldsRows() {
		for f := range t.EachField() {
			if f.Type.HoldsRanges() {
				return true
			}
		}
	}
	return t.Kind.Ranged() || t.Elem.Ranged()
}

// Bound is one end of a range.
type Bound struct {
	Value     Datum // NULL if the range is unbounded on this side
	Inclusive bool  // never set without a value
	Upper     bool
}

// Compare orders bounds by their position on the axis. An exclusive bound lies just inside its
// value, and a missing one beyond all values.
func (b Bound) Compare(c Bound) int {
	if b.Value.IsNull() || c.Value.IsNull() {
		return cmp.Compare(b.outwards(b.Value.IsNull()), c.outwards(c.Value.IsNull()))
	}
	if r := Compare(b.Value, c.Value); r != 0 {
		return r
	}
	return cmp.Compare(c.outwards(!c.Inclusive), b.outwards(!b.Inclusive))
}

// outwards returns 1 for an upper bound and -1 for a lower one, or 0 unless the condition holds.
func (b Bound) outwards(condition bool) int {
	switch {
	case !condition:
		return 0
	case b.Upper:
		return 1
	}
	return -1
}

// Meets reports whether an upper bound and a lower bound have neither a gap nor a common point.
func (b Bound) Meets(lower Bound) bool {
	if b.Value.IsNull() || lower.Value.IsNull() || !Equal(b.Value, lower.Value) {
		return false
	}
	return b.Inclusive != lower.Inclusive
}

// opposite returns the bound of the values on the other side of b.
func (b Bound) opposite() Bound { return Bound{b.Value, !b.Inclusive, !b.Upper} }

// Range is a range that is not empty.
type Range struct{ Lower, Upper Bound }

// Point returns the range of a single value. It is not canonical, and serves only for tests such as
// Contains.
func Point(d Datum) Range { return Range{Bound{d, true, false}, Bound{d, true, true}} }

// Before reports whether all values of r are less than those of s.
func (r Range) Before(s Range) bool { return r.Upper.Compare(s.Lower) < 0 }

// Overlaps reports whether r and s have a point in common.
func (r Range) Overlaps(s Range) bool { return !r.Before(s) && !s.Before(r) }

// Contains reports whether s lies within r.
func (r Range) Contains(s Range) bool {
	return r.Lower.Compare(s.Lower) <= 0 && r.Upper.Compare(s.Upper) >= 0
}

// Compare orders ranges by their lower bounds, and then by their upper bounds.
func (r Range) Compare(s Range) int {
	if c := r.Lower.Compare(s.Lower); c != 0 {
		return c
	}
	return r.Upper.Compare(s.Upper)
}

// Merge returns the smallest range that contains r and s.
func (r Range) Merge(s Range) Range {
	if r.Lower.Compare(s.Lower) < 0 {
		s.Lower = r.Lower
	}
	if r.Upper.Compare(s.Upper) > 0 {
		s.Upper = r.Upper
	}
	return s
}

// Hull returns the smallest range that contains an ascending list, which must not be empty.
func Hull(rs []Range) Range { return Range{rs[0].Lower, rs[len(rs)-1].Upper} }

var errRangeOrder = Errorf("22000",
	"range lower bound must be less than or equal to range upper bound")

// NewRange returns the canonical range of kind k between two bounds. It sets Bound.Upper itself.
func NewRange(k Kind, lower, upper Bound) (Datum, *Error) {
	rs, err := appendBetween(nil, lower, upper)
	if err != nil {
		return NullDatum, err
	}
	return FromRanges(k, rs), nil
}

// appendBetween appends the canonical range between two bounds, unless it is empty.
func appendBetween(rs []Range, lower, upper Bound) ([]Range, *Error) {
	lower.Upper, upper.Upper = false, true
	lower.Inclusive = lower.Inclusive && !lower.Value.IsNull()
	upper.Inclusive = upper.Inclusive && !upper.Value.IsNull()
	if !lower.Value.IsNull() && !upper.Value.IsNull() && Compare(lower.Value, upper.Value) > 0 {
		return nil, errRangeOrder
	}
	if lower.Compare(upper) > 0 {
		return rs, nil
	}
	if err := cmp.Or(lower.canonicalize(), upper.canonicalize()); err != nil {
		return nil, err
	}
	if lower.Compare(upper) > 0 { // such as (1,2)
		return rs, nil
	}
	return append(rs, Range{lower, upper}), nil
}

// canonicalize makes a finite bound of integers or dates inclusive if it is a lower one, and
// exclusive otherwise.
func (b *Bound) canonicalize() *Error {
	k := b.Value.Kind
	if !k.IsInteger() && k != Date || b.Inclusive != b.Upper || b.Value.Infinite() != 0 {
		return nil
	}
	if _, hi := k.IntRange(); b.Value.I == hi && k == Date {
		return ErrDateRange
	} else if b.Value.I == hi {
		return IntRangeError(k)
	}
	b.Value.I++
	b.Inclusive = !b.Inclusive
	return nil
}

// FromRanges returns the range or multirange of kind k that consists of rs. These must be
// canonical and ascending, with gaps between them; a range takes at most one, and a multirange
// at most MaxRanges.
func FromRanges(k Kind, rs []Range) Datum {
	var buf [80]byte
	return Datum{Kind: k, S: string(Settings{}.appendRanges(buf[:0], k, rs))}
}

// CompareRanges orders ranges or multiranges as PostgreSQL does, with the empty one first.
func CompareRanges(a, b Datum) int {
	if a.S == b.S {
		return 0
	}
	return slices.CompareFunc(Ranges(a), Ranges(b), Range.Compare)
}

// UniteRanges sorts rs, and merges those that overlap or meet. It overwrites rs.
func UniteRanges(rs []Range) []Range {
	slices.SortStableFunc(rs, Range.Compare)
	out := rs[:0]
	for _, r := range rs {
		if n := len(out) - 1; n >= 0 && (!out[n].Before(r) || out[n].Upper.Meets(r.Lower)) {
			out[n] = out[n].Merge(r)
		} else {
			out = append(out, r)
		}
	}
	return out
}

// IntersectRanges returns the intersection of two ascending lists.
func IntersectRanges(a, b []Range) (out []Range) {
	for len(a) > 0 && len(b) > 0 {
		r, s := a[0], b[0]
		if r.Overlaps(s) {
			both := r
			if r.Lower.Compare(s.Lower) < 0 {
				both.Lower = s.Lower
			}
			if r.Upper.Compare(s.Upper) > 0 {
				both.Upper = s.Upper
			}
			out = append(out, both)
		}
		if s.Upper.Compare(r.Upper) <= 0 {
			b = b[1:]
		} else {
			a = a[1:]
		}
	}
	return out
}

// SubtractRanges returns the parts of the ascending list a that are not in b.
func SubtractRanges(a, b []Range) (out []Range) {
	for _, r := range a {
		covered := false
		for ; len(b) > 0 && !r.Before(b[0]); b = b[1:] {
			s := b[0]
			if s.Before(r) {
				continue
			}
			if r.Lower.Compare(s.Lower) < 0 {
				out = append(out, Range{r.Lower, s.Lower.opposite()})
			}
			if covered = s.Upper.Compare(r.Upper) >= 0; covered {
				break // s may reach into the next range too
			}
			r.Lower = s.Upper.opposite()
		}
		if !covered {
			out = append(out, r)
		}
	}
	return out
}
