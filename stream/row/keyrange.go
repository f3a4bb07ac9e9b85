package row

import "weir/stream/value"

// A range in a key is endRanges if it is empty, and otherwise its two bounds. A bound is its value
// with the tag of a column, then 0 or 1: the 1 marks an exclusive lower or an inclusive upper bound.
// A missing lower bound is tagUnbounded, and a missing upper bound tagNull. A multirange is its
// ranges, then endRanges.
const (
	endRanges    = 0x01
	tagUnbounded = 0x02
)

func appendKeyRanges(dst []byte, d value.Datum) []byte {
	rs := value.Ranges(d)
	for _, r := range rs {
		dst = appendKeyBound(appendKeyBound(dst, r.Lower), r.Upper)
	}
	if len(rs) == 0 || d.Kind.IsMultirange() {
		dst = append(dst, endRanges)
	}
	return dst
}

func appendKeyBound(dst []byte, b value.Bound) []byte {
	switch {
	case b.Value.IsNull() && b.Upper:
		return append(dst, tagNull)
	case b.Value.IsNull():
		return append(dst, tagUnbounded)
	case b.Inclusive == b.Upper:
		return append(AppendKeyDatum(dst, b.Value), 1)
	}
	return append(AppendKeyDatum(dst, b.Value), 0)
}

func (r *reader) keyRanges(k value.Kind) value.Datum {
	var rs []value.Range
	for !r.bad && (len(rs) == 0 || k.IsMultirange()) && !r.skip(endRanges) {
		rs = append(rs, value.Range{Lower: r.keyBound(k, false), Upper: r.keyBound(k, true)})
	}
	if r.bad {
		return value.Datum{}
	}
	d := value.FromRanges(k, rs)
	if r.require(value.ValidRanges(k, d.S)); r.bad {
		return value.Datum{}
	}
	return d
}

func (r *reader) keyBound(k value.Kind, upper bool) value.Bound {
	b := value.Bound{Upper: upper}
	if upper && r.skip(tagNull) || !upper && r.skip(tagUnbounded) {
		return b
	}
	b.Value = r.keyDatum(value.Of(k.Subtype()))
	after := r.byte()
	r.require(!b.Value.IsNull() && after <= 1)
	b.Inclusive = (after == 1) == upper
	return b
}

// skip consumes the next byte if it is tag.
func (r *reader) skip(tag byte) bool {
	if len(r.b) == 0 || r.b[0] != tag {
		return false
	}
	r.b = r.b[1:]
	return true
}
