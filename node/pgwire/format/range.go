package format

import (
	"encoding/binary"

	"weir/stream/value"
)

// The flags of a range in binary format, from PostgreSQL's rangetypes.h. The bounds follow them,
// each with its length. A multirange is the number of its ranges, then each with its length.
const rangeEmpty = 0x01

var (
	rangeInclusive = [2]byte{0x02, 0x04} // of the lower and the upper bound
	rangeUnbounded = [2]byte{0x08, 0x10}
)

// appendSized appends the length of what add appends, and then that.
func appendSized(dst []byte, add func([]byte) []byte) []byte {
	at := len(dst)
	dst = add(append(dst, 0, 0, 0, 0))
	binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
	return dst
}

// cutSized is the inverse of appendSized.
func cutSized(b []byte) (part, rest []byte, ok bool) {
	if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) {
		return nil, nil, false
	}
	end := 4 + int(binary.BigEndian.Uint32(b))
	return b[4:end], b[end:], true
}

func appendRanges(dst []byte, d value.Datum) []byte {
	rs := value.Ranges(d)
	if d.Kind.IsRange() {
		if len(rs) == 0 {
			return append(dst, rangeEmpty)
		}
		return appendRange(dst, rs[0])
	}
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(rs)))
	for _, r := range rs {
		dst = appendSized(dst, func(dst []byte) []byte { return appendRange(dst, r) })
	}
	return dst
}

func appendRange(dst []byte, r value.Range) []byte {
	flags := len(dst)
	dst = append(dst, 0)
	for i, b := range [...]value.Bound{r.Lower, r.Upper} {
		if b.Inclusive {
			dst[flags] |= rangeInclusive[i]
		}
		if b.Value.IsNull() {
			dst[flags] |= rangeUnbounded[i]
		} else {
			dst = appendSized(dst, func(dst []byte) []byte { return AppendBinary(dst, b.Value) })
		}
	}
	return dst
}

func errBinary(what string) error {
	return Errorf(stateBadBinary, "incorrect binary data format in %s", what)
}

func parseRange(k value.Kind, b []byte, what string) (value.Datum, error) {
	if len(b) == 1 && b[0]&rangeEmpty != 0 {
		return value.FromRanges(k, nil), nil
	}
	if len(b) == 0 || b[0]&rangeEmpty != 0 {
		return value.Datum{}, errBinary(what)
	}
	flags, b := b[0], b[1:]
	var bounds [2]value.Bound
	for i := range bounds {
		if flags&rangeUnbounded[i] != 0 {
			continue
		}
		part, rest, ok := cutSized(b)
		if !ok {
			return value.Datum{}, errBinary(what)
		}
		d, err := parseBinary(k.Subtype(), part, what)
		if err != nil {
			return value.Datum{}, err
		}
		bounds[i], b = value.Bound{Value: d, Inclusive: flags&rangeInclusive[i] != 0}, rest
	}
	if len(b) > 0 {
		return value.Datum{}, errBinary(what)
	}
	d, err := value.NewRange(k, bounds[0], bounds[1])
	if err != nil {
		return d, err
	}
	return d, nil
}

func parseMultirange(k value.Kind, b []byte, what string) (value.Datum, error) {
	if len(b) < 4 {
		return value.Datum{}, errBinary(what)
	}
	var rs []value.Range
	count, b := binary.BigEndian.Uint32(b), b[4:]
	if count > value.MaxRanges {
		return value.Datum{}, value.ErrTooManyRanges
	}
	for range count {
		part, rest, ok := cutSized(b)
		if !ok {
			return value.Datum{}, errBinary(what)
		}
		d, err := parseRange(k.RangeKind(), part, what)
		if err != nil {
			return value.Datum{}, err
		}
		rs, b = append(rs, value.Ranges(d)...), rest
	}
	if len(b) > 0 {
		return value.Datum{}, errBinary(what)
	}
	return value.FromRanges(k, value.UniteRanges(rs)), nil
}
