package nested

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// elemsOf returns the elements of an array, or nil for NULL.
func elemsOf(d value.Datum) []value.Datum {
	if d.IsNull() {
		return nil
	}
	return value.ArrayElems(d)
}

// arrayFunctions returns the functions that construct, inspect and slice arrays, with one overload
// for each element kind.
func arrayFunctions() []*fn.Form {
	var fs []*fn.Form
	for _, k := range fn.ElemKinds() {
		fs = append(fs, arrayMakers(k)...)
		fs = append(fs, arrayMeasures(k)...)
		fs = append(fs, arrayParts(k)...)
	}
	return fs
}

// arrayMakers returns ARRAY[...] and the functions and operators that concatenate arrays and
// elements.
func arrayMakers(k fn.Shape) []*fn.Form {
	ak := fn.ArrayOf(k)
	appended := func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if !a[0].IsNull() {
			if d, ok := withElement(x, a[0], int64(value.ArrayLen(a[0])), a[1]); ok {
				return d, nil
			}
		}
		return withElems(x, k, a[0], append(elemsOf(a[0]), a[1]))
	}
	prepended := func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return withElems(x, k, a[1], append([]value.Datum{a[0]}, elemsOf(a[1])...))
	}
	joined := func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return concatenated(x, k, a[0], a[1])
	}
	return []*fn.Form{
		fn.Define("array", ak, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return x.ArrayResult(k, a)
		}, k).Callable().Repeating().Operator("ARRAY[]").OnlyOperator().
			Describe("Constructs an array from its elements.", "ARRAY[1, 2, 3 + 4]", "{1,2,7}"),
		fn.Define("array_append", ak, appended, ak, k).Callable().
			Describe("Appends an element to an array.", "array_append(ARRAY[1, 2], 3)", "{1,2,3}"),
		fn.Define("array_prepend", ak, prepended, k, ak).Callable().
			Describe("Prepends an element to an array.", "array_prepend(1, ARRAY[2, 3])",
				"{1,2,3}"),
		fn.Define("array_cat", ak, joined, ak, ak).Callable().
			Describe("Concatenates two arrays.", "array_cat(ARRAY[1, 2], ARRAY[3, 4])", "{1,2,3,4}"),
		fn.Define("concat_op", ak, appended, ak, k).Callable().
			Example("ARRAY[1, 2] || 3", "{1,2,3}"),
		fn.Define("concat_op", ak, prepended, k, ak).Callable(),
		fn.Define("concat_op", ak, joined, ak, ak).Callable(),
	}
}

// arrayMeasures returns the functions that report an array's dimensions. An empty array has none.
func arrayMeasures(k fn.Shape) []*fn.Form {
	ak, i4 := fn.ArrayOf(k), value.Int4
	perDimension := func(name string, of func(d value.Dim) int64) *fn.Form {
		return fn.Define(name, i4, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			dims := value.ArrayDims(a[0])
			if a[1].I < 1 || a[1].I > int64(len(dims)) {
				return value.NullDatum, nil
			}
			return value.NewInt(i4, of(dims[a[1].I-1])), nil
		}, ak, i4).Safe()
	}
	return []*fn.Form{
		perDimension("array_length", func(d value.Dim) int64 { return int64(d.Len) }).
			Describe("Returns the length of a dimension, or NULL if there is no such dimension.",
				"array_length(ARRAY[1, 2, 3], 1)", "3"),
		perDimension("array_upper", func(d value.Dim) int64 { return int64(d.Lower) + int64(d.Len) - 1 }).
			Describe("Returns the upper bound of a dimension.",
				"array_upper(ARRAY[1, 8, 3], 1)", "3"),
		perDimension("array_lower", func(d value.Dim) int64 { return int64(d.Lower) }).
			Describe("Returns the lower bound of a dimension.",
				"array_lower(ARRAY[1, 8, 3], 1)", "1"),
		fn.Define("cardinality", i4, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewInt(i4, int64(value.ArrayLen(a[0]))), nil
		}, ak).Safe().
			Describe("Returns the total number of elements.", "cardinality(ARRAY[1, 2, 3])", "3"),
		fn.Define("array_ndims", i4, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if n := len(value.ArrayDims(a[0])); n > 0 {
				return value.NewInt(i4, int64(n)), nil
			}
			return value.NullDatum, nil
		}, ak).Safe().
			Describe("Returns the number of dimensions, or NULL for an empty array.",
				"array_ndims(ARRAY[1, 2, 3])", "1"),
	}
}

// arrayParts returns subscripting, slicing and trim_array.
func arrayParts(k fn.Shape) []*fn.Form {
	ak, i4 := fn.ArrayOf(k), value.Int4
	return []*fn.Form{
		fn.Define("array_get", k, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return at(x, a[0], a[1:]), nil
		}, ak, i4).Safe().Operator("[]").OnlyOperator().
			Describe("Returns the element at a subscript, counted from 1, or NULL if there is none.",
				"(ARRAY['a', 'b', 'c'])[2]", "b"),
		fn.Define("array_slice", ak, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return slice(x, k, a[0], a[1:])
		}, ak, i4, i4).Safe().Operator("[:]").OnlyOperator().
			Describe("Returns the slice between two subscripts, inclusive.",
				"(ARRAY['a', 'b', 'c'])[2:3]", "{b,c}"),
		fn.Define("trim_array", ak, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			have, n := int64(0), a[1].I
			dims := value.ArrayDims(a[0])
			if len(dims) > 0 {
				have = int64(dims[0].Len)
			}
			if n < 0 || n > have {
				return value.NullDatum, value.Errorf("2202E",
					"number of elements to trim must be between 0 and %d", have)
			}
			last := int64(lowerOf(dims)) + have - n - 1
			return slice(x, k, a[0], []value.Datum{
				value.NewInt(i4, int64(lowerOf(dims))), value.NewInt(i4, last),
			}[:2*min(len(dims), 1)])
		}, ak, i4).
			Describe("Removes the given number of elements from the end of an array.",
				"trim_array(ARRAY[1, 2, 3, 4, 5, 6], 2)", "{1,2,3,4}"),
	}
}

// arraySearches returns the functions that search for elements.
func arraySearches() []*fn.Form {
	var fs []*fn.Form
	for _, k := range fn.ElemKinds() {
		fs = append(fs, fn.Costing(elementWork(k),
			slices.Concat(arrayPositions(k), arrayReplacers(k), arraySets(k)))...)
	}
	return fs
}

var (
	errNoSearch = value.Errorf(value.StateUnsupported,
		"searching for elements in multidimensional arrays is not supported")
	errNoRemoval = value.Errorf(value.StateUnsupported,
		"removing elements from multidimensional arrays is not supported")
)

func arrayPositions(k fn.Shape) []*fn.Form {
	ak, i4 := fn.ArrayOf(k), value.Int4
	position := func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if a[0].IsNull() {
			return value.NullDatum, nil
		}
		dims, elems := dimsOf(a[0]), elemsOf(a[0])
		if len(dims) > 1 {
			return value.NullDatum, errNoSearch
		}
		if len(elems) == 0 || a[1].IsNull() && !slices.ContainsFunc(elems, value.Datum.IsNull) {
			return value.NullDatum, nil
		}
		lower := int64(lowerOf(dims))
		from := lower
		if len(a) == 3 {
			if a[2].IsNull() {
				return value.NullDatum, value.Errorf("22004", "initial position must not be null")
			}
			from = a[2].I
		}
		for i, e := range elems {
			if int64(i)+lower >= from && value.Equal(e, a[1]) {
				return value.NewInt(i4, int64(i)+lower), nil
			}
		}
		return value.NullDatum, nil
	}
	return []*fn.Form{
		fn.Define("array_position", i4, position, ak, k).Callable().Safe().
			Describe(
				"Returns the subscript of the first occurrence of a value, optionally from a given start.",
				"array_position(ARRAY['sun', 'mon', 'tue'], 'mon')", "2"),
		fn.Define("array_position", i4, position, ak, k, i4).Callable(),
		fn.Define("array_positions", fn.ArrayOf(i4),
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				if a[0].IsNull() {
					return value.NullDatum, nil
				}
				dims := dimsOf(a[0])
				if len(dims) > 1 {
					return value.NullDatum, errNoSearch
				}
				var at []value.Datum
				for i, e := range elemsOf(a[0]) {
					if value.Equal(e, a[1]) {
						at = append(at, value.NewInt(i4, int64(i)+int64(lowerOf(dims))))
					}
				}
				return x.ArrayResult(i4, at)
			}, ak, k).Callable().
			Describe("Returns the subscripts of all occurrences of a value.",
				"array_positions(ARRAY['A', 'A', 'B', 'A'], 'A')", "{1,2,4}"),
	}
}

func arrayReplacers(k fn.Shape) []*fn.Form {
	ak := fn.ArrayOf(k)
	return []*fn.Form{
		fn.Define("array_remove", ak, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[0].IsNull() {
				return value.NullDatum, nil
			}
			dims := dimsOf(a[0])
			if len(dims) > 1 {
				return value.NullDatum, errNoRemoval
			}
			return withElems(x, k, a[0], slices.DeleteFunc(elemsOf(a[0]), func(e value.Datum) bool {
				return value.Equal(e, a[1])
			}))
		}, ak, k).Callable().
			Describe("Removes all elements that equal a value.", "array_remove(ARRAY[1, 2, 3, 2], 2)",
				"{1,3}"),
		fn.Define("array_replace", ak, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[0].IsNull() {
				return value.NullDatum, nil
			}
			elems := elemsOf(a[0])
			for i, e := range elems {
				if value.Equal(e, a[1]) {
					elems[i] = a[2]
				}
			}
			return x.ShapedResult(k, dimsOf(a[0]), elems)
		}, ak, k, k).Callable().
			Describe("Replaces all elements that equal the second argument with the third.",
				"array_replace(ARRAY[1, 2, 5, 4], 5, 3)", "{1,2,3,4}"),
	}
}

// arraySets returns the operators @>, <@ and &&. NULL elements match nothing.
func arraySets(k fn.Shape) []*fn.Form {
	ak := fn.ArrayOf(k)
	return []*fn.Form{
		fn.Define("contains", value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewBool(containsAll(elemsOf(a[0]), elemsOf(a[1]))), nil
			}, ak, ak).Safe().Matching().
			Example("ARRAY[1, 4, 3] @> ARRAY[3, 1]", "t"),
		fn.Define("contained", value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return value.NewBool(containsAll(elemsOf(a[1]), elemsOf(a[0]))), nil
			}, ak, ak).Safe().Matching(),
		fn.Define("overlap", value.Bool,
			func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				in := memberTest(elemsOf(a[0]))
				return value.NewBool(slices.ContainsFunc(elemsOf(a[1]), in)), nil
			}, ak, ak).Safe().Matching().Infix("&&").OnlyOperator().
			Describe("Tests whether two arrays or ranges have an element in common.",
				"ARRAY[1, 4, 3] && ARRAY[2, 1]", "t"),
	}
}

func containsAll(have, want []value.Datum) bool {
	in := memberTest(have)
	for _, w := range want {
		if !in(w) {
			return false
		}
	}
	return true
}

// memberTest sorts elems and returns a membership test that uses binary search. NULL is never a
// member.
func memberTest(elems []value.Datum) func(value.Datum) bool {
	sorted := slices.DeleteFunc(elems, value.Datum.IsNull)
	slices.SortStableFunc(sorted, value.Compare)
	return func(d value.Datum) bool {
		if d.IsNull() {
			return false
		}
		_, found := slices.BinarySearchFunc(sorted, d, value.Compare)
		return found
	}
}
