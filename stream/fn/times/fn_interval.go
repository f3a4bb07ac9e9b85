package times

import "weir/stream/value"

import (
	"weir/stream/fn"
)

type intervalOp func(a, b value.IntervalValue) (value.IntervalValue, *value.Error)

// intervalFunctions returns the interval operators, justify_hours and justify_days.
func intervalFunctions() []*fn.Form {
	iv, f8 := value.Interval, value.Float8
	unary := func(name string, op func(value.IntervalValue) (value.IntervalValue, *value.Error),
	) *fn.Form {
		return fn.Define(name, iv, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := op(a[0].V)
			return value.NewInterval(v), err
		}, iv)
	}
	binary := func(name string, op intervalOp) *fn.Form {
		return fn.Define(name, iv, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := op(a[0].V, a[1].V)
			return value.NewInterval(v), err
		}, iv, iv)
	}
	type scaleOp func(value.IntervalValue, float64) (value.IntervalValue, *value.Error)
	scale := func(at, by int, op scaleOp) fn.Scalar {
		return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := op(a[at].V, a[by].F)
			return value.NewInterval(v), err
		}
	}
	return []*fn.Form{
		binary("add", value.IntervalValue.Add), binary("sub", value.IntervalValue.Sub),
		unary("neg", value.IntervalValue.Neg).
			Example("- interval '1 day'", "-1 days"),
		fn.Define("mul", iv, scale(0, 1, value.IntervalValue.Mul), iv, f8).
			Example("interval '1 hour' * 1.5", "01:30:00"),
		fn.Define("mul", iv, scale(1, 0, value.IntervalValue.Mul), f8, iv),
		fn.Define("div", iv, scale(0, 1, value.IntervalValue.Div), iv, f8).
			Example("interval '1 hour' / 4", "00:15:00"),
		unary("justify_hours", value.IntervalValue.JustifyHours).
			Describe("Adjusts an interval, converting 24-hour periods to days.",
				"justify_hours(interval '27 hours')", "1 day 03:00:00"),
		unary("justify_days", value.IntervalValue.JustifyDays).
			Describe("Adjusts an interval, converting 30-day periods to months.",
				"justify_days(interval '35 days')", "1 mon 5 days"),
	}
}
