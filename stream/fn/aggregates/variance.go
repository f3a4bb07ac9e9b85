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
			Doc: "Computes the population standard deviation of the input values.",
			Examples: []fn.Example{
				{Call: "stddev_pop(x)", Want: "1.2472191289246471", Over: "(1), (2), (4)"},
			},
		},
		Name: "stddev_pop", ID: StddevPop, Forms: numbers(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return variance(c, rows, false, true)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the sample standard deviation of the input values.", Aliases: []string{"stddev"},
			Examples: []fn.Example{
				{Call: "stddev_samp(x)", Want: "1.5275252316519467", Over: "(1), (2), (4)"},
			},
		},
		Name: "stddev_samp", ID: StddevSamp, Forms: numbers(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return variance(c, rows, true, true)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc:      "Computes the population variance of the input values.",
			Examples: []fn.Example{{Call: "var_pop(x)", Want: "1.5555555555555556", Over: "(1), (2), (4)"}},
		},
		Name: "var_pop", ID: VarPop, Forms: numbers(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return variance(c, rows, false, false)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the sample variance of the input values.", Aliases: []string{"variance"},
			Examples: []fn.Example{
				{Call: "var_samp(x)", Want: "2.3333333333333333", Over: "(1), (2), (4)"},
			},
		},
		Name: "var_samp", ID: VarSamp, Forms: numbers(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return variance(c, rows, true, false)
		},
	})
)

// variance computes (n * sum(x*x) - sum(x)^2) / d, where d is n * n for a population and n * (n-1)
// for a sample. If deviation is set, it returns the square root.
func variance(c Call, list []Input, sample, deviation bool) (value.Datum, *value.Error) {
	n := total(list)
	if sample && n == 1 {
		return value.Datum{}, nil
	}
	scale := 0
	var xs []Input
	for _, g := range list {
		if !g.Arg.D.IsFinite() {
			return value.NewDecimal(value.NumericNaN()), nil
		}
		if !isFinite(g.Arg) {
			return value.NewFloat(c.Type.Kind, math.NaN()), nil
		}
		scale, c.Wide = max(scale, g.Arg.D.DisplayScale()), c.Wide || g.Arg.D.IsWide()
		xs = append(xs, Input{Arg: g.Arg, Extra: g.Arg, Weight: g.Weight})
	}
	num, den := comoment(xs, n), denominator(n, sample)
	v := new(big.Rat).Quo(num, den)
	if k := c.Arg.Kind; k == value.Float4 || k == value.Float8 {
		x, _ := v.Float64()
		if math.IsInf(x, 0) {
			return value.Datum{}, value.ErrFloatOverflow
		}
		if deviation {
			x = math.Sqrt(x)
		}
		return value.NewFloat(c.Type.Kind, x), nil
	}
	if num.Sign() == 0 {
		return value.NewDecimal(value.Decimal{}), nil
	}
	at := divisionScale(num, 2*scale, den)
	if !deviation {
		return toNumeric(v, at, c.Wide)
	}
	v.SetFrac(roundedAt(v, at), power(at))
	return fitScale(at, c.Wide, func(to int) *big.Int {
		up := v.Num() // floor(4 * v * 10^(2*to))
		up = new(big.Int).Mul(up, new(big.Int).Mul(big.NewInt(4), power(2*to)))
		up.Quo(up, v.Denom())
		return up.Rsh(up.Add(up.Sqrt(up), big.NewInt(1)), 1)
	})
}

// comoment returns n * sum(x*y) - sum(x) * sum(y).
func comoment(list []Input, n int64) *big.Rat {
	x, y, xy := new(big.Rat), new(big.Rat), new(big.Rat)
	for _, g := range list {
		a, b := rational(g.Arg), rational(g.Extra)
		y.Add(y, times(a, g.Weight))
		x.Add(x, times(b, g.Weight))
		xy.Add(xy, times(a.Mul(a, b), g.Weight))
	}
	return xy.Sub(times(xy, n), x.Mul(x, y))
}

func denominator(n int64, sample bool) *big.Rat {
	if sample {
		return times(new(big.Rat).SetInt64(n), n-1)
	}
	return times(new(big.Rat).SetInt64(n), n)
}
