package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// Written is a function that the binder writes out in terms of others: it has no number, and no
// state of its own.
type Written struct {
	fn.About
	Name  string
	Forms []Form
	// WithinGroup: the last argument of a form stands in WITHIN GROUP (ORDER BY ...).
	WithinGroup bool
}

// line are the rows of the examples: the first value is twice the second, and 1.
const line = "(3, 1), (5, 2), (7, 3)"

func regression(name, doc, gives string, result value.Kind) Written {
	return Written{
		About: fn.About{
			Doc: doc, Examples: []fn.Example{{Call: name + "(x, y)", Want: gives, Over: line}},
		},
		Name:  name,
		Forms: []Form{{Args: kinds(value.Float8, value.Float8), Result: result}},
	}
}

// ranks are the rows of the examples of places in an order.
const ranks = "(1), (2), (2), (5)"

// placed is a function of where a row would stand among others. It has as many arguments as WITHIN
// GROUP has keys.
func placed(name, doc, gives string, result value.Kind) Written {
	return Written{
		About: fn.About{
			Doc: doc, Later: true,
			Examples: []fn.Example{
				{Call: name + "(3) WITHIN GROUP (ORDER BY x)", Want: gives, Over: ranks},
			},
		},
		Name: name, WithinGroup: true,
		Forms: []Form{{Args: kinds(Any, Any), Result: result}},
	}
}

// Others are the functions that are written out. The first argument of a regression is the value
// that depends on the second one.
var Others = []Written{
	{
		About: fn.About{
			Doc: "The exact number of different values, as `count(DISTINCT x)` gives it.", Own: true,
			Examples: []fn.Example{
				{Call: "approx_count_distinct(x)", Want: "2", Over: "(1), (2), (2)"},
			},
		},
		Name: "approx_count_distinct", Forms: []Form{{Args: kinds(Any), Result: value.Int8}},
	},
	{
		About: fn.About{
			Doc: "The first value, in order, at or after a fraction of the values, but for a relative " +
				"error of at most the second argument, else of 0.01. It keeps a number for each value " +
				"that differs by more.", Own: true, Later: true,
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
	placed("rank", "The rank that a row would have among those of the group.", "4", value.Int8),
	placed("dense_rank", "The rank without gaps that a row would have.", "3", value.Int8),
	placed("percent_rank", "The rank that a row would have, as a fraction from 0 to 1.",
		"0.75", value.Float8),
	placed("cume_dist",
		"The fraction of rows that would come before a row or be equal to it, with it.",
		"0.8", value.Float8),
	regression("regr_avgx", "The mean of the second argument, of rows that have both.", "2",
		value.Float8),
	regression("regr_avgy", "The mean of the first argument, of rows that have both.",
		"5", value.Float8),
	regression("regr_count", "The number of rows that have both arguments.", "3", value.Int8),
	regression("regr_intercept", "Where the line that fits best meets the axis of the first argument.",
		"1", value.Float8),
	regression("regr_r2", "How well the line fits: the square of the correlation.",
		"1", value.Float8),
	regression("regr_slope", "The slope of the line that fits best.", "2", value.Float8),
	regression("regr_sxx", "The sum of the squared distances of the second argument from its mean.",
		"2", value.Float8),
	regression("regr_sxy", "The sum of the products of both arguments' distances from their means.",
		"4", value.Float8),
	regression("regr_syy", "The sum of the squared distances of the first argument from its mean.",
		"8", value.Float8),
}
