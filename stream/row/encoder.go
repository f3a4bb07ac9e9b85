package row

import (
	"encoding/binary"
	"math/bits"

	"weir/stream/value"
)

// Bounds returns upper bounds on the size of one row, and of all n rows, in the encoding of
// AppendRow. They are derived from each column's longest value, without encoding any row.
func Bounds(cols []*value.Vec, n int) (one, all int) {
	fixed := (len(cols) + 7) / 8
	for _, c := range cols {
		switch c.Type.Kind.Class() {
		case value.ClassBytes:
			longest, offs := uint32(0), c.Offs[:n+1]
			for i := 1; i < len(offs); i++ {
				longest = max(longest, offs[i]-offs[i-1])
			}
			one, all = one+int(longest), all+int(offs[n]-offs[0])
			fixed += uvarintLen(uint64(longest))
		case value.ClassInt:
			var set uint64
			for _, v := range c.Ints[:n] {
				set |= zigzag(v)
			}
			fixed += uvarintLen(set)
		case value.ClassFloat:
			fixed += 8
		default:
			fixed += 2 * binary.MaxVarintLen64 // numeric or interval
			if wide := c.WideBytes(); wide > 0 {
				one, all = one+widest(c), all+wide
			}
		}
	}
	return one + fixed, all + n*fixed
}

func zigzag(v int64) uint64 { return uint64(v)<<1 ^ uint64(v>>63) }

// varintShapes holds, for each bit length up to 56, the length of the varint and its continuation
// bits.
var varintShapes = func() (t [65]struct{ more, n uint64 }) {
	for i := range uint64(57) {
		t[i].n = max(1, (i+6)/7)
		t[i].more = 0x0080808080808080 >> (64 - 8*t[i].n)
	}
	return t
}()

// spread28 spreads a number below 2^28 over four bytes, with seven bits in each.
func spread28(v uint32) uint64 {
	v += v &^ 0x7F
	v += v &^ 0x7FFF
	return uint64(v + v&^0x7FFFFF)
}

// Encoder is a faster equivalent of AppendRow and AppendKeyColumn for many rows of the same
// columns. It inspects the types only once, and writes whole words where capacity allows instead of
// branching on each byte. It may therefore overwrite the spare capacity of the destination, which
// must not be in use.
type Encoder struct {
	cols   []*value.Vec
	fields []field
}

// field is a column, with direct references to the slices that the fast paths read.
type field struct {
	form  form
	wide  bool // an integer without NULLs that takes 8 bytes in a key
	nulls value.Bitmap
	ints  []int64
	offs  []uint32
	bytes []byte
	*value.Vec
}

// form selects the fast path for a column.
type form uint8

const (
	formOther form = iota
	formInt
	formText
	formDecimal
)

// NewEncoder returns an Encoder for the given columns.
func NewEncoder(cols []*value.Vec) *Encoder {
	e := &Encoder{cols: cols, fields: make([]field, len(cols))}
	for j, c := range cols {
		f := field{nulls: c.Nulls, ints: c.Ints, offs: c.Offs, bytes: c.Bytes, Vec: c}
		switch k := c.Type.Kind; {
		case k.Class() == value.ClassInt:
			f.form, f.wide = formInt, intWidth(k) == 8 && c.Nulls == nil
		case k.Class() == value.ClassBytes && k != value.UUID:
			f.form = formText
		case k.Class() == value.ClassDecimal:
			f.form = formDecimal
		}
		e.fields[j] = f
	}
	return e
}

// shortText is the maximum length of a text that is copied as one fixed-size block.
const shortText = 32

// Append appends row i.
func (e *Encoder) Append(dst []byte, i int) []byte {
	base, buf := len(dst), dst[:cap(dst)]
	if len(e.fields) > 64 || base+8 > len(buf) {
		return AppendRow(dst, e.cols, i)
	}
	binary.LittleEndian.PutUint64(buf[base:], 0)
	at := base + (len(e.fields)+7)/8
	for j := 0; ; j++ {
		if at, j = e.appendCommon(buf, at, j, i); j == len(e.fields) {
			return buf[:at]
		}
		if c := e.cols[j]; c.IsNull(i) {
			buf[base+j/8] |= 1 << (j & 7)
		} else {
			buf = appendValue(buf[:at], c, i)
			at, buf = len(buf), buf[:cap(buf)]
		}
	}
}

// appendCommon writes the values of row i from column j onwards. It stops at the first one that is
// NULL, is long, has an uncommon type or does not fit in buf. It makes no calls, so that its
// variables stay in registers.
func (e *Encoder) appendCommon(buf []byte, at, j, i int) (end, next int) {
	const maxWrite = 1 + shortText
	for ; uint(j) < uint(len(e.fields)) && at+maxWrite <= len(buf); j++ {
		f, v := &e.fields[j], uint64(0)
		if f.nulls != nil && f.nulls.Get(i) {
			break
		}
		if f.form == formInt {
			v = zigzag(f.ints[i])
		} else if f.form == formText {
			from, n := int(f.offs[i]), int(f.offs[i+1]-f.offs[i])
			if n > shortText || from+shortText > len(f.bytes) {
				break
			}
			to := (*[maxWrite]byte)(buf[at : at+maxWrite : at+maxWrite])
			text := (*[shortText]byte)(f.bytes[from : from+shortText : from+shortText])
			to[0], at = byte(n), at+1+n
			*(*[16]byte)(to[1:]) = [16]byte(text[:])
			*(*[16]byte)(to[17:]) = [16]byte(text[16:])
			continue
		} else if f.form == formDecimal {
			d := &f.Decs[i]
			if v = zigzag(int64(d.Coef.Lo)); v >= 1<<56 || d.Coef.Hi != int64(d.Coef.Lo)>>63 {
				break
			}
			buf[at] = d.Scale
			at++
		} else {
			break
		}
		word := spread28(uint32(v))
		if v >= 1<<28 {
			if v >= 1<<56 {
				break
			}
			word = spread28(uint32(v)&(1<<28-1)) | spread28(uint32(v>>28))<<32
		}
		shape := &varintShapes[bits.Len64(v|1)]
		binary.LittleEndian.PutUint64(buf[at:at+8:at+8], word|shape.more)
		at += int(shape.n)
	}
	return at, j
}

// AppendKey appends the key encoding of row i, without KeyTag.
func (e *Encoder) AppendKey(dst []byte, i int) []byte {
	for j := range e.fields {
		f, at := &e.fields[j], len(dst)
		if !f.wide || at+9 > cap(dst) {
			dst = AppendKeyColumn(dst, f.Vec, i)
			continue
		}
		dst = dst[:at+9]
		dst[at] = tagValue
		binary.BigEndian.PutUint64(dst[at+1:], uint64(f.ints[i])^1<<63)
	}
	return dst
}
