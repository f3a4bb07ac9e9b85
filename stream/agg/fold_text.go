package agg

import (
	"slices"

	"weir/stream/fn/aggregates"
	"weir/stream/row"
	"weir/stream/value"
)

var (
	_ = foldWith(stringAgg, aggregates.StringAgg)
	_ = foldWith(arrayAgg, aggregates.ArrayAgg)
)

// stringAgg joins texts or byte strings, each but the first after its delimiter; a NULL delimiter
// is empty.
func stringAgg(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	if len(weights) == 0 {
		return value.Datum{}, nil
	}
	var out []byte
	size := newResultSize(&c, 3)
	for i, w := range weights {
		text, delim := cols[0].Text(i), []byte(nil)
		if !cols[1].IsNull(i) {
			delim = cols[1].Text(i)
		}
		for n := range w {
			if i > 0 || n > 0 {
				out = append(out, delim...)
			}
			if !size.fits(len(out) + len(text)) {
				return value.Datum{}, size.tooLarge()
			}
			out = append(out, text...)
			if len(text)+len(delim) == 0 {
				break // however often
			}
		}
	}
	return value.NewBytes(c.Type.Kind, out), nil
}

// arrayAgg makes an array of the values, NULLs included; NULL if there are none. Its elements
// count against the limit on its size by their row encodings.
func arrayAgg(c Call, cols []*value.Vec, weights []int64) (value.Datum, *value.Error) {
	if len(weights) == 0 {
		return value.Datum{}, nil
	}
	size, count, bytes := newResultSize(&c, 3), int64(0), 0
	for i, w := range weights {
		if count += min(w, value.MaxQueryArrayLen+1); !size.fitsArray(count) {
			return value.Datum{}, size.tooManyElements()
		}
		if bytes += row.Size(cols[:1], i) * int(w); !size.fits(bytes) {
			return value.Datum{}, size.tooLarge()
		}
	}
	elems := make([]value.Datum, 0, count)
	for i, w := range weights {
		for d := cols[0].Datum(i); w > 0; w-- {
			elems = append(elems, d)
		}
	}
	if cols[0].Type.Kind == value.Array {
		return stacked(&size, cols[0].Type.ElemType(), elems)
	}
	return value.NewArray(cols[0].Type, elems), nil
}

// stacked makes an array of arrays, which must be of one shape.
func stacked(size *resultSize, elem value.Type, list []value.Datum) (value.Datum, *value.Error) {
	var elems []value.Datum
	var inner []value.Dim
	for i, d := range list {
		if d.IsNull() {
			return value.Datum{}, value.Errorf("22004", "cannot accumulate null arrays")
		}
		dims := value.ArrayDims(d)
		if i == 0 {
			inner = dims
		}
		switch {
		case len(dims) == 0:
			return value.Datum{}, value.Errorf("2202E", "cannot accumulate empty arrays")
		case !slices.Equal(dims, inner):
			return value.Datum{}, value.Errorf("2202E",
				"cannot accumulate arrays of different dimensionality")
		case len(dims) == value.MaxDims:
			return value.Datum{}, value.Errorf(value.StateTooLarge,
				"number of array dimensions (%d) exceeds the maximum allowed (%d)", len(dims)+1, value.MaxDims)
		}
		if !size.fitsArray(int64(len(elems) + value.ArrayLen(d))) {
			return value.Datum{}, size.tooManyElements()
		}
		elems = append(elems, value.ArrayElems(d)...)
	}
	dims := append([]value.Dim{{Len: len(list), Lower: 1}}, inner...)
	return value.NewShapedArray(elem, dims, elems), nil
}
