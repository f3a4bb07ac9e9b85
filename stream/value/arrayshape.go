package value

import (
	"cmp"
	"encoding/binary"
	"strconv"
	"strings"

	"weir/internal/invariant"
)

// An array may have several dimensions, and lower bounds other than 1. As in PostgreSQL, these are
// not part of its type, so one column can hold arrays of any shape. Functions that ignore the shape
// see the elements as a flat list in row-major order.

// MaxDims is the maximum number of dimensions of an array.
const MaxDims = 6

// Dim is one dimension of an array: its length and its lower bound.
type Dim struct {
	Len   int
	Lower int32
}

// shaped is set in the element kind byte of an encoded array that has explicit dimensions.
const shaped = 0x40

// NewShapedArray is like NewArray with explicit dimensions. The product of their lengths must equal
// the number of elements.
//
// In the encoding, the element kind has the bit shaped set. It is followed by the number of
// dimensions and the length and lower bound of each, as varints, and then by the element count. An
// array that NewArray can represent is encoded exactly as by NewArray.
func NewShapedArray(elem Type, dims []Dim, elems []Datum) Datum {
	if len(elems) == 0 || len(dims) == 1 && dims[0].Lower == 1 {
		return NewArray(elem, elems)
	}
	invariant.Check(sizeOf(dims) == len(elems) && len(dims) <= MaxDims, "%d elements in %v",
		len(elems), dims)
	return reshaped(NewArray(elem, elems), dims)
}

// reshaped returns the elements of the array d with other dimensions of the same size.
func reshaped(d Datum, dims []Dim) Datum {
	head, rest := []byte{d.S[0] &^ shaped}, d.S[1:]
	if IsShaped(d) {
		_, rest, _ = readDims(rest)
	}
	if len(dims) > 1 || dims[0].Lower != 1 {
		head = append(head, byte(len(dims)))
		head[0] |= shaped
		for _, dim := range dims {
			head = binary.AppendUvarint(head, uint64(dim.Len))
			head = binary.AppendVarint(head, int64(dim.Lower))
		}
	}
	return Datum{Kind: Array, S: string(head) + rest}
}

// ArrayDims returns the dimensions of an array, or nil if it is empty.
func ArrayDims(d Datum) []Dim {
	if d.S[0]&shaped == 0 {
		if n := ArrayLen(d); n > 0 {
			return []Dim{{n, 1}}
		}
		return nil
	}
	dims, _, ok := readDims(d.S[1:])
	invariant.Check(ok, "malformed array")
	return dims
}

// IsShaped reports whether an array has several dimensions or a lower bound other than 1.
func IsShaped(d Datum) bool { return d.S[0]&shaped != 0 }

// readDims decodes the dimensions of a shaped array.
func readDims(s string) (dims []Dim, rest string, ok bool) {
	r := elemReader{s: s}
	n := r.uvarint()
	if r.bad || n < 1 || n > MaxDims {
		return nil, "", false
	}
	size := uint64(1)
	dims = make([]Dim, n)
	for i := range dims {
		length, lower := r.uvarint(), r.varint()
		if r.bad || length < 1 || length > MaxQueryArrayLen || lower != int64(int32(lower)) ||
			lower+int64(length) > 1<<31-1 {
			return nil, "", false
		}
		dims[i] = Dim{int(length), int32(lower)}
		if size *= length; size > MaxQueryArrayLen {
			return nil, "", false
		}
	}
	if n == 1 && dims[0].Lower == 1 {
		return nil, "", false
	}
	return dims, r.s, true
}

// sizeOf returns the number of elements in an array with the given dimensions.
func sizeOf(dims []Dim) int {
	n := 1
	for _, d := range dims {
		n *= d.Len
	}
	return n
}

// compareShapes orders arrays that have equal elements. It follows array_cmp in PostgreSQL's
// arrayfuncs.c, except for the position of the lower bound 1 (see RankBounds).
func compareShapes(a, b Datum) int {
	if !IsShaped(a) || !IsShaped(b) {
		return cmp.Compare(a.S[0]&shaped, b.S[0]&shaped)
	}
	x, y := ArrayDims(a), ArrayDims(b)
	order := cmp.Compare(len(x), len(y))
	for i := 0; order == 0 && i < len(x); i++ {
		order = cmp.Compare(x[i].Len, y[i].Len)
	}
	for i := 0; order == 0 && i < len(x); i++ {
		order = cmp.Compare(x[i].Lower, y[i].Lower)
	}
	return order
}

// appendBounds appends a prefix such as [2:4][1:2]= if any lower bound is not 1.
func appendBounds(dst []byte, dims []Dim) []byte {
	start := len(dst)
	other := false
	for _, d := range dims {
		other = other || d.Lower != 1
		dst = strconv.AppendInt(append(dst, '['), int64(d.Lower), 10)
		dst = strconv.AppendInt(append(dst, ':'), int64(d.Lower)+int64(d.Len)-1, 10)
		dst = append(dst, ']')
	}
	if !other {
		return dst[:start]
	}
	return append(dst, '=')
}

// parseShaped parses an array with any number of dimensions, using read to parse the elements.
func parseShaped(text string, t Type, read func(string, Type) (Datum, *Error)) (Datum, *Error) {
	p := shapeParser{arrayParser: arrayParser{text: text}, limit: MaxQueryArrayLen}
	bounds, err := p.bounds()
	if err != nil {
		return NullDatum, err
	}
	if p.space(); p.peek() != '{' {
		return NullDatum, p.malformed()
	}
	if err := p.level(0); err != nil {
		return NullDatum, err
	}
	if p.space(); p.pos != len(text) || bounds != nil && len(bounds) != len(p.dims) {
		return NullDatum, p.malformed()
	}
	for i, b := range bounds {
		if b.Len != p.dims[i].Len {
			return NullDatum, p.malformed()
		}
		p.dims[i].Lower = b.Lower
	}
	elems := make([]Datum, len(p.texts))
	for i, s := range p.texts {
		if p.nulls[i] {
			continue
		}
		if elems[i], err = read(s, t.ElemType()); err != nil {
			return NullDatum, err
		}
	}
	return NewShapedArray(t.ElemType(), p.dims, elems), nil
}

// shapeParser parses an array literal with nested braces.
type shapeParser struct {
	arrayParser
	limit int  // on the number of elements
	full  bool // the text exceeds the limit
	texts []string
	nulls []bool
	dims  []Dim
	deep  int // the nesting level of the elements; 0 if not yet known
}

// bounds parses an optional prefix such as [2:4][1:2]=. It returns nil if there is none.
func (p *shapeParser) bounds() (out []Dim, err *Error) {
	for p.space(); p.peek() == '['; p.space() {
		end := strings.IndexByte(p.text[p.pos:], ']')
		if end < 0 {
			return nil, p.malformed()
		}
		from, to, both := strings.Cut(p.text[p.pos+1:p.pos+end], ":")
		lower, upper := int64(1), int64(0)
		var err1, err2 error
		if both {
			lower, err1 = strconv.ParseInt(from, 10, 32)
			upper, err2 = strconv.ParseInt(to, 10, 32)
		} else {
			upper, err2 = strconv.ParseInt(from, 10, 32)
		}
		switch {
		case err1 != nil || err2 != nil:
			return nil, p.malformed()
		case upper < lower:
			return nil, Errorf("2202E", "upper bound cannot be less than lower bound")
		case upper == 1<<31-1:
			return nil, Errorf("22023", "array lower bound is too large: %d", lower)
		case len(out) == MaxDims:
			return nil, tooManyDims(len(out) + 1)
		}
		out = append(out, Dim{int(upper - lower + 1), int32(lower)})
		p.pos += end + 1
	}
	if out != nil {
		if p.peek() != '=' {
			return nil, p.malformed()
		}
		p.pos++
	}
	return out, nil
}

func tooManyDims(n int) *Error {
	return Errorf(StateTooLarge, "number of array dimensions (%d) exceeds the maximum allowed (%d)", n,
		MaxDims)
}

// level parses the contents of one pair of braces: either elements, or sub-arrays of the same
// shape.
func (p *shapeParser) level(depth int) *Error {
	if depth == MaxDims {
		return tooManyDims(depth + 1)
	}
	p.pos++
	n, known := 0, depth < len(p.dims)
	if !known {
		p.dims = append(p.dims, Dim{Lower: 1})
	}
	for p.space(); n > 0 || p.peek() != '}'; p.space() {
		var err *Error
		if p.peek() == '{' {
			if p.deep > 0 && depth+1 >= p.deep {
				return p.malformed()
			}
			err = p.level(depth + 1)
		} else {
			err = p.leaf(depth + 1)
		}
		if err != nil {
			return err
		}
		n++
		p.space()
		if c := p.peek(); c == '}' {
			break
		} else if c != ',' {
			return p.malformed()
		}
		p.pos++
	}
	p.pos++
	if known && p.dims[depth].Len != n || n == 0 && depth > 0 {
		return p.malformed()
	}
	p.dims[depth].Len = n
	return nil
}

// leaf parses an element. All elements must be at the same nesting level.
func (p *shapeParser) leaf(level int) *Error {
	if p.deep == 0 {
		p.deep = level
	}
	s, null, err := p.element()
	switch {
	case err != nil:
		return err
	case p.deep != level || len(p.dims) > level:
		return p.malformed()
	case len(p.texts) == p.limit:
		p.full = true
		return ArrayTooLong(p.limit)
	}
	p.texts, p.nulls = append(p.texts, s), append(p.nulls, null)
	return nil
}
