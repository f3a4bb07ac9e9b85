package aggregates

import (
	"weir/stream/value"
)

// single_value is what a scalar subquery gives: the value of the only row.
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
