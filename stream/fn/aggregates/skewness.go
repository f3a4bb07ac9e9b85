package aggregates

import (
	"math"
	"math/big"

	"weir/stream/fn"
	"weir/stream/value"
)

var _ = declare(Function{
	About: fn.About{
		Doc: "Computes the skewness: the third central moment, divided by the cube of the " +
			"population standard deviation.", Own: true, Since: 2,
		Examples: []fn.Example{
			{Call: "skewness(x)", Want: "1.1547005383792515", Over: "(1), (1), (1), (5)"},
		},
	},
	Name: "skewness", ID: Skewness, Forms: []Form{{Args: kinds(value.Float8), Result: value.Float8}},
	Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
		n := total(rows)
		mean := new(big.Rat)
		for _, g := range rows {
			if !isFinite(g.Arg) {
				return value.NewFloat(c.Type.Kind, math.NaN()), nil
			}
			mean.Add(mean, times(rational(g.Arg), g.Weight))
		}
		mean.Quo(mean, new(big.Rat).SetInt64(n))
		square, cube := new(big.Rat), new(big.Rat)
		for _, g := range rows {
			off := new(big.Rat).Sub(rational(g.Arg), mean)
			part := new(big.Rat).Mul(off, off)
			square.Add(square, times(part, g.Weight))
			cube.Add(cube, times(part.Mul(part, off), g.Weight))
		}
		if square.Sign() == 0 {
			return value.Datum{}, nil
		}
		// (cube/n) / sqrt((square/n)^3), computed as sqrt(n * cube^2 / square^3).
		below := new(big.Rat).Mul(square, new(big.Rat).Mul(square, square))
		r := times(new(big.Rat).Mul(cube, cube), n)
		x, _ := r.Quo(r, below).Float64()
		return value.NewFloat(c.Type.Kind, math.Copysign(math.Sqrt(x), float64(cube.Sign()))), nil
	},
})
