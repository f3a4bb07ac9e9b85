package aggregates

import (
	"math"
	"math/big"

	"weir/stream/value"
)

// rational returns the exact value of a finite number.
func rational(d value.Datum) *big.Rat {
	switch d.Kind.Class() {
	case value.ClassFloat:
		return new(big.Rat).SetFloat64(d.F)
	case value.ClassDecimal:
		r, ok := new(big.Rat).SetString(d.D.String())
		if !ok {
			panic("oracle: numeric without a text form")
		}
		return r
	}
	return new(big.Rat).SetInt64(d.I)
}

func isFinite(d value.Datum) bool {
	return !math.IsNaN(d.F) && !math.IsInf(d.F, 0) && d.D.IsFinite()
}

func times(r *big.Rat, n int64) *big.Rat { return new(big.Rat).Mul(r, new(big.Rat).SetInt64(n)) }

func power(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

// divisionScale returns the number of fractional digits that PostgreSQL computes for num / den,
// where num has the given display scale and den is an integer.
func divisionScale(num *big.Rat, scale int, den *big.Rat) int {
	weight, first := leading(num)
	denWeight, denFirst := leading(den)
	weight -= denWeight
	if first <= denFirst {
		weight--
	}
	return min(max(16-4*weight, scale, 0), 1000)
}

// leading returns the weight w with 10000^w <= |x| < 10000^(w+1), and the leading digit of x in
// base 10000.
func leading(x *big.Rat) (weight, digit int) {
	if x.Sign() == 0 {
		return 0, 0
	}
	x, base := new(big.Rat).Abs(x), big.NewRat(10000, 1)
	for ; x.Cmp(base) >= 0; weight++ {
		x.Quo(x, base)
	}
	for ; x.Cmp(big.NewRat(1, 1)) < 0; weight-- {
		x.Mul(x, base)
	}
	return weight, int(new(big.Int).Quo(x.Num(), x.Denom()).Int64())
}

// roundedAt returns x in units of 10^-scale, rounded half away from zero.
func roundedAt(x *big.Rat, scale int) *big.Int {
	n := new(big.Int).Mul(new(big.Int).Abs(x.Num()), power(scale))
	n.Add(n.Mul(n, big.NewInt(2)), x.Denom())
	n.Quo(n, new(big.Int).Mul(x.Denom(), big.NewInt(2)))
	if x.Sign() < 0 {
		n.Neg(n)
	}
	return n
}

// toNumeric converts x to a numeric with the given display scale. Unless wide is set, it reduces
// the scale if the result would exceed 38 digits.
func toNumeric(x *big.Rat, scale int, wide bool) (value.Datum, *value.Error) {
	return fitScale(scale, wide, func(to int) *big.Int { return roundedAt(x, to) })
}

func fitScale(scale int, wide bool, at func(scale int) *big.Int) (value.Datum, *value.Error) {
	if wide {
		d, err := value.DecimalFromBig(at(scale), scale)
		return value.NewDecimal(d), err
	}
	for to := min(scale, value.MaxPrecision); to >= 0; to-- {
		m := at(to)
		if new(big.Int).Abs(m).Cmp(power(value.MaxPrecision)) >= 0 {
			continue
		}
		text := m.String() + "e-" + big.NewInt(int64(to)).String()
		d, err := value.ParseDecimal(text)
		if err != nil {
			return value.Datum{}, err
		}
		d, err = d.Round38(to)
		return value.NewDecimal(d), err
	}
	return value.Datum{}, value.ErrNumericRange
}
