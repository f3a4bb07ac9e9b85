package aggregates

import (
	"math"
	"math/big"

	"weir/stream/fn"
	"weir/stream/value"
)

var _ = declare(Function{
	About: fn.About{
		Doc: "Computes the mean of the values, weighting each by the interval from its time (the " +
			"second " + "argument) to the " +
			"next row's. The last value counts only if all rows have the same time.", Own: true, Since: 2,
		Examples: []fn.Example{
			{
				Call: "time_weighted_avg(x, y::timestamptz)", Want: "12.5",
				Over: "(10, '2024-03-01 10:00+00'), (20, '2024-03-01 10:45+00'), (0, '2024-03-01 11:00+00')",
			},
		},
	},
	Name: "time_weighted_avg", ID: TimeWeighted, Family: Ordered, ByExtra: true,
	Forms: timeWeightedForms, Naive: timeWeightedNaive,
})

// TimeWeightedInOrder replaces TimeWeighted from protocol version 4 on. Of rows with equal times
// only the last counts, and ORDER BY rather than their values decides which that is.
var TimeWeightedInOrder = declare(Function{
	Name: "time_weighted_avg", ID: 33, Internal: true, Family: Ordered, ByExtra: true,
	OrderSensitive: true, Forms: timeWeightedForms, Naive: timeWeightedNaive,
})

var timeWeightedForms = []Form{
	{Args: kinds(value.Float8, value.TimestampTZ), Result: value.Float8},
	{Args: kinds(value.Float8, value.Timestamp), Result: value.Float8},
}

func timeWeightedNaive(c Call, rows []Input) (value.Datum, *value.Error) {
	last := rows[len(rows)-1]
	if err := CheckTimeSpan(rows[0].Extra, last.Extra, c.Limits); err != nil {
		return value.Datum{}, err
	}
	all := last.Extra.I - rows[0].Extra.I
	if all == 0 {
		return last.Arg, nil
	}
	sum, nonFinite := new(big.Rat), 0.0
	for i, g := range rows[:len(rows)-1] {
		held := rows[i+1].Extra.I - g.Extra.I
		switch {
		case held <= 0: // negative if it overflows in protocol version 2
		case isFinite(g.Arg):
			sum.Add(sum, times(rational(g.Arg), held))
		default:
			nonFinite = float64(nonFinite + g.Arg.F)
		}
	}
	if nonFinite != 0 {
		return value.NewFloat(c.Type.Kind, nonFinite), nil
	}
	x, _ := sum.Quo(sum, new(big.Rat).SetInt64(all)).Float64()
	if math.IsInf(x, 0) {
		return value.Datum{}, value.ErrFloatOverflow
	}
	return value.NewFloat(c.Type.Kind, x), nil
}

// CheckTimeSpan refuses times that are infinite or more than 292,000 years apart, since they give
// no weights.
func CheckTimeSpan(first, last value.Datum, limits *fn.Limits) *value.Error {
	if limits != fn.LimitsV2 && (first.Infinite() != 0 || last.Infinite() != 0 || last.I-first.I < 0) {
		return value.Errorf("22008", "the times are infinite or too far apart")
	}
	return nil
}
