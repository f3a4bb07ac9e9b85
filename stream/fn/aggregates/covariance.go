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
			Doc: "Computes the population covariance.",
			Examples: []fn.Example{
				{Call: "covar_pop(y, x)", Want: "1.3333333333333333", Over: "(1, 1), (2, 3), (3, 5)"},
			},
		},
		Name: "covar_pop", ID: CovarPop, Forms: pairs(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return covariance(c, rows, false, false)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the sample covariance.",
			Examples: []fn.Example{
				{Call: "covar_samp(y, x)", Want: "2", Over: "(1, 1), (2, 3), (3, 5)"},
			},
		},
		Name: "covar_samp", ID: CovarSamp, Forms: pairs(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return covariance(c, rows, true, false)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Computes the correlation coefficient, from -1 to 1.",
			Examples: []fn.Example{
				{Call: "corr(y, x)", Want: "1", Over: "(1, 1), (2, 3), (3, 5)"},
			},
		},
		Name: "corr", ID: Corr, Forms: pairs(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return covariance(c, rows, false, true)
		},
	})
)

func pairs() []Form {
	return []Form{{Args: kinds(value.Float8, value.Float8), Result: value.Float8}}
}

// covariance computes the population or sample covariance, or the correlation if normalise is set.
func covariance(c Call, list []Input, sample, normalise bool) (value.Datum, *value.Error) {
	n := total(list)
	if sample && n == 1 {
		return value.Datum{}, nil
	}
	var ys, xs []Input // each value paired with itself, for computing the variances
	oddY, oddX := false, false
	for _, g := range list {
		oddY, oddX = oddY || !isFinite(g.Arg), oddX || !isFinite(g.Extra)
		ys = append(ys, Input{g.Arg, g.Arg, g.Weight})
		xs = append(xs, Input{g.Extra, g.Extra, g.Weight})
	}
	constant := func(odd bool, list []Input) bool {
		return !odd && comoment(list, n).Sign() == 0
	}
	switch {
	case normalise && (constant(oddY, ys) || constant(oddX, xs)):
		return value.Datum{}, nil
	case oddX || oddY:
		return value.NewFloat(c.Type.Kind, math.NaN()), nil
	}
	xy := comoment(list, n)
	if normalise {
		r := new(big.Rat).Mul(xy, xy)
		x, _ := r.Quo(r, new(big.Rat).Mul(comoment(xs, n), comoment(ys, n))).Float64()
		x = math.Sqrt(x)
		if xy.Sign() < 0 {
			x = -x
		}
		return value.NewFloat(c.Type.Kind, x), nil
	}
	x, _ := new(big.Rat).Quo(xy, denominator(n, sample)).Float64()
	if math.IsInf(x, 0) {
		return value.Datum{}, value.ErrFloatOverflow
	}
	if x == 0 {
		x = 0 // turn a negative zero, caused by underflow, into zero
	}
	return value.NewFloat(c.Type.Kind, x), nil
}
