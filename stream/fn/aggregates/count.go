package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// count(*) and count(x) have separate IDs.
var (
	_ = declare(Function{
		Name: "count", ID: CountStar, Internal: true, Nulls: true, Total: true, Naive: countNaive,
	})
	_ = declare(Function{
		About: fn.About{
			Doc:      "Counts the input rows, or those in which the argument is not NULL.",
			Examples: []fn.Example{{Call: "count(x)", Want: "2", Over: "(1), (NULL), (3)"}},
		},
		Name: "count", ID: Count, Total: true, Naive: countNaive,
		Forms: []Form{{Args: kinds(Any), Result: value.Int8}},
	})
)

func countNaive(_ Call, rows []Input) (value.Datum, *value.Error) {
	return value.NewInt8(total(rows)), nil
}
