package aggregates

import (
	"slices"
	"strconv"
	"strings"

	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/value"
)

var _ = declare(Function{
	About: fn.About{
		Doc: "Collects all input values, including NULLs, into an array.",
		Examples: []fn.Example{
			{Call: "array_agg(x ORDER BY x)", Want: "{1,2,NULL}", Over: "(2), (NULL), (1)"},
		},
	},
	Name: "array_agg", ID: ArrayAgg, Family: Ordered, Nulls: true, OrderSensitive: true,
	Forms: []Form{{Args: kinds(Any), Array: true}},
	Naive: listed,
})

func listed(c Call, list []Input) (value.Datum, *value.Error) {
	var out []value.Datum
	size := 0
	repeated(list, func(g Input) bool {
		out = append(out, g.Arg)
		size += len(row.AppendRowDatums(nil, []value.Datum{g.Arg}))
		return size <= c.Limits.MaxValue() && len(out) <= c.Limits.MaxArray()
	})
	if size > c.Limits.MaxValue() || len(out) > c.Limits.MaxArray() {
		return value.Datum{}, tooLarge()
	}
	if c.Arg.Kind == value.Array {
		return listedArrays(c, out)
	}
	return value.NewArray(c.Arg, out), nil
}

// listedArrays aggregates arrays into an array of one more dimension, by joining their text forms
// and parsing the result.
func listedArrays(c Call, list []value.Datum) (value.Datum, *value.Error) {
	texts, size := make([]string, len(list)), 0
	for i, d := range list {
		switch {
		case d.IsNull():
			return value.Datum{}, value.Errorf("22004", "cannot accumulate null arrays")
		case value.ArrayLen(d) == 0:
			return value.Datum{}, value.Errorf("2202E", "cannot accumulate empty arrays")
		case !slices.Equal(value.ArrayDims(d), value.ArrayDims(list[0])):
			return value.Datum{}, value.Errorf("2202E",
				"cannot accumulate arrays of different dimensionality")
		}
		if size += value.ArrayLen(d); size > c.Limits.MaxArray() {
			return value.Datum{}, tooLarge()
		}
		one := value.Format(d)
		if at := strings.Index(one, "]={"); one[0] == '[' && at > 0 {
			one = one[at+2:]
		}
		texts[i] = one
	}
	bounds := "[1:" + strconv.Itoa(len(list)) + "]"
	for _, d := range value.ArrayDims(list[0]) {
		bounds += "[" + strconv.Itoa(int(d.Lower)) + ":" + strconv.Itoa(int(d.Lower)+d.Len-1) + "]"
	}
	return value.ParseWide(bounds+"={"+strings.Join(texts, ",")+"}", c.Type)
}
