package nested

import (
	"slices"
	"strconv"

	"weir/stream/fn"
	"weir/stream/value"
)

// arrayShapes returns the functions for multidimensional arrays.
func arrayShapes() []*fn.Form {
	var fs []*fn.Form
	for _, k := range fn.ElemKinds() {
		fs = append(fs, shapeMakers(k)...)
		fs = append(fs, filled(k)...)
	}
	for _, f := range fs {
		f.Added(2)
	}
	return fs
}

func shapeMakers(k fn.Shape) []*fn.Form {
	ak, i4 := fn.ArrayOf(k), value.Int4
	return []*fn.Form{
		fn.Define("array_nest", ak, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return nest(x, k, a)
		}, ak).Callable().Repeating().Operator("ARRAY[][]").OnlyOperator().
			Describe("Constructs a multidimensional array from arrays with matching dimensions.",
				"ARRAY[[1, 2], [3, 4]]", "{{1,2},{3,4}}"),
		fn.Define("array_at", k, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return at(x, a[0], a[1:]), nil
		}, ak, i4, i4).Repeating().Safe().Operator("[][]").OnlyOperator().
			Describe("Returns the element with the given subscript in each dimension.",
				"('{{a,b},{c,d}}'::text[])[2][1]", "c"),
		fn.Define("array_part", ak, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return slice(x, k, a[0], a[1:])
		}, ak, i4, i4, i4, i4).Repeating().Safe().Operator("[:][:]").OnlyOperator().
			Describe("Returns the slice between two subscripts in each dimension.",
				"('{{a,b},{c,d}}'::text[])[1:2][2:2]", "{{b},{d}}"),
		fn.Define("array_dims", value.Text,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				var b []byte
				for _, d := range value.ArrayDims(a[0]) {
					b = strconv.AppendInt(append(b, '['), int64(d.Lower), 10)
					b = strconv.AppendInt(append(b, ':'), int64(d.Lower)+int64(d.Len)-1, 10)
					b = append(b, ']')
				}
				if b == nil {
					return value.NullDatum, nil
				}
				return value.NewText(string(b)), nil
			}, ak).Safe().
			Describe("Returns the lower and upper bound of each dimension as text.",
				"array_dims(ARRAY[[1, 2, 3], [4, 5, 6]])", "[1:2][1:3]"),
	}
}

// filled returns the overloads of array_fill(value, lengths [, lower bounds]).
func filled(k fn.Shape) []*fn.Form {
	ak, ints := fn.ArrayOf(k), fn.ArrayOf(value.Int4)
	var fs []*fn.Form
	for _, args := range [][]fn.Shape{{k, ints}, {k, ints, ints}} {
		fs = append(fs, fn.Define("array_fill", ak,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) { return fill(x, k, a) },
			args...).Callable().
			Describe(
				"Returns an array filled with copies of a value. The second argument lists the lengths of "+
					"the dimensions, and the optional third their lower bounds.", "array_fill(7, ARRAY[2, 3])",
				"{{7,7,7},{7,7,7}}").
			Example("array_fill(7, ARRAY[3], ARRAY[2])", "[2:4]={7,7,7}"))
	}
	return fs
}

func fill(x *fn.Context, k fn.Shape, a []value.Datum) (value.Datum, *value.Error) {
	if slices.ContainsFunc(a[1:], value.Datum.IsNull) {
		return value.NullDatum, value.Errorf("22004",
			"dimension array or low bound array cannot be null")
	}
	lengths := value.ArrayElems(a[1])
	var lowers []value.Datum
	if len(a) > 2 {
		lowers = value.ArrayElems(a[2])
	}
	switch {
	case len(value.ArrayDims(a[1])) > 1, len(a) > 2 && len(value.ArrayDims(a[2])) > 1:
		return value.NullDatum, value.Errorf("2202E", "wrong number of array subscripts")
	case slices.ContainsFunc(lengths, value.Datum.IsNull),
		slices.ContainsFunc(lowers, value.Datum.IsNull):
		return value.NullDatum, value.Errorf("22004", "dimension values cannot be null")
	case len(a) > 2 && len(lowers) != len(lengths):
		return value.NullDatum, value.Errorf("2202E", "wrong number of array subscripts")
	case len(lengths) > value.MaxDims:
		return value.NullDatum, value.Errorf(value.StateTooLarge,
			"number of array dimensions (%d) exceeds the maximum allowed (%d)", len(lengths), value.MaxDims)
	}
	dims, size := make([]value.Dim, len(lengths)), int64(min(len(lengths), 1))
	for i, n := range lengths {
		dims[i] = value.Dim{Len: int(n.I), Lower: 1}
		if lowers != nil {
			dims[i].Lower = int32(lowers[i].I)
		}
		if size *= n.I; n.I < 0 || !x.FitsArray(int(size)) ||
			int64(dims[i].Lower)+n.I > 1<<31-1 {
			return value.NullDatum, x.ArrayTooLong()
		}
	}
	return x.ShapedResult(k, dims, slices.Repeat([]value.Datum{a[0]}, int(size)))
}
