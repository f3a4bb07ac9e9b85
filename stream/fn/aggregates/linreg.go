package aggregates

import (
	"math"
	"math/big"
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

const (
	// MaxFeatures is the greatest number of features of linreg.
	MaxFeatures = 32
	// CollinearShare is the share of a feature's variance that the features before it must leave
	// unexplained. At or below it, the remainder is mostly rounding error and linreg omits the
	// feature.
	CollinearShare = 0x1p-40
)

var _ = declare(Function{
	About: fn.About{
		Doc: "Fits the first argument to the others by [least squares](forecasting.md#linreg), and " +
			"returns the intercept followed by the coefficients.", Own: true, Since: 3,
		Examples: []fn.Example{
			{Call: "linreg(y, x, x * x)", Want: "{1,0,2}", Over: "(-1, 3), (0, 1), (1, 3)"},
		},
	},
	Name: "linreg", ID: Linreg, Forecast: true, Work: Work{Row: 3, Result: 128},
	Forms:    []Form{{Args: kinds(value.Float8, value.Array), Array: true}},
	Unpacked: []Form{{Args: kinds(value.Float8, value.Float8), Array: true, Variadic: true}},
	Naive:    linreg,
})

func linreg(_ Call, rows []Input) (value.Datum, *value.Error) {
	var table [][]value.Datum // the features of each row, then its target
	var weights []int64
	n, finite := int64(0), true
	for _, g := range rows {
		r := append(value.ArrayElems(g.Extra), g.Arg)
		if slices.ContainsFunc(r, value.Datum.IsNull) {
			continue
		}
		for _, d := range r {
			finite = finite && isFinite(d)
		}
		table, weights, n = append(table, r), append(weights, g.Weight), n+g.Weight
	}
	if n == 0 {
		return value.Datum{}, nil
	}
	k := len(table[0]) - 1
	out := slices.Repeat([]value.Datum{value.NewFloat(value.Float8, math.NaN())}, k+1)
	if !finite {
		return value.NewArray(value.Of(value.Float8), out), nil
	}
	matrix, exponents := scaledComoments(table, weights, n)
	for j, z := range eliminate(matrix) {
		b := math.Ldexp(z, exponents[k]-exponents[j])
		if out[j+1] = unsignedZero(b); !isFinite(out[j+1]) {
			return value.Datum{}, value.ErrFloatOverflow
		}
	}
	residual := new(big.Rat)
	for i, r := range table {
		rest := rational(r[k])
		for j := range k {
			rest.Sub(rest, new(big.Rat).Mul(rational(out[j+1]), rational(r[j])))
		}
		residual.Add(residual, times(rest, weights[i]))
	}
	intercept, _ := residual.Quo(residual, big.NewRat(n, 1)).Float64()
	if out[0] = unsignedZero(intercept); !isFinite(out[0]) {
		return value.Datum{}, value.ErrFloatOverflow
	}
	return value.NewArray(value.Of(value.Float8), out), nil
}

func unsignedZero(x float64) value.Datum {
	if x == 0 {
		x = 0
	}
	return value.NewFloat(value.Float8, x)
}

// scaledComoments returns the lower triangle of the co-moments of the columns, each rounded once.
// Column i is first divided by 2^exponents[i], which brings its diagonal entry into [1, 4).
func scaledComoments(
	table [][]value.Datum, weights []int64, n int64,
) (matrix [][]float64, exponents []int) {
	exact := func(i, j int) *big.Rat {
		list := make([]Input, len(table))
		for at, r := range table {
			list[at] = Input{r[i], r[j], weights[at]}
		}
		return comoment(list, n)
	}
	for i := range table[0] {
		own := exact(i, i) // its denominator is a power of two
		exponents = append(exponents, (own.Num().BitLen()-own.Denom().BitLen())>>1)
		line := make([]float64, i+1)
		for j := range line {
			c, by := exact(i, j), exponents[i]+exponents[j]
			scale := new(big.Rat).SetInt(new(big.Int).Lsh(big.NewInt(1), uint(max(by, -by))))
			if by > 0 {
				scale.Inv(scale)
			}
			line[j], _ = c.Mul(c, scale).Float64()
		}
		matrix = append(matrix, line)
	}
	return matrix, exponents
}

// eliminate solves the normal equations, whose right-hand side is the last row of a lower triangle,
// by symmetric Gaussian elimination without pivoting. It overwrites a.
func eliminate(a [][]float64) []float64 {
	k := len(a) - 1
	least := make([]float64, k)
	for j := range k {
		least[j] = float64(a[j][j] * CollinearShare)
	}
	for p := range k {
		for i := p + 1; i <= k && a[p][p] > least[p]; i++ {
			for j := p + 1; j <= i; j++ {
				a[i][j] = float64(a[i][j] - float64(float64(a[i][p]/a[p][p])*a[j][p]))
			}
		}
	}
	z := make([]float64, k)
	for p := k - 1; p >= 0; p-- {
		if a[p][p] > least[p] {
			rest := a[k][p]
			for j := p + 1; j < k; j++ {
				rest = float64(rest - float64(a[j][p]*z[j]))
			}
			z[p] = float64(rest / a[p][p])
		}
	}
	return z
}
