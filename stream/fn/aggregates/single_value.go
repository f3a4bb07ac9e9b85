package aggregates

import (
	"weir/stream/value"
)

// single_value implements a scalar subquery: it returns the value of the only row, and fails if
// there are several.
var _ = declare(Function{
	Name: "single_value", ID: SingleValue, Internal: true, Family: Ordered, Nulls: true,
	Forms: []Form{{Args: kinds(Any)}},
	Naive: func(_ Call, rows []Input) (value.Datum, *value.Error) {
		if total(rows) > 1 {
			return value.Datum{}, value.Errorf("21000", "more than one row")
		}
		return rows[0].Arg, nil
	},
})
