package aggregates

import (
	"math"
	"math/big"
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

var _ = declare(Function{
	About: fn.About{
		Doc: "Computes the [z-score](forecasting.md#anomaly) of the last value against the earlier " +
			"ones; with `OVER`, of the current row against the other rows of its frame.",
		Own: true, Since: 3,
		Examples: []fn.Example{
			{Call: "anomaly(y ORDER BY x)", Want: "4", Over: "(1, 8), (2, 12), (3, 10), (4, 18)"},
		},
	},
	Name: "anomaly", ID: Anomaly, Family: Ordered, Forecast: true, Work: Work{Row: 4, Result: 256},
	Forms: []Form{{Args: kinds(value.Float8), Result: value.Float8}},
	Naive: func(_ Call, rows []Input) (value.Datum, *value.Error) {
		others := slices.Clone(rows)
		last := &others[len(others)-1]
		last.Weight--
		n, mean := total(others), new(big.Rat)
		if n < 2 {
			return value.Datum{}, nil
		}
		for _, g := range others {
			if !isFinite(g.Arg) {
				return value.NewFloat(value.Float8, math.NaN()), nil
			}
			mean.Add(mean, times(rational(g.Arg), g.Weight))
		}
		mean.Quo(mean, big.NewRat(n, 1))
		squares := new(big.Rat)
		for _, g := range others {
			off := new(big.Rat).Sub(rational(g.Arg), mean)
			squares.Add(squares, times(off.Mul(off, off), g.Weight))
		}
		off := new(big.Rat).Sub(rational(last.Arg), mean)
		z := math.Inf(1)
		if off.Sign() == 0 {
			z = 0
		} else if squares.Sign() != 0 {
			exact := new(big.Rat).Quo(times(new(big.Rat).Mul(off, off), n-1), squares)
			square := new(big.Float).SetPrec(53).SetRat(exact)
			half := square.MantExp(nil) / 2
			scaled, _ := square.SetMantExp(square, -2*half).Float64()
			z = math.Ldexp(math.Sqrt(scaled), half)
		}
		return unsignedZero(math.Copysign(z, float64(off.Sign()))), nil
	},
})
