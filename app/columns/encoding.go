package columns

import (
	"encoding/binary"
	"math"
	"slices"

	"weir/stream/value"
)

// A column is the words of its NULL bitmap and then its values, all as packed sequences of
// integers. Decoding trusts its input, whose checksum the caller has verified.

var le = binary.LittleEndian

// appendInts packs integers: their count, their minimum, and each one's distance from it in 0, 1,
// 2, 4 or 8 bytes.
func appendInts(b []byte, xs []int64) []byte {
	var base int64
	var spread uint64
	if len(xs) > 0 {
		base = slices.Min(xs)
		spread = uint64(slices.Max(xs) - base)
	}
	width := 0
	for width < 8 && spread>>(8*width) != 0 {
		width = max(1, 2*width)
	}
	b = append(le.AppendUint64(le.AppendUint32(b, uint32(len(xs))), uint64(base)), byte(width))
	at := len(b)
	b = slices.Grow(b, width*len(xs)+8)
	if room := b[at:cap(b)]; width > 0 {
		for i, x := range xs {
			le.PutUint64(room[i*width:], uint64(x-base))
		}
	}
	return b[:at+width*len(xs)]
}

// packed is a sequence that appendInts wrote.
type packed struct {
	n, width int
	base     int64
	data     []byte
}

func cutInts(b []byte) (p packed, rest []byte) {
	p = packed{n: int(le.Uint32(b)), base: int64(le.Uint64(b[4:])), width: int(b[12])}
	p.data = b[13:][:p.n*p.width]
	return p, b[13+len(p.data):]
}

// blockLen is the number of integers that are unpacked at a time, so that they stay in the
// processor's first cache.
const blockLen = 512

type block [blockLen]int64

// unpack fills out with the integers from position at on, and returns the part that it filled.
func (p packed) unpack(out []int64, at int) []int64 {
	out = out[:min(len(out), p.n-at)]
	data, base := p.data[at*p.width:], p.base
	switch p.width {
	case 0:
		for i := range out {
			out[i] = base
		}
	case 1:
		for i, x := range data[:len(out)] {
			out[i] = base + int64(x)
		}
	case 2:
		for i := range out {
			out[i] = base + int64(le.Uint16(data[2*i:2*i+2]))
		}
	case 4:
		for i := range out {
			out[i] = base + int64(le.Uint32(data[4*i:4*i+4]))
		}
	default:
		for i := range out {
			out[i] = base + int64(le.Uint64(data[8*i:8*i+8]))
		}
	}
	return out
}

func (p packed) all() []int64 { return p.unpack(make([]int64, p.n), 0) }

// encoder encodes columns. It reuses its buffer.
type encoder struct{ ints []int64 }

// appendEach packs f(0) to f(n-1).
func (e *encoder) appendEach(b []byte, n int, f func(i int) int64) []byte {
	e.ints = slices.Grow(e.ints[:0], n)[:n]
	for i := range e.ints {
		e.ints[i] = f(i)
	}
	return appendInts(b, e.ints)
}

func (e *encoder) appendColumn(b []byte, v *value.Vec) []byte {
	n := v.Len()
	b = e.appendEach(b, len(v.Nulls), func(i int) int64 { return int64(v.Nulls[i]) })
	switch v.Type.Kind.Class() {
	case value.ClassInt:
		return appendInts(b, v.Ints[:n])
	case value.ClassFloat:
		return e.appendEach(b, n, func(i int) int64 { return int64(math.Float64bits(v.Floats[i])) })
	case value.ClassDecimal:
		// The high word is stored as its difference from the sign extension, which is usually none.
		b = e.appendEach(b, n, func(i int) int64 { return int64(v.Decs[i].Coef.Lo) })
		b = e.appendEach(b, n, func(i int) int64 {
			return v.Decs[i].Coef.Hi ^ int64(v.Decs[i].Coef.Lo)>>63
		})
		b = e.appendEach(b, n, func(i int) int64 { return int64(v.Decs[i].Scale) })
		return value.AppendWide(b, v.Decs[:n])
	case value.ClassInterval:
		b = e.appendEach(b, n, func(i int) int64 { return int64(v.Ivs[i].Months) })
		b = e.appendEach(b, n, func(i int) int64 { return int64(v.Ivs[i].Days) })
		return e.appendEach(b, n, func(i int) int64 { return v.Ivs[i].Micros })
	}
	return e.appendStrings(b, v)
}

// Bounds of a dictionary. Its entries are copied as arrays of fixed size.
const (
	dictionaryEntries = 256
	entryBytes        = 32
)

// appendStrings encodes the codes of a dictionary, which are none for plain strings, and then the
// lengths and the bytes of its entries or of the strings.
func (e *encoder) appendStrings(b []byte, v *value.Vec) []byte {
	entries := e.dictionary(v)
	if entries != nil {
		b, v = appendInts(b, e.ints), entries
	} else {
		b = appendInts(b, nil)
	}
	b = e.appendEach(b, v.Len(), func(i int) int64 { return int64(v.Offs[i+1] - v.Offs[i]) })
	return append(b, v.Bytes[v.Offs[0]:v.Offs[v.Len()]]...)
}

// dictionary returns the distinct strings of v and leaves their codes in e.ints, or returns nil if
// they are too many or too long.
func (e *encoder) dictionary(v *value.Vec) *value.Vec {
	entries, codes := value.NewVec(v.Type, 0), map[string]int64{}
	var recent [256]uint8 // the last code, by a weak hash; it saves most lookups in codes
	e.ints = e.ints[:0]
	for i := range v.Len() {
		s, hash := v.Text(i), uint8(0)
		if len(s) > 0 {
			hash = s[0] + 7*s[len(s)/2] + 31*s[len(s)-1] + uint8(len(s))
		}
		code := int64(recent[hash])
		if i == 0 || string(s) != string(entries.Text(int(code))) {
			var ok bool
			if code, ok = codes[string(s)]; !ok {
				if code = int64(len(codes)); code == dictionaryEntries || len(s) > entryBytes {
					return nil
				}
				codes[string(s)] = code
				entries.AppendBytes(s)
			}
			recent[hash] = uint8(code)
		}
		e.ints = append(e.ints, code)
	}
	return entries
}

// decodeColumn decodes what appendColumn wrote. The result does not refer to b, but reuses the
// memory of old.
func decodeColumn(t value.Type, b []byte, old *value.Vec) *value.Vec {
	words, b := cutInts(b)
	var nulls value.Bitmap
	for _, w := range words.all() {
		nulls = append(nulls, uint64(w))
	}
	first, b := cutInts(b)
	switch t.Kind.Class() {
	case value.ClassInt:
		return value.NewVecInts(t, first.unpack(resized(old.Ints, first.n), 0), nulls)
	case value.ClassDecimal:
		return value.NewVecDecimals(t, decodeDecimals(first, b, old.Decs), nulls)
	case value.ClassBytes:
		offs, data := decodeStrings(first, b, old)
		return value.NewVecBytes(t, offs, data, nulls)
	}
	v := value.NewVecLen(t, first.n)
	v.Nulls = nulls
	if t.Kind.Class() == value.ClassFloat {
		var buf block
		for at := 0; at < first.n; at += blockLen {
			for i, x := range first.unpack(buf[:], at) {
				v.Floats[at+i] = math.Float64frombits(uint64(x))
			}
		}
		return v
	}
	second, b := cutInts(b)
	third, _ := cutInts(b)
	days, micros := second.all(), third.all()
	for i, months := range first.all() {
		v.Ivs[i] = value.IntervalValue{Months: int32(months), Days: int32(days[i]), Micros: micros[i]}
	}
	return v
}

// resized returns n elements with any values, in the memory of s if that is large enough.
func resized[T any](s []T, n int) []T { return slices.Grow(s[:0], n)[:n] }

func decodeDecimals(low packed, b []byte, out []value.Decimal) []value.Decimal {
	high, b := cutInts(b)
	scales, wide := cutInts(b)
	out = resized(out, low.n)
	var buf block
	for at := 0; at < low.n; at += blockLen {
		xs := low.unpack(buf[:], at)
		part := out[at:][:len(xs)]
		for i, x := range xs {
			d := &part[i]
			if d.Scale == value.WideScale { // left over in the reused memory
				*d = value.Decimal{}
			}
			d.Coef.Hi, d.Coef.Lo, d.Scale = x>>63, uint64(x), uint8(scales.base)
		}
		if high.width > 0 || high.base != 0 {
			for i, x := range high.unpack(buf[:], at) {
				part[i].Coef.Hi ^= x
			}
		}
		if scales.width > 0 {
			for i, x := range scales.unpack(buf[:], at) {
				part[i].Scale = uint8(x)
			}
		}
	}
	if len(wide) > 0 {
		value.RestoreWide(wide, out)
	}
	return out
}

func decodeStrings(codes packed, b []byte, old *value.Vec) (offs []uint32, data []byte) {
	lengths, b := cutInts(b)
	if codes.n > 0 {
		return expand(codes, lengths.all(), b, old)
	}
	offs = resized(old.Offs, lengths.n+1)
	offs[0] = 0
	var buf block
	for at, end := 0, uint32(0); at < lengths.n; at += blockLen {
		for i, n := range lengths.unpack(buf[:], at) {
			end += uint32(n)
			offs[at+i+1] = end
		}
	}
	return offs, append(old.Bytes[:0], b...)
}

// expand replaces the codes of a dictionary, whose least is 0, by its entries.
func expand(codes packed, lengths []int64, b []byte, old *value.Vec) (offs []uint32, data []byte) {
	var entries [dictionaryEntries][entryBytes]byte
	var sizes [dictionaryEntries]uint32
	for i, n := range lengths {
		copy(entries[i][:], b[:n])
		sizes[i], b = uint32(n), b[n:]
	}
	list := codes.data
	if codes.width == 0 {
		list = make([]byte, codes.n)
	}
	offs = resized(old.Offs, len(list)+1)
	offs[0] = 0
	end, ends := uint32(0), offs[1:][:len(list)]
	for i, code := range list {
		end += sizes[code]
		ends[i] = end
	}
	data = resized(old.Bytes, int(end)+entryBytes)
	for i, code := range list {
		*(*[entryBytes]byte)(data[offs[i]:]) = entries[code]
	}
	return offs, data[:end]
}
