package aggregates

import (
	"math"
	"math/big"

	"weir/stream/fn"
	"weir/stream/value"
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc:      "Computes the sum of the non-NULL input values.",
			Examples: []fn.Example{{Call: "sum(x)", Want: "6.5", Over: "(1.5), (2), (3)"}},
		},
		Name: "sum", ID: Sum,
		Forms: []Form{
			{Args: kinds(value.Int2), Result: value.Int8},
			{Args: kinds(value.Int4), Result: value.Int8},
			{Args: kinds(value.Int8), Result: value.Numeric},
			{Args: kinds(value.Numeric), Result: value.Numeric},
			{Args: kinds(value.Float4), Result: value.Float4},
			{Args: kinds(value.Float8), Result: value.Float8},
			{Args: kinds(value.Interval), Result: value.Interval},
		},
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) { return sumNaive(c, rows, false) },
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the arithmetic mean of the non-NULL input values.",
			Examples: []fn.Example{
				{Call: "avg(x)", Want: "2.5000000000000000", Over: "(1), (2), (3), (4)"},
			},
		},
		Name: "avg", ID: Avg,
		Forms: append(numbers(), Form{Args: kinds(value.Interval), Result: value.Interval}),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) { return sumNaive(c, rows, true) },
	})
)

// sumNaive computes the exact sum or mean, and rounds once at the end.
func sumNaive(c Call, list []Input, mean bool) (value.Datum, *value.Error) {
	count := total(list)
	switch c.Arg.Kind {
	case value.Float4, value.Float8:
		return sumFloats(c, list, mean)
	case value.Interval:
		return sumIntervals(list, mean)
	}
	sum, scale := new(big.Rat), 0
	for _, g := range list {
		sum.Add(sum, times(rational(g.Arg), g.Weight))
		scale = max(scale, int(g.Arg.D.Scale))
	}
	switch {
	case c.Type.Kind == value.Int8:
		if !sum.Num().IsInt64() {
			return value.Datum{}, value.ErrInt8Range
		}
		return value.NewInt8(sum.Num().Int64()), nil
	case !mean:
		return toNumeric(sum, scale)
	}
	n := new(big.Rat).SetInt64(count)
	return toNumeric(new(big.Rat).Quo(sum, n), divisionScale(sum, scale, n))
}

// sumFloats sums the finite values exactly, as rationals. NaNs and infinities are summed separately
// and take precedence.
func sumFloats(c Call, list []Input, mean bool) (value.Datum, *value.Error) {
	sum, nonFinite := new(big.Rat), 0.0
	for _, g := range list {
		if isFinite(g.Arg) {
			sum.Add(sum, times(rational(g.Arg), g.Weight))
		} else {
			nonFinite = float64(nonFinite + g.Arg.F)
		}
	}
	if nonFinite != 0 {
		return value.NewFloat(c.Type.Kind, nonFinite), nil
	}
	x, _ := sum.Float64()
	if c.Type.Kind == value.Float4 {
		y, _ := sum.Float32()
		x = float64(y)
	}
	if math.IsInf(x, 0) {
		return value.Datum{}, value.ErrFloatOverflow
	}
	if mean {
		x = float64(x / float64(total(list)))
	}
	return value.NewFloat(c.Type.Kind, x), nil
}

func sumIntervals(list []Input, mean bool) (value.Datum, *value.Error) {
	var parts [3]big.Int
	for _, g := range list {
		v := g.Arg.V
		for i, x := range [3]int64{int64(v.Months), int64(v.Days), v.Micros} {
			x := big.NewInt(x)
			parts[i].Add(&parts[i], x.Mul(x, big.NewInt(g.Weight)))
		}
	}
	m, d, us := parts[0].Int64(), parts[1].Int64(), parts[2].Int64()
	v := value.IntervalValue{Months: int32(m), Days: int32(d), Micros: us}
	for i, x := range [3]int64{int64(v.Months), int64(v.Days), v.Micros} {
		if parts[i].Cmp(big.NewInt(x)) != 0 {
			return value.Datum{}, value.ErrIntervalRange
		}
	}
	if mean {
		var err *value.Error
		if v, err = v.Div(float64(total(list))); err != nil {
			return value.Datum{}, err
		}
	}
	return value.NewInterval(v), nil
}
