package value

import "slices"

// Dates and timestamps can be -infinity or infinity. These are represented by the integers just
// outside the finite range, so they compare, hash and encode like any other value. Protocol
// versions 1 and 2 do not have them: Parse rejects them, and only Settings.Parse accepts them.

// ErrInfinite is the error for writing an infinite value on a network of protocol version 1 or 2.
var ErrInfinite = &Error{
	SQLState: StateUnsupported,
	Msg:      "writing infinite dates and timestamps needs protocol version 3",
}

// hasInfinity reports whether a kind has infinite values.
func (k Kind) hasInfinity() bool { return k == Date || k == Timestamp || k == TimestampTZ }

// StoredRange is like IntRange, but includes the infinities of the kind.
func (k Kind) StoredRange() (lo, hi int64) {
	if lo, hi = k.IntRange(); k.hasInfinity() {
		return lo - 1, hi + 1
	}
	return lo, hi
}

// NewInfinite returns infinity for a date or timestamp kind, or -infinity if sign is negative.
func NewInfinite(k Kind, sign int) Datum {
	lo, hi := k.StoredRange()
	if sign < 0 {
		return NewInt(k, lo)
	}
	return NewInt(k, hi)
}

// Infinite returns 1 if d is an infinite date or timestamp, -1 if it is -infinity, and 0 otherwise.
func (d Datum) Infinite() int {
	if !d.Kind.hasInfinity() {
		return 0
	}
	switch lo, hi := d.Kind.StoredRange(); d.I {
	case lo:
		return -1
	case hi:
		return 1
	}
	return 0
}

// HasInfinite reports whether d is an infinite date or timestamp, or an array that contains one.
func (d Datum) HasInfinite() bool {
	if d.Kind == Array && ArrayElem(d).hasInfinity() {
		return slices.ContainsFunc(ArrayElems(d), Datum.HasInfinite)
	}
	return d.Infinite() != 0
}

// HasInfinite reports whether any value in the column is or contains an infinite date or timestamp.
func (v *Vec) HasInfinite() bool {
	switch t := v.Type; {
	case t.Kind.hasInfinity():
		lo, hi := t.Kind.StoredRange()
		for _, i := range v.Ints {
			if i == lo || i == hi {
				return true
			}
		}
	case t.Kind == Array && t.Elem.hasInfinity():
		for i := range v.Len() {
			if v.Datum(i).HasInfinite() {
				return true
			}
		}
	}
	return false
}

func appendInfinite(dst []byte, d Datum) []byte {
	if d.Infinite() < 0 {
		dst = append(dst, '-')
	}
	return append(dst, "infinity"...)
}
