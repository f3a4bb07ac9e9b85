package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc:      "Computes the minimum of the non-NULL input values.",
			Examples: []fn.Example{{Call: "min(x)", Want: "1", Over: "(3), (1), (2)"}},
		},
		Name: "min", ID: Min, Family: Extreme, ByValue: true, IgnoresDuplicates: true, Total: true,
		Mergeable: true, Forms: ordered(), Naive: firstNaive,
	})
	_ = declare(Function{
		About: fn.About{
			Doc:      "Computes the maximum of the non-NULL input values.",
			Examples: []fn.Example{{Call: "max(x)", Want: "3", Over: "(3), (1), (2)"}},
		},
		Name: "max", ID: Max, Family: Extreme, Last: true, ByValue: true, IgnoresDuplicates: true,
		Total: true, Mergeable: true, Forms: ordered(), Naive: lastNaive,
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Returns the value of the first row in the given order, even if it is NULL.", Own: true,
			Examples: []fn.Example{
				{Call: "first_value(x ORDER BY y)", Want: "b", Over: "('a', 2), ('b', 1)"},
			},
		},
		Name: "first_value", ID: FirstValue, Family: Extreme, Nulls: true, IgnoresDuplicates: true,
		OrderSensitive: true, Forms: []Form{{Args: kinds(Any)}}, Naive: firstNaive,
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Returns the value of the last row in the given order, even if it is NULL.", Own: true,
			Examples: []fn.Example{
				{Call: "last_value(x ORDER BY y)", Want: "a", Over: "('a', 2), ('b', 1)"},
			},
		},
		Name: "last_value", ID: LastValue, Family: Extreme, Last: true, Nulls: true,
		IgnoresDuplicates: true,
		OrderSensitive:    true, Forms: []Form{{Args: kinds(Any)}}, Naive: lastNaive,
	})
)

// Functions added in protocol version 2.
var (
	_ = declare(Function{
		About: fn.About{
			Doc: "Returns one of the input values. It is always the smallest, so that all nodes agree.",
			Own: true, Since: 2,
			Examples: []fn.Example{{Call: "any_value(x)", Want: "1", Over: "(3), (1), (NULL)"}},
		},
		Name: "any_value", ID: AnyValue, Family: Extreme, ByValue: true, IgnoresDuplicates: true,
		Total:     true,
		Mergeable: true, Forms: []Form{{Args: kinds(Any)}}, Naive: firstNaive,
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Returns the first argument from the row in which the second is smallest.", Own: true,
			Since: 2,
			Examples: []fn.Example{
				{Call: "min_by(x, y)", Want: "b", Over: "('a', 2), ('b', 1), ('c', NULL)"},
			},
		},
		Name: "min_by", ID: MinBy, Family: Extreme, ByExtra: true, Nulls: true, IgnoresDuplicates: true,
		Total: true, Forms: []Form{{Args: kinds(Any, Any)}}, Naive: firstNaive,
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Returns the first argument from the row in which the second is greatest.", Own: true,
			Since: 2,
			Examples: []fn.Example{
				{Call: "max_by(x, y)", Want: "a", Over: "('a', 2), ('b', 1), ('c', NULL)"},
			},
		},
		Name: "max_by", ID: MaxBy, Family: Extreme, Last: true, ByExtra: true, Nulls: true,
		IgnoresDuplicates: true, Total: true, Forms: []Form{{Args: kinds(Any, Any)}}, Naive: lastNaive,
	})
)

// ordered returns the forms of min and max.
func ordered() []Form {
	var out []Form
	for _, k := range kinds(value.Text, value.Int2, value.Int4, value.Int8, value.Numeric,
		value.Float4, value.Float8, value.Date, value.Time, value.Timestamp, value.TimestampTZ,
		value.Interval, value.Array) {
		out = append(out, Form{Args: kinds(k)})
	}
	return out
}

func firstNaive(_ Call, rows []Input) (value.Datum, *value.Error) { return rows[0].Arg, nil }

func lastNaive(_ Call, rows []Input) (value.Datum, *value.Error) {
	return rows[len(rows)-1].Arg, nil
}
