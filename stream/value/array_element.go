package value

import (
	"encoding/binary"
	"math/bits"
	"strings"

	"weir/internal/invariant"
)

// These functions use one element of an array without decoding the others.

// ArrayCursor reads elements of an array. Reading them in ascending order takes linear time.
type ArrayCursor struct {
	kind     Kind
	all      string // the elements that are not NULL
	nulls    string
	rest     elemReader // begins with element position
	position int
}

// NewArrayCursor returns a cursor for an array.
func NewArrayCursor(d Datum) *ArrayCursor {
	r, _, nulls, ok := openArray(Of(ArrayElem(d)), d.S)
	invariant.Check(ok, "malformed array")
	return &ArrayCursor{kind: ArrayElem(d), all: r.s, nulls: nulls, rest: r}
}

// At returns element i, counted from 0 through all dimensions.
func (c *ArrayCursor) At(i int) Datum {
	if i < c.position {
		c.rest.s, c.position = c.all, 0
	}
	stored := i - c.position
	for ; c.nulls != "" && c.position <= i; c.position++ {
		if c.nulls[c.position/8]>>(c.position&7)&1 != 0 {
			stored--
		}
	}
	if c.position = i + 1; c.nulls != "" && c.nulls[i/8]>>(i&7)&1 != 0 {
		c.rest.skip(c.kind, stored+1)
		return NullDatum
	}
	c.rest.skip(c.kind, stored)
	return c.rest.elem(c.kind)
}

// ArrayWith returns an array with e as element i, counted from 0, which may be one past its last.
// ok is false for any other i, for NULLs, and unless the array has one dimension that begins at 1.
func ArrayWith(d Datum, i int64, e Datum) (_ Datum, ok bool) {
	if d.IsNull() || e.IsNull() || d.S[0] != byte(e.Kind) {
		return d, false
	}
	r, n, nulls, ok := openArray(Of(e.Kind), d.S)
	if !ok || nulls != "" || i < 0 || i > int64(n) {
		return d, false
	}
	before, after := r.s, ""
	if i < int64(n) {
		r.skip(e.Kind, int(i))
		before = before[:len(before)-len(r.s)]
		r.skip(e.Kind, 1)
		after = r.s
	} else {
		n++
	}
	head := binary.AppendUvarint([]byte{d.S[0]}, uint64(n)<<1)
	parts := []string{string(head), before, string(appendElem(nil, e)), after}
	return Datum{Kind: Array, S: strings.Join(parts, "")}, true
}

// JoinArrays concatenates arrays that have one dimension, which begins at 1, or none.
func JoinArrays(parts []Datum) Datum {
	kind, count, hasNulls := ArrayElem(parts[0]), 0, false
	stored, bitmap := []string{""}, []byte(nil) // the first is for the head
	for _, part := range parts {
		r, n, nulls, ok := openArray(Of(kind), part.S)
		invariant.Check(ok, "malformed array")
		bitmap = append(bitmap, make([]byte, (count+n+7)/8-len(bitmap))...)
		for i := 0; nulls != "" && i < n; i++ {
			bitmap[(count+i)/8] |= nulls[i/8] >> (i & 7) & 1 << ((count + i) & 7)
		}
		stored, count, hasNulls = append(stored, r.s), count+n, hasNulls || nulls != ""
	}
	head := binary.AppendUvarint([]byte{byte(kind)}, uint64(count)<<1)
	if hasNulls {
		head[1] |= 1
		head = append(head, bitmap...)
	}
	stored[0] = string(head)
	return Datum{Kind: Array, S: strings.Join(stored, "")}
}

// skip passes over n elements of a valid array.
func (r *elemReader) skip(k Kind, n int) {
	switch {
	case k == Float8:
		r.s = r.s[8*n:]
	case k.Class() == ClassInt: // each ends with the first byte whose highest bit is clear
		for ; n > 8; r.s = r.s[8:] {
			n -= bits.OnesCount64(^binary.LittleEndian.Uint64([]byte(r.s[:8])) & 0x8080808080808080)
		}
		for ; n > 0; r.s = r.s[1:] {
			n -= int(^r.s[0] >> 7)
		}
	default:
		for range n {
			r.elem(k)
		}
	}
}
