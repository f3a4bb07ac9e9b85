package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Expansion describes an aggregate function that the binder expands into expressions over other
// aggregates. It has no ID and no state of its own.
type Expansion struct {
	fn.About
	Name  string
	Forms []Form
	// WithinGroup is set if the last argument of each form is given in WITHIN GROUP (ORDER BY ...).
	WithinGroup bool
}

// line holds the input rows of the regression examples, which satisfy x = 2y + 1.
const line = "(3, 1), (5, 2), (7, 3)"

func regression(name, doc, want string, result value.Kind) Expansion {
	return Expansion{
		About: fn.About{
			Doc: doc, Examples: []fn.Example{{Call: name + "(x, y)", Want: want, Over: line}},
		},
		Name:  name,
		Forms: []Form{{Args: kinds(value.Float8, value.Float8), Result: result}},
	}
}

// ranks holds the input rows of the ordered-set examples.
const ranks = "(1), (2), (2), (5)"

// hypothetical declares a hypothetical-set aggregate, which computes the position that an
// additional row would have in the group. It takes one argument for each sort key in WITHIN GROUP.
func hypothetical(name, doc, want string, result value.Kind) Expansion {
	return Expansion{
		About: fn.About{
			Doc: doc, Since: 2,
			Examples: []fn.Example{
				{Call: name + "(3) WITHIN GROUP (ORDER BY x)", Want: want, Over: ranks},
			},
		},
		Name: name, WithinGroup: true,
		Forms: []Form{{Args: kinds(Any, Any), Result: result}},
	}
}

// Expansions lists the aggregates that the binder expands. In a regression function, the first
// argument is the dependent variable.
var Expansions = []Expansion{
	{
		About: fn.About{
			Doc: "Counts the distinct values exactly, like `count(DISTINCT x)`.", Own: true,
			Examples: []fn.Example{
				{Call: "approx_count_distinct(x)", Want: "2", Over: "(1), (2), (2)"},
			},
		},
		Name: "approx_count_distinct", Forms: []Form{{Args: kinds(Any), Result: value.Int8}},
	},
	{
		About: fn.About{
			Doc: "Computes an approximate discrete percentile. The second argument is the maximum " +
				"relative " +
				"error, 0.01 by default. The state has one counter for each range of values " +
				"within that error.", Own: true, Since: 2,
			Examples: []fn.Example{
				{
					Call: "approx_percentile(0.5, 0.01) WITHIN GROUP (ORDER BY x)", Want: "2",
					Over: ranks,
				},
			},
		},
		Name: "approx_percentile", WithinGroup: true,
		Forms: []Form{
			{Args: kinds(value.Float8, value.Float8), Result: value.Float8},
			{Args: kinds(value.Float8, value.Float8, value.Float8), Result: value.Float8},
		},
	},
	hypothetical("rank", "Computes the rank of a hypothetical row, with gaps.", "4", value.Int8),
	hypothetical("dense_rank", "Computes the rank of a hypothetical row, without gaps.", "3",
		value.Int8),
	hypothetical("percent_rank", "Computes the relative rank of a hypothetical row, from 0 to 1.",
		"0.75", value.Float8),
	hypothetical("cume_dist",
		"Computes the fraction of rows that precede or equal a hypothetical row, counting that row.",
		"0.8", value.Float8),
	regression("regr_avgx", "Computes the mean of the independent variable (the second argument).",
		"2",
		value.Float8),
	regression("regr_avgy", "Computes the mean of the dependent variable (the first argument).",
		"5", value.Float8),
	regression("regr_count", "Counts the rows in which neither argument is NULL.", "3", value.Int8),
	regression("regr_intercept", "Computes the intercept of the least-squares regression line.",
		"1", value.Float8),
	regression("regr_r2", "Computes the square of the correlation coefficient.",
		"1", value.Float8),
	regression("regr_slope", "Computes the slope of the least-squares regression line.", "2",
		value.Float8),
	regression("regr_sxx", "Computes the sum of squared deviations of the second argument.",
		"2", value.Float8),
	regression("regr_sxy", "Computes the sum of the products of the two arguments' deviations.",
		"4", value.Float8),
	regression("regr_syy", "Computes the sum of squared deviations of the first argument.",
		"8", value.Float8),
}
