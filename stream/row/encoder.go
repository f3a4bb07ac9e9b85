package row

import (
	"encoding/binary"
	"math/bits"

	"weir/stream/value"
)

// Bounds are what no row of some columns exceeds, and all of them together, as AppendRow encodes
// them. They follow from the longest value of each column, without a look at the rows.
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
			fixed += 2 * binary.MaxVarintLen64 // a numeric, an interval
		}
	}
	return one + fixed, all + n*fixed
}

func zigzag(v int64) uint64 { return uint64(v)<<1 ^ uint64(v>>63) }

// varintWord returns the varint of a number below 2^56 as the low n bytes of a word.
func varintWord(v uint64) (word uint64, n int) {
	n = (bits.Len64(v|1) + 6) * 37 >> 8 // divides by 7
	v = v&0x0FFFFFFF | v&0x00FFFFFFF0000000<<4
	v = v&0x00003FFF00003FFF | v&0x0FFFC0000FFFC000<<2
	v = v&0x007F007F007F007F | v&0x3F803F803F803F80<<1
	return v | 0x0080808080808080>>(uint(64-8*n)&63), n
}

// Encoder appends rows of the same columns as AppendRow does, and their keys as AppendKeyColumn
// does, to memory of which nothing behind them is in use. It looks at the types once, and writes
// whole words where there is room, without a branch for each byte.
type Encoder struct {
	cols   []*value.Vec
	fields []field
}

// field is a column, with what its commonest values need close at hand.
type field struct {
	form  form
	ints  []int64
	offs  []uint32
	bytes []byte
	*value.Vec
}

// form is a way to write a column.
type form uint8

const (
	formOther form = iota
	formInt        // of 8 bytes in keys
	formSmallInt
	formText
	formDecimal
)

// NewEncoder returns the encoder of the rows of some columns.
func NewEncoder(cols []*value.Vec) *Encoder {
	e := &Encoder{cols: cols, fields: make([]field, len(cols))}
	for j, c := range cols {
		f := field{ints: c.Ints, offs: c.Offs, bytes: c.Bytes, Vec: c}
		switch k := c.Type.Kind; {
		case k.Class() == value.ClassInt && intWidth(k) == 8:
			f.form = formInt
		case k.Class() == value.ClassInt:
			f.form = formSmallInt
		case k.Class() == value.ClassBytes && k != value.UUID:
			f.form = formText
		case k.Class() == value.ClassDecimal:
			f.form = formDecimal
		}
		e.fields[j] = f
	}
	return e
}

// shortText is up to how many bytes a text is copied as one block of that size.
const shortText = 32

// Append appends row i.
func (e *Encoder) Append(dst []byte, i int) []byte {
	base, buf := len(dst), dst[:cap(dst)]
	at := base + (len(e.fields)+7)/8
	if len(e.fields) > 64 || base+8 > len(buf) {
		return AppendRow(dst, e.cols, i)
	}
	binary.LittleEndian.PutUint64(buf[base:], 0)
	for j := range e.fields {
		f, v := &e.fields[j], uint64(0)
		switch {
		case at+1+shortText > len(buf):
			return AppendRow(dst, e.cols, i)
		case f.Nulls != nil && f.Nulls.Get(i):
			buf[base+j/8] |= 1 << (j & 7)
			continue
		case f.form == formInt || f.form == formSmallInt:
			v = zigzag(f.ints[i])
		case f.form == formText:
			from, to := int(f.offs[i]), int(f.offs[i+1])
			if n := to - from; n <= shortText && from+shortText <= len(f.bytes) {
				buf[at] = byte(n)
				*(*[shortText]byte)(buf[at+1:]) = [shortText]byte(f.bytes[from:])
				at += 1 + n
				continue
			}
			buf = append(binary.AppendUvarint(buf[:at], uint64(to-from)), f.bytes[from:to]...)
			at, buf = len(buf), buf[:cap(buf)]
			continue
		case f.form == formDecimal && f.Decs[i].Coef.Hi == int64(f.Decs[i].Coef.Lo)>>63:
			buf[at], v = f.Decs[i].Scale, zigzag(int64(f.Decs[i].Coef.Lo))
			at++
		default:
			buf = appendValue(buf[:at], f.Vec, i)
			at, buf = len(buf), buf[:cap(buf)]
			continue
		}
		if v >= 1<<56 {
			at += binary.PutUvarint(buf[at:], v)
			continue
		}
		word, n := varintWord(v)
		binary.LittleEndian.PutUint64(buf[at:], word)
		at += n
	}
	return buf[:at]
}

// AppendKey appends what the columns of row i make of a key, without KeyTag.
func (e *Encoder) AppendKey(dst []byte, i int) []byte {
	for j := range e.fields {
		f, at := &e.fields[j], len(dst)
		if f.form != formInt || f.Nulls != nil || at+9 > cap(dst) {
			dst = AppendKeyColumn(dst, f.Vec, i)
			continue
		}
		dst = dst[:at+9]
		dst[at] = tagValue
		binary.BigEndian.PutUint64(dst[at+1:], uint64(f.ints[i])^1<<63)
	}
	return dst
}
