package nested

import (
	"weir/stream/fn"
	"weir/stream/value"
)

var (
	errNotFlat      = value.Errorf("22000", "argument must be empty or one-dimensional array")
	errIncompatible = value.Errorf("2202E", "cannot concatenate incompatible arrays")
	errNestedShapes = value.Errorf("2202E",
		"multidimensional arrays must have array expressions with matching dimensions")
)

// dimsOf returns the dimensions of an array, or nil for NULL.
func dimsOf(d value.Datum) []value.Dim {
	if d.IsNull() {
		return nil
	}
	return value.ArrayDims(d)
}

// lowerOf returns the lower bound of the first dimension.
func lowerOf(dims []value.Dim) int32 {
	if len(dims) == 0 {
		return 1
	}
	return dims[0].Lower
}

// withElems returns an array of elems with the same lower bound as from, which must be empty or
// one-dimensional.
func withElems(
	x *fn.Context, k fn.Shape, from value.Datum, elems []value.Datum,
) (value.Datum, *value.Error) {
	dims := dimsOf(from)
	if len(dims) > 1 {
		return value.NullDatum, errNotFlat
	}
	return x.ShapedResult(k, []value.Dim{{Len: len(elems), Lower: lowerOf(dims)}}, elems)
}

// concatenated joins two arrays like array_cat in PostgreSQL's array_userfuncs.c: along their first
// dimension, or with one as an element of the other.
func concatenated(x *fn.Context, k fn.Shape, a, b value.Datum) (value.Datum, *value.Error) {
	left, right := dimsOf(a), dimsOf(b)
	switch {
	case a.IsNull() || len(left) == 0 && !b.IsNull():
		return b, nil
	case len(right) == 0:
		return a, nil
	}
	var dims []value.Dim
	more := 1
	innerLeft, innerRight := left, right
	switch len(left) - len(right) {
	case 0:
		dims, more, innerLeft, innerRight = left, right[0].Len, left[1:], right[1:]
	case 1:
		dims, innerLeft = left, left[1:]
	case -1:
		dims, innerRight = right, right[1:]
	default:
		return value.NullDatum, errIncompatible
	}
	for i := range innerLeft {
		if innerLeft[i] != innerRight[i] {
			return value.NullDatum, errIncompatible
		}
	}
	dims = append([]value.Dim{{Len: dims[0].Len + more, Lower: dims[0].Lower}}, dims[1:]...)
	return x.ShapedResult(k, dims, append(elemsOf(a), elemsOf(b)...))
}

// nest builds an array whose elements are the given arrays, which must have identical dimensions.
// If they are all NULL or empty, the result is empty.
func nest(x *fn.Context, k fn.Shape, parts []value.Datum) (value.Datum, *value.Error) {
	inner := dimsOf(parts[0])
	elems := make([]value.Datum, 0, len(parts)*2)
	for _, p := range parts {
		dims := dimsOf(p)
		if len(dims) != len(inner) {
			return value.NullDatum, errNestedShapes
		}
		for i := range dims {
			if dims[i] != inner[i] {
				return value.NullDatum, errNestedShapes
			}
		}
		elems = append(elems, elemsOf(p)...)
		if !x.FitsArray(len(elems)) {
			return value.NullDatum, x.ArrayTooLong()
		}
	}
	if len(inner) == value.MaxDims {
		return value.NullDatum, value.Errorf(value.StateTooLarge,
			"number of array dimensions (%d) exceeds the maximum allowed (%d)", len(inner)+1, value.MaxDims)
	}
	return x.ShapedResult(k, append([]value.Dim{{Len: len(parts), Lower: 1}}, inner...), elems)
}

// at returns the element with the given subscripts, one for each dimension, or NULL if there is
// none.
func at(x *fn.Context, d value.Datum, positions []value.Datum) value.Datum {
	i, ok := offsetOf(value.ArrayDims(d), positions)
	if !ok {
		return value.NullDatum
	}
	cursor, _ := x.Cache.(*value.ArrayCursor)
	if cursor == nil || x.CacheKey != d.S {
		cursor = value.NewArrayCursor(d)
		x.Cache, x.CacheKey = cursor, d.S
	}
	return cursor.At(i)
}

// withElement is value.ArrayWith within the limits on values.
func withElement(x *fn.Context, array value.Datum, i int64, e value.Datum) (value.Datum, bool) {
	d, ok := value.ArrayWith(array, i, e)
	return d, ok && x.FitsArray(value.ArrayLen(d)) && x.Fits(len(d.S))
}

// offsetOf returns the number of the elements that precede the one with some subscripts.
func offsetOf(dims []value.Dim, positions []value.Datum) (i int, ok bool) {
	if len(dims) != len(positions) {
		return 0, false
	}
	for n, p := range positions {
		off := p.I - int64(dims[n].Lower)
		if off < 0 || off >= int64(dims[n].Len) {
			return 0, false
		}
		i = i*dims[n].Len + int(off)
	}
	return i, true
}

// slice returns a slice of an array. ends holds a lower and an upper subscript for each of the
// leading dimensions; the remaining dimensions are included in full. The lower bounds of the result
// are 1.
func slice(
	x *fn.Context, k fn.Shape, d value.Datum, ends []value.Datum,
) (value.Datum, *value.Error) {
	dims := value.ArrayDims(d)
	if len(dims) == 0 || len(ends) > 2*len(dims) {
		return x.ArrayResult(k, nil)
	}
	first := make([]int, len(dims))
	out := make([]value.Dim, len(dims))
	for i, dim := range dims {
		lo, hi := int64(dim.Lower), int64(dim.Lower)+int64(dim.Len)-1
		if 2*i < len(ends) {
			lo, hi = max(lo, ends[2*i].I), min(hi, ends[2*i+1].I)
		}
		if lo > hi {
			return x.ArrayResult(k, nil)
		}
		first[i] = int(lo - int64(dim.Lower))
		out[i] = value.Dim{Len: int(hi - lo + 1), Lower: 1}
	}
	return x.ShapedResult(k, out, appendSlice(nil, value.ArrayElems(d), dims, out, first))
}

// appendSlice appends the elements of the sub-array that has the dimensions part and starts at the
// offsets first.
func appendSlice(dst, elems []value.Datum, dims, part []value.Dim, first []int) []value.Datum {
	if len(dims) == 1 {
		return append(dst, elems[first[0]:first[0]+part[0].Len]...)
	}
	size := len(elems) / dims[0].Len
	for i := first[0]; i < first[0]+part[0].Len; i++ {
		dst = appendSlice(dst, elems[i*size:(i+1)*size], dims[1:], part[1:], first[1:])
	}
	return dst
}
