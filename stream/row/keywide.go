package row

import (
	"encoding/binary"

	"weir/stream/value"
)

// A jsonb number that does not fit in a numeric is encoded in a key like a numeric with more
// digits. An exponent outside the range of numeric takes two additional bytes. For a large
// exponent, they follow a first byte above that of any numeric. For a small one, they follow the
// smallest first byte and a marker that cannot begin a digit sequence.
const (
	wideExp     = 76 // first byte minus 0x81 for magnitudes of 0.d1d2.. * 10^39 and above
	tinyMark    = 0x01
	wideExpBias = 1 << 14
)

// appendKeyWide appends the key encoding of a jsonb number that does not fit in a numeric.
func appendKeyWide(dst []byte, j value.JSON) []byte {
	neg, digits, exp := j.Digits()
	at := len(dst)
	switch e := exp + decExpBias; {
	case e < 0:
		dst = binary.BigEndian.AppendUint16(append(dst, 0x81, tinyMark), uint16(exp+wideExpBias))
	case e < wideExp:
		dst = append(dst, byte(0x81+e))
	default:
		dst = binary.BigEndian.AppendUint16(append(dst, 0x81+wideExp), uint16(exp+wideExpBias))
	}
	if len(digits)%2 != 0 {
		digits += "0"
	}
	for i := 0; i < len(digits); i += 2 {
		dst = append(dst, (digits[i]-'0')*10+digits[i+1]-'0'+1)
	}
	dst = append(dst, 0)
	if neg {
		dst[at] = -dst[at]
		for i := range dst[at+1:] {
			dst[at+1+i] ^= 0xFF
		}
	}
	return dst
}

// keyNumber decodes a jsonb number from a key.
func (r *reader) keyNumber() value.JSON {
	head := r.byte()
	if head == decZero {
		return value.JSON{Kind: value.JSONNumber}
	}
	flip := byte(0)
	if head < decZero {
		flip, head = 0xFF, -head
	}
	exp, c := int(head)-0x81-decExpBias, r.byte()^flip
	if tiny := head == 0x81 && c == tinyMark; tiny || head == 0x81+wideExp {
		if tiny {
			c = r.byte() ^ flip
		}
		exp = int(c)<<8 + int(r.byte()^flip) - wideExpBias
		r.require(tiny == (exp < -decExpBias) && (tiny || exp+decExpBias >= wideExp))
		c = r.byte() ^ flip
	}
	r.require(head <= 0x81+wideExp)
	var digits []byte
	for ; c != 0 && !r.bad; c = r.byte() ^ flip {
		r.require(c <= 100 && len(digits) <= value.MaxWideJSON)
		digits = append(digits, '0'+(c-1)/10, '0'+(c-1)%10)
	}
	if n := len(digits); n > 0 && digits[n-1] == '0' { // the last pair was padded
		digits = digits[:n-1]
	}
	j, ok := value.JSONDigits(flip != 0, string(digits), exp)
	r.require(ok)
	return j
}
