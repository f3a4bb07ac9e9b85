package row

import (
	"encoding/binary"
	"strings"

	"weir/stream/value"
)

// A wide number is encoded in a key like a narrow one with more digits. An exponent outside the
// narrow range takes two additional bytes. For a large exponent, they follow a first byte above
// that of any narrow number. For a small one, they follow the smallest first byte and a marker that
// cannot begin a digit sequence.
const (
	wideExp     = 76 // first byte minus 0x81 for magnitudes of 0.d1d2.. * 10^39 and above
	tinyMark    = 0x01
	wideExpBias = 1 << 14

	decNegInf = 0x10
	decInf    = 0xE0
	decNaN    = 0xE1
)

// appendKeyWide appends the key encoding of a wide number that is not zero.
func appendKeyWide(dst []byte, d value.Decimal) []byte {
	switch {
	case d.IsNaN():
		return append(dst, decNaN)
	case d.IsInf() > 0:
		return append(dst, decInf)
	case d.IsInf() < 0:
		return append(dst, decNegInf)
	}
	digits, exp := d.AppendDigits(nil)
	at := len(dst)
	switch e := exp + decExpBias; {
	case e < 0:
		dst = binary.BigEndian.AppendUint16(append(dst, 0x81, tinyMark), uint16(exp+wideExpBias))
	case e < wideExp:
		dst = append(dst, byte(0x81+e))
	default:
		dst = binary.BigEndian.AppendUint16(append(dst, 0x81+wideExp), uint16(exp+wideExpBias))
	}
	for digits[len(digits)-1] == 0 {
		digits = digits[:len(digits)-1]
	}
	digits = append(digits, 0) // pads the last pair
	for i := 0; i+1 < len(digits); i += 2 {
		dst = append(dst, digits[i]*10+digits[i+1]+1)
	}
	dst = append(dst, 0)
	if d.Sign() < 0 {
		dst[at] = -dst[at]
		for i := range dst[at+1:] {
			dst[at+1+i] ^= 0xFF
		}
	}
	return dst
}

// keyNumber decodes a number of any width from a key. It has no trailing zeros.
func (r *reader) keyNumber() value.Decimal {
	head := r.byte()
	switch head {
	case decZero:
		return value.Decimal{}
	case decNaN:
		return value.NumericNaN()
	case decInf, decNegInf:
		return value.NumericInf(int(head) - decZero)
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
	r.require(head > decZero && head <= 0x81+wideExp && c > 10)
	var pairs []byte
	for ; c != 0 && !r.bad; c = r.byte() ^ flip {
		r.require(c <= 100)
		pairs = append(pairs, '0'+(c-1)/10, '0'+(c-1)%10)
	}
	digits := strings.TrimSuffix(string(pairs), "0") // the last pair may be padded
	if r.require(!strings.HasSuffix(digits, "0")); r.bad {
		return value.Decimal{}
	}
	d, err := value.DecimalFromDigits(flip != 0, digits, len(digits)-exp)
	r.require(err == nil)
	return d
}
