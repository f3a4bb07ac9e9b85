package format

import (
	"encoding/binary"
	"math"
	"strconv"
	"strings"

	"weir/stream/texttype"
	"weir/stream/value"
)

// textBackedInfos lists the wire types of the text-backed types, such as inet and point, which Weir
// stores as text.
var textBackedInfos = [...]typeInfo{
	texttype.Inet:    {869, -1, 1041},
	texttype.CIDR:    {650, -1, 651},
	texttype.MACAddr: {829, 6, 1040},
	texttype.Point:   {600, 16, 1017},
	texttype.LSeg:    {601, 32, 1018},
	texttype.Path:    {602, -1, 1019},
	texttype.Box:     {603, 32, 1020},
	texttype.Polygon: {604, -1, 1027},
	texttype.Line:    {628, 24, 629},
	texttype.Circle:  {718, 24, 719},
	texttype.Bits:    {1562, -1, 1563},
	texttype.TimeTZ:  {1266, 12, 1270},
	texttype.TID:     {27, 6, 1010},
}

// textBackedByOID returns the text-backed type, or array of such a type, with the given OID.
func textBackedByOID(oid uint32) (value.Type, bool) {
	for s, info := range textBackedInfos {
		switch t := value.Spelled(texttype.Type(s)); {
		case s == 0:
		case oid == info.oid:
			return t, true
		case oid == info.array:
			return value.ArrayOf(t), true
		}
	}
	return value.Type{}, false
}

// The address families, which PostgreSQL numbers the same on every system.
const (
	family4 = 2
	family6 = 3
)

// appendTextBacked appends the binary form of a text-backed value. It follows the send functions of
// PostgreSQL 15 (network.c, mac.c, geo_ops.c, varbit.c, date.c).
func appendTextBacked(dst []byte, s texttype.Type, text string) []byte {
	switch s {
	case texttype.Inet, texttype.CIDR:
		address, prefix := texttype.Address(text)
		family := byte(family4)
		if len(address) == 16 {
			family = family6
		}
		isCIDR := byte(0)
		if s == texttype.CIDR {
			isCIDR = 1
		}
		return append(append(dst, family, byte(prefix), isCIDR, byte(len(address))), address...)
	case texttype.MACAddr:
		for part := range strings.SplitSeq(text, ":") {
			n, _ := strconv.ParseUint(part, 16, 8)
			dst = append(dst, byte(n))
		}
		return dst
	case texttype.Bits:
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(text)))
		packed := make([]byte, (len(text)+7)/8)
		for i := range text {
			packed[i/8] |= (text[i] - '0') << (7 - i%8)
		}
		return append(dst, packed...)
	case texttype.TID:
		tid, _ := texttype.ParseTID(text)
		return binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint32(dst, uint32(tid>>16)),
			uint16(tid))
	case texttype.TimeTZ: // PostgreSQL counts seconds west of UTC
		micros, east, _ := value.ParseTimeTZ(text)
		dst = binary.BigEndian.AppendUint64(dst, uint64(micros))
		return binary.BigEndian.AppendUint32(dst, uint32(-east))
	}
	numbers := strings.FieldsFunc(text, func(r rune) bool {
		return strings.ContainsRune("()[]{}<>,", r)
	})
	if s == texttype.Path {
		dst = append(dst, map[bool]byte{true: 1}[text[0] == '('])
	}
	if s == texttype.Path || s == texttype.Polygon {
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(numbers)/2))
	}
	for _, number := range numbers {
		f, _ := value.Parse(number, value.Of(value.Float8))
		dst = binary.BigEndian.AppendUint64(dst, math.Float64bits(f.F))
	}
	return dst
}

// parseTextBacked decodes the binary form of a text-backed value.
func parseTextBacked(t value.Type, b []byte, what string) (value.Datum, error) {
	text, ok := textBackedString(t.Spelling(), b)
	if ok {
		if d, err := t.Fit(value.NewText(text), false); err == nil {
			return d, nil
		}
	}
	return value.Datum{}, Errorf(stateBadBinary, "incorrect binary data format in %s", what)
}

// textBackedString converts the binary form of a value to text. The caller validates the result.
func textBackedString(s texttype.Type, b []byte) (text string, ok bool) {
	if size := int(textBackedInfos[s].size); size > 0 && len(b) != size {
		return "", false
	}
	switch s {
	case texttype.Inet, texttype.CIDR:
		if len(b) < 4 || len(b) != 4+int(b[3]) {
			return "", false
		}
		return texttype.Network(b[4:], int(b[1]))
	case texttype.MACAddr:
		for _, n := range b {
			text += ":" + strconv.FormatUint(256|uint64(n), 16)[1:]
		}
		return strings.TrimPrefix(text, ":"), true
	case texttype.Bits:
		if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > 8*uint64(len(b)-4) {
			return "", false
		}
		n := binary.BigEndian.Uint32(b)
		out := make([]byte, n)
		for i := range out {
			out[i] = '0' + b[4+i/8]>>(7-i%8)&1
		}
		return string(out), true
	case texttype.TID:
		return texttype.FormatTID(binary.BigEndian.Uint64(append([]byte{0, 0}, b...))), true
	case texttype.TimeTZ:
		micros := int64(binary.BigEndian.Uint64(b))
		east := -int64(int32(binary.BigEndian.Uint32(b[8:])))
		return string(value.AppendTimeTZ(nil, micros, east)), micros >= 0
	}
	open := "("
	if s == texttype.Path && len(b) > 0 {
		if b[0] == 0 {
			open = "["
		}
		b = b[1:]
	}
	if (s == texttype.Path || s == texttype.Polygon) && len(b) >= 4 {
		points := uint64(binary.BigEndian.Uint32(b))
		if b = b[4:]; uint64(len(b)) != 16*points {
			return "", false
		}
	}
	var numbers []string
	for ; len(b) >= 8; b = b[8:] {
		f := value.NewFloat(value.Float8, math.Float64frombits(binary.BigEndian.Uint64(b)))
		numbers = append(numbers, value.Format(f))
	}
	text = strings.Join(numbers, ",")
	switch {
	case s == texttype.Line:
		text = "{" + text + "}"
	case open == "[":
		text = "[" + text + "]"
	}
	return text, len(b) == 0
}
