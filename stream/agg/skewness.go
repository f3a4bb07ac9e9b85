package agg

import (
	"encoding/binary"
	"math"
	"math/big"
	"math/bits"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

var _ = keep(&state{
	costly: true,
	make:   func(value.Type) Linear { return &grouped[cubes, *cubes]{} },
}, aggregates.Skewness)

// cubeZero is the bit position that represents 1 in a sum of cubes, as productZero is in a sum of
// products.
const cubeZero = sumZero + productZero

// cubes is the state of the skewness aggregate: the exact sums of x, x^2 and x^3.
type cubes struct {
	count, odd         int64 // odd counts the non-finite values
	sum, squared, cube limbs
}

func (s *cubes) sums() [3]*limbs { return [3]*limbs{&s.sum, &s.squared, &s.cube} }

func (s *cubes) reset() {
	s.count, s.odd = 0, 0
	for _, l := range s.sums() {
		l.reset()
	}
}

func (s *cubes) add(arg, _ *value.Vec, i int, w int64) {
	s.count += w
	x := arg.Floats[i]
	if !finite(x) {
		s.odd += w
		return
	}
	s.sum.addFloat(x, w)
	s.squared.addFloats(x, x, w)
	neg, mant, exp := split(x)
	hi, lo := bits.Mul64(mant, mant)
	p := times([4]uint64{lo, hi}, mant) // 159 bits
	s.cube.addProduct(neg != (w < 0), times([4]uint64{p[0], p[1], p[2]}, magnitude(w)),
		3*exp+cubeZero)
}

func (s *cubes) merge(o *cubes) {
	s.count, s.odd = s.count+o.count, s.odd+o.odd
	from := o.sums()
	for i, l := range s.sums() {
		l.merge(from[i])
	}
}

func (s *cubes) append(dst []byte) []byte {
	dst = binary.AppendVarint(binary.AppendVarint(dst, s.count), s.odd)
	for _, l := range s.sums() {
		dst = l.append(dst)
	}
	return dst
}

func (s *cubes) load(b []byte) []byte {
	s.count, b = cutVarint(b)
	s.odd, b = cutVarint(b)
	for _, l := range s.sums() {
		b = l.load(b)
	}
	return b
}

// result computes c / b^(3/2), where b = n*sum(x^2) - sum(x)^2 and c = n^2*sum(x^3) -
// 3n*sum(x)*sum(x^2) + 2*sum(x)^3. It takes the square root of the exact square of that quotient,
// so it rounds only twice: once before the root and once in it. The result is NULL if all values
// are equal.
func (s *cubes) result(_ aggregates.ID, t value.Type) (value.Datum, *value.Error) {
	if s.odd != 0 {
		return value.NewFloat(t.Kind, math.NaN()), nil
	}
	n, x, xx := big.NewInt(s.count), s.sum.big(), s.squared.big()
	b := new(big.Int).Mul(n, xx)
	b.Sub(b, new(big.Int).Mul(x, x))
	if b.Sign() == 0 {
		return value.Datum{}, nil
	}
	c := new(big.Int).Mul(new(big.Int).Mul(n, n), s.cube.big())
	mixed := new(big.Int).Mul(new(big.Int).Mul(n, x), xx)
	c.Sub(c, mixed.Mul(mixed, big.NewInt(3)))
	cubed := new(big.Int).Mul(new(big.Int).Mul(x, x), x)
	c.Add(c, cubed.Lsh(cubed, 1))
	r, err := ratio(new(big.Int).Mul(c, c), 0, new(big.Int).Mul(b, new(big.Int).Mul(b, b)))
	if err != nil {
		return value.Datum{}, err
	}
	return value.NewFloat(t.Kind, math.Copysign(math.Sqrt(r), float64(c.Sign()))), nil
}
