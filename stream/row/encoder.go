package row

import (
	"encoding/binary"
	"math/bits"
	"slices"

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

// appendUvarint is binary.AppendUvarint without a branch for each byte. It may write up to 7 bytes
// behind its result, within the capacity of dst.
func appendUvarint(dst []byte, v uint64) []byte {
	at := len(dst)
	if v >= 1<<56 || cap(dst)-at < 8 {
		return binary.AppendUvarint(dst, v)
	}
	n := (bits.Len64(v|1) + 6) / 7
	v = v&0x0FFFFFFF | v&0x00FFFFFFF0000000<<4
	v = v&0x00003FFF00003FFF | v&0x0FFFC0000FFFC000<<2
	v = v&0x007F007F007F007F | v&0x3F803F803F803F80<<1
	binary.LittleEndian.PutUint64(dst[at:at+8], v|0x0080808080808080&(1<<(8*(n-1))-1))
	return dst[:at+n]
}

// Encoder appends rows of the same columns as AppendRow does, to memory of which nothing behind the
// row is in use. It looks at the types once.
type Encoder struct {
	cols    []*value.Vec
	classes []value.Class
	plain   bool // no column of UUIDs, floats or intervals
}

// NewEncoder returns the encoder of the rows of some columns.
func NewEncoder(cols []*value.Vec) *Encoder {
	e := &Encoder{cols: cols, classes: make([]value.Class, len(cols))}
	for j, c := range cols {
		e.classes[j] = c.Type.Kind.Class()
	}
	e.plain = !slices.ContainsFunc(cols, func(c *value.Vec) bool {
		class := c.Type.Kind.Class()
		return c.Type.Kind == value.UUID || class == value.ClassFloat || class == value.ClassInterval
	})
	return e
}

// Append appends row i.
func (e *Encoder) Append(dst []byte, i int) []byte {
	if !e.plain {
		return AppendRow(dst, e.cols, i)
	}
	base := len(dst)
	dst = appendZeros(dst, (len(e.cols)+7)/8)
	for j, c := range e.cols {
		switch {
		case c.Nulls != nil && c.Nulls.Get(i):
			dst[base+j/8] |= 1 << (j & 7)
		case e.classes[j] == value.ClassInt:
			dst = appendUvarint(dst, zigzag(c.Ints[i]))
		case e.classes[j] == value.ClassBytes:
			text := c.Bytes[c.Offs[i]:c.Offs[i+1]]
			if len(text) < 0x80 { // most are: no call
				dst = append(append(dst, byte(len(text))), text...)
			} else {
				dst = append(appendUvarint(dst, uint64(len(text))), text...)
			}
		default:
			if v, small := c.Decs[i].Coef.Int64(); small {
				dst = appendUvarint(append(dst, c.Decs[i].Scale), zigzag(v))
			} else {
				dst = c.Decs[i].AppendBinary(dst)
			}
		}
	}
	return dst
}
