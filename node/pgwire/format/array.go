package format

import (
	"encoding/binary"

	"weir/stream/value"
)

// appendArray appends the binary form of an array, as array_send in PostgreSQL's arrayfuncs.c does.
// The header has the number of dimensions (0 for an empty array), a flag for NULLs and the element
// OID. The length and lower bound of each dimension follow, and then each element as its length (-1
// for NULL) and its binary form.
func appendArray(dst []byte, d value.Datum) []byte {
	return appendDims(dst, value.ArrayElems(d), typeInfos[value.ArrayElem(d)].oid, value.ArrayDims(d))
}

// appendArrayOf appends a one-dimensional array with the given element OID and lower bound.
func appendArrayOf(dst []byte, elems []value.Datum, oid, first uint32) []byte {
	var dims []value.Dim
	if len(elems) > 0 {
		dims = []value.Dim{{Len: len(elems), Lower: int32(first)}}
	}
	return appendDims(dst, elems, oid, dims)
}

func appendDims(dst []byte, elems []value.Datum, oid uint32, dims []value.Dim) []byte {
	nulls := uint32(0)
	for _, e := range elems {
		if e.IsNull() {
			nulls = 1
		}
	}
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(dims)))
	dst = binary.BigEndian.AppendUint32(dst, nulls)
	dst = binary.BigEndian.AppendUint32(dst, oid)
	for _, d := range dims {
		dst = binary.BigEndian.AppendUint32(dst, uint32(d.Len))
		dst = binary.BigEndian.AppendUint32(dst, uint32(d.Lower))
	}
	for _, e := range elems {
		if e.IsNull() {
			dst = binary.BigEndian.AppendUint32(dst, 0xffffffff)
			continue
		}
		at := len(dst)
		dst = appendElem(append(dst, 0, 0, 0, 0), oid, e)
		binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
	}
	return dst
}

// Parse decodes the binary form of a value of type t. what names the value in error messages.
func Parse(t value.Type, b []byte, what string) (value.Datum, error) {
	if t.Kind == value.Array {
		return parseArray(t, b, what)
	}
	if t.Kind == value.Record {
		return parseRow(t, b, what)
	}
	if t.Spelling() > 0 {
		return parseTextBacked(t, b, what)
	}
	d, err := parseBinary(t.Kind, b, what)
	if err == nil && t.Kind == value.Numeric {
		return fitNumeric(t, d)
	}
	return d, err
}

// fitNumeric applies the modifier of a numeric type.
func fitNumeric(t value.Type, d value.Datum) (value.Datum, error) {
	n, err := t.FitNumeric(d.D)
	if err != nil {
		return value.Datum{}, err
	}
	return value.NewDecimal(n), nil
}

func parseArray(t value.Type, b []byte, what string) (value.Datum, error) {
	bad := Errorf(stateBadBinary, "incorrect binary data format in %s", what)
	word := func() (v uint32) {
		if len(b) < 4 {
			b = nil
			return 0xfffffffe // not a valid length, count or OID
		}
		v, b = binary.BigEndian.Uint32(b), b[4:]
		return v
	}
	count, flags, oid := word(), word(), word()
	elem, known := TypeByOID(oid)
	if count > value.MaxDims || flags > 1 {
		return value.Datum{}, bad
	}
	domain := oid >= NamedOID(0) && !t.HoldsRows() // its elements are sent as the base type
	if oid != OID(t.ElemType()) && !domain && (!known || elem.Kind != t.Elem) {
		return value.Datum{}, Errorf("42804", "binary data has array element type %d instead of "+
			"expected %d", oid, typeInfos[t.Elem].oid)
	}
	dims, n := make([]value.Dim, count), uint64(min(count, 1))
	for i := range dims {
		length, lower := word(), int32(word())
		if n *= uint64(length); n > value.MaxStoredArrayLen {
			return value.Datum{}, value.ArrayTooLong(value.MaxStoredArrayLen)
		}
		if int64(lower)+int64(length) > 1<<31-1 {
			return value.Datum{}, bad
		}
		dims[i] = value.Dim{Len: int(length), Lower: lower}
	}
	if n > uint64(len(b))/4 {
		return value.Datum{}, bad
	}
	elems := make([]value.Datum, n)
	for i := range elems {
		size := word()
		if size == 0xffffffff {
			continue
		}
		if uint64(size) > uint64(len(b)) {
			return value.Datum{}, bad
		}
		var err error
		if t.HoldsRows() || domain {
			elems[i], err = Parse(t.ElemType(), b[:size], what)
		} else {
			elems[i], err = parseElem(t.Elem, oid, b[:size], what)
		}
		if err != nil {
			return value.Datum{}, err
		}
		if t.Elem == value.Numeric {
			if elems[i], err = fitNumeric(t.ElemType(), elems[i]); err != nil {
				return value.Datum{}, err
			}
		}
		b = b[size:]
	}
	if len(b) > 0 {
		return value.Datum{}, bad
	}
	return value.NewShapedArray(t.ElemType(), dims, elems), nil
}
