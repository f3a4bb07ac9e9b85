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

func sumNaive(c Call, list []Input, mean bool) (value.Datum, *value.Error) {
	var s ExactSum
	for _, g := range list {
		s.Add(g)
	}
	return s.Result(c, mean)
}

// ExactSum adds values without rounding them. Its zero value is the sum of no values.
type ExactSum struct {
	count     int64
	finite    big.Rat
	scale     int
	wide      bool       // some value is a wide numeric
	nonFinite float64    // the sum of NaNs and infinities, which takes precedence
	parts     [3]big.Int // months, days and microseconds
}

// Add adds a value that is not NULL.
func (s *ExactSum) Add(g Input) {
	switch s.count += g.Weight; {
	case g.Arg.Kind == value.Interval:
		v := g.Arg.V
		for i, x := range [3]int64{int64(v.Months), int64(v.Days), v.Micros} {
			x := big.NewInt(x)
			s.parts[i].Add(&s.parts[i], x.Mul(x, big.NewInt(g.Weight)))
		}
	case isFinite(g.Arg):
		s.finite.Add(&s.finite, times(rational(g.Arg), g.Weight))
		s.scale, s.wide = max(s.scale, g.Arg.D.DisplayScale()), s.wide || g.Arg.D.IsWide()
	case g.Arg.Kind == value.Numeric:
		s.nonFinite = float64(s.nonFinite + g.Arg.D.Float())
	default:
		s.nonFinite = float64(s.nonFinite + g.Arg.F)
	}
}

// Result rounds the sum or the mean of at least one value.
func (s *ExactSum) Result(c Call, mean bool) (value.Datum, *value.Error) {
	switch c.Arg.Kind {
	case value.Float4, value.Float8:
		return s.float(c, mean)
	case value.Interval:
		return s.interval(mean)
	}
	sum, scale := new(big.Rat).Set(&s.finite), s.scale
	switch {
	case c.Type.Kind == value.Int8:
		if !sum.Num().IsInt64() {
			return value.Datum{}, value.ErrInt8Range
		}
		return value.NewInt8(sum.Num().Int64()), nil
	case s.nonFinite != 0:
		d, err := value.NumericFromFloat(value.Float8, s.nonFinite)
		return value.NewDecimal(d), err
	case !mean:
		return toNumeric(sum, scale, c.Wide || s.wide)
	}
	n := new(big.Rat).SetInt64(s.count)
	return toNumeric(new(big.Rat).Quo(sum, n), divisionScale(sum, scale, n), c.Wide || s.wide)
}

func (s *ExactSum) float(c Call, mean bool) (value.Datum, *value.Error) {
	if s.nonFinite != 0 {
		return value.NewFloat(c.Type.Kind, s.nonFinite), nil
	}
	x, _ := s.finite.Float64()
	if c.Type.Kind == value.Float4 {
		y, _ := s.finite.Float32()
		x = float64(y)
	}
	if math.IsInf(x, 0) {
		return value.Datum{}, value.ErrFloatOverflow
	}
	if mean {
		x = float64(x / float64(s.count))
	}
	return value.NewFloat(c.Type.Kind, x), nil
}

func (s *ExactSum) interval(mean bool) (value.Datum, *value.Error) {
	parts := &s.parts
	m, d, us := parts[0].Int64(), parts[1].Int64(), parts[2].Int64()
	v := value.IntervalValue{Months: int32(m), Days: int32(d), Micros: us}
	for i, x := range [3]int64{int64(v.Months), int64(v.Days), v.Micros} {
		if parts[i].Cmp(big.NewInt(x)) != 0 {
			return value.Datum{}, value.ErrIntervalRange
		}
	}
	if mean {
		var err *value.Error
		if v, err = v.Div(float64(s.count)); err != nil {
			return value.Datum{}, err
		}
	}
	return value.NewInterval(v), nil
}
