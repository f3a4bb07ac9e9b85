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
			Doc: "The population covariance of two values.",
			Examples: []fn.Example{
				{Call: "covar_pop(y, x)", Want: "1.3333333333333333", Over: "(1, 1), (2, 3), (3, 5)"},
			},
		},
		Name: "covar_pop", ID: CovarPop, Forms: pairs(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return together(c, rows, false, false)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "The sample covariance of two values.",
			Examples: []fn.Example{
				{Call: "covar_samp(y, x)", Want: "2", Over: "(1, 1), (2, 3), (3, 5)"},
			},
		},
		Name: "covar_samp", ID: CovarSamp, Forms: pairs(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return together(c, rows, true, false)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "How closely two values follow a line: the correlation, from -1 to 1.",
			Examples: []fn.Example{
				{Call: "corr(y, x)", Want: "1", Over: "(1, 1), (2, 3), (3, 5)"},
			},
		},
		Name: "corr", ID: Corr, Forms: pairs(),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return together(c, rows, false, true)
		},
	})
)

func pairs() []Form {
	return []Form{{Args: kinds(value.Float8, value.Float8), Result: value.Float8}}
}

// together is covariance and correlation.
func together(c Call, list []Input, sample, relative bool) (value.Datum, *value.Error) {
	n := total(list)
	if sample && n == 1 {
		return value.Datum{}, nil
	}
	var ys, xs []Input // each with itself, where finite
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
	case relative && (constant(oddY, ys) || constant(oddX, xs)):
		return value.Datum{}, nil
	case oddX || oddY:
		return value.NewFloat(c.Type.Kind, math.NaN()), nil
	}
	xy := comoment(list, n)
	if relative {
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
		x = 0 // a covariance that is too small has no sign
	}
	return value.NewFloat(c.Type.Kind, x), nil
}
