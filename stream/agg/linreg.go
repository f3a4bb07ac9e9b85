package agg

import (
	"encoding/binary"
	"math"
	"math/big"
	"slices"

	"weir/internal/invariant"
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var _ = keep(&state{make: func(value.Type) Linear { return &regression{} }}, aggregates.Linreg)

// sumBytes is the memory that is charged for each sum of a group that a step touches.
const sumBytes = 64

// regression is the Linear of linreg. It charges for its sums, since their number grows with the
// square of the number of features.
type regression struct {
	grouped[normalEquations, *normalEquations]
	call Call
}

// Reset implements Linear. It releases the memory of the previous step's groups, so that each step
// pays for all that it holds.
func (l *regression) Reset(groups int) {
	if len(l.local) > 1 {
		l.local = nil
	}
	l.grouped.Reset(groups)
}

// Add implements Linear.
func (l *regression) Add(in *Input) {
	for i, g := range in.Of {
		if in.takes(i) {
			if l.local[g].width == 0 {
				l.call.charge(0, sumBytes*sumCount(value.ArrayLen(in.Extra.Datum(i))+1))
			}
			l.AddRow(in.Arg, in.Extra, i, in.weight(i), g)
		}
	}
}

// AddRow implements Linear.
func (l *regression) AddRow(arg, extra *value.Vec, i int, w int64, g int32) {
	l.call.chargeRows(sumCount(value.ArrayLen(extra.Datum(i)) + 1))
	l.local[g].add(arg, extra, i, w)
}

// Result implements Linear.
func (l *regression) Result(f aggregates.ID, t value.Type) (value.Datum, *value.Error) {
	if l.now.count != 0 {
		l.call.chargeResults(sumCount(l.now.width))
	}
	return l.now.result(f, t)
}

// normalEquations is the state of linreg. Its columns are the features, then the target.
type normalEquations struct {
	count, odd int64 // odd: rows with a value that is not finite, which are in no sum
	width      int   // number of columns; 0 until the first row
	// sums has the sum of each column, then the lower triangle of the sums of products, row by row.
	sums []limbs
}

func sumCount(width int) int64 { return int64(width + width*(width+1)/2) }

func (s *normalEquations) reset() { s.count, s.odd, s.width, s.sums = 0, 0, 0, s.sums[:0] }

func (s *normalEquations) widen(width int) {
	if s.width != 0 {
		invariant.Check(s.width == width, "the rows of linreg differ in their number of features")
		return
	}
	n := int(sumCount(width))
	s.width, s.sums = width, slices.Grow(s.sums, n)[:n]
	for i := range s.sums {
		s.sums[i].reset()
	}
}

func (s *normalEquations) add(arg, extra *value.Vec, i int, w int64) {
	var room [aggregates.MaxFeatures + 1]float64
	row := room[:0]
	for _, d := range value.ArrayElems(extra.Datum(i)) {
		if d.IsNull() {
			return
		}
		row = append(row, d.F)
	}
	row = append(row, arg.Floats[i])
	s.widen(len(row))
	s.count += w
	if slices.ContainsFunc(row, func(x float64) bool { return !finite(x) }) {
		s.odd += w
		return
	}
	at := s.width
	for j, x := range row {
		s.sums[j].addFloat(x, w)
		for _, y := range row[:j+1] {
			s.sums[at].addFloats(x, y, w)
			at++
		}
	}
}

func (s *normalEquations) merge(o *normalEquations) {
	if o.width == 0 {
		return
	}
	s.widen(o.width)
	s.count, s.odd = s.count+o.count, s.odd+o.odd
	for i := range s.sums {
		s.sums[i].merge(&o.sums[i])
	}
}

func (s *normalEquations) append(dst []byte) []byte {
	if dst = binary.AppendVarint(dst, s.count); s.count == 0 {
		return dst
	}
	dst = binary.AppendVarint(binary.AppendVarint(dst, s.odd), int64(s.width))
	for i := range s.sums {
		dst = s.sums[i].append(dst)
	}
	return dst
}

func (s *normalEquations) load(b []byte) []byte {
	if s.count, b = cutVarint(b); s.count == 0 {
		return b
	}
	s.odd, b = cutVarint(b)
	width, b := cutVarint(b)
	s.widen(int(width))
	for i := range s.sums {
		b = s.sums[i].load(b)
	}
	return b
}

// result centres the sums exactly, so a large mean costs no precision, and solves for the slopes in
// floating point. The intercept is exact for those slopes, and rounded once.
func (s *normalEquations) result(aggregates.ID, value.Type) (value.Datum, *value.Error) {
	if s.count == 0 {
		return value.Datum{}, nil
	}
	out := slices.Repeat([]value.Datum{float8(math.NaN())}, s.width)
	if s.odd != 0 {
		return value.NewArray(value.Of(value.Float8), out), nil
	}
	k := s.width - 1
	totals := make([]*big.Int, s.width)
	for i := range totals {
		totals[i] = s.sums[i].big()
	}
	matrix, exponents := s.comoments(totals)
	rest, term := new(big.Int).Lsh(totals[k], sumZero), new(big.Int)
	for j, z := range solveLDL(matrix) {
		slope := math.Ldexp(z, exponents[k]-exponents[j])
		if !finite(slope) {
			return value.Datum{}, value.ErrFloatOverflow
		}
		var exact limbs
		exact.addFloat(slope, 1)
		rest.Sub(rest, term.Mul(exact.big(), totals[j]))
		out[j+1] = float8(slope)
	}
	intercept, err := ratio(rest, -productZero, big.NewInt(s.count))
	if err != nil {
		return value.Datum{}, err
	}
	out[0] = float8(intercept)
	return value.NewArray(value.Of(value.Float8), out), nil
}

// comoments returns the lower triangle of n*sum(xy) - sum(x)*sum(y), with column i divided by
// 2^exponents[i] so that the diagonal is 0 or in [1, 4). No entry can then overflow.
func (s *normalEquations) comoments(totals []*big.Int) (matrix [][]float64, exponents []int) {
	matrix, exponents = make([][]float64, s.width), make([]int, s.width)
	products := s.sums[s.width:]
	n, one, term := big.NewInt(s.count), big.NewInt(1), new(big.Int)
	for i := range matrix {
		matrix[i] = make([]float64, i+1)
		for j := i; j >= 0; j-- {
			c := products[j].big()
			c.Sub(c.Mul(c, n), term.Mul(totals[i], totals[j]))
			if j == i {
				exponents[i] = (c.BitLen() - 1) >> 1
			}
			matrix[i][j], _ = ratio(c, -exponents[i]-exponents[j], one)
		}
		products = products[i+1:]
	}
	return matrix, exponents
}

// solveLDL solves the normal equations by the LDLᵀ factorisation, row by row and without pivoting.
// a is their lower triangle with the right-hand side as its last row, and becomes LD. A feature
// whose pivot is too small depends on those before it, and gets the coefficient 0.
func solveLDL(a [][]float64) []float64 {
	k := len(a) - 1
	kept := make([]bool, k+1)
	for i, row := range a {
		least := float64(row[i] * aggregates.CollinearShare)
		for p := range i {
			if !kept[p] {
				continue
			}
			factor := float64(row[p] / a[p][p])
			for j := p + 1; j <= i; j++ {
				row[j] = float64(row[j] - float64(factor*a[j][p]))
			}
		}
		kept[i] = row[i] > least
	}
	z := make([]float64, k)
	for p := k - 1; p >= 0; p-- {
		if !kept[p] {
			continue
		}
		z[p] = a[k][p]
		for j := p + 1; j < k; j++ {
			z[p] = float64(z[p] - float64(a[j][p]*z[j]))
		}
		z[p] = float64(z[p] / a[p][p])
	}
	return z
}

// float8 returns x without the sign of a zero.
func float8(x float64) value.Datum {
	if x == 0 {
		x = 0
	}
	return value.NewFloat(value.Float8, x)
}
