package value

import (
	"math"
	"math/big"
)

// pair is a double-double: the sum of two floats, of which lo is below the last bit of hi. It has
// about 104 bits. Every product is converted, so that no compiler fuses it with an addition.
type pair struct{ hi, lo float64 }

// unknown stands for a result outside the domain of an approximation. Like NaN, it propagates.
var unknown = single(math.NaN())

func single(f float64) pair { return pair{f, 0} }

// pairOf returns the pair nearest to a number in fixed point.
func pairOf(fixed *big.Int) pair {
	hi := fixedFloat(fixed, 0)
	return pair{hi, fixedFloat(new(big.Int).Sub(fixed, fixedOf(hi)), 0)}
}

// exactSum is Knuth's TwoSum.
func exactSum(a, b float64) pair {
	s := float64(a + b)
	fromB := float64(s - a)
	return pair{s, float64(float64(a-float64(s-fromB)) + float64(b-fromB))}
}

// normalized is exactSum for |a| >= |b|.
func normalized(a, b float64) pair {
	s := float64(a + b)
	return pair{s, float64(b - float64(s-a))}
}

// halves splits a float into two of 26 bits, whose products are exact.
func halves(a float64) (hi, lo float64) {
	c := float64(a * (1<<27 + 1))
	hi = float64(c - float64(c-a))
	return hi, float64(a - hi)
}

// exactProduct is Dekker's product.
func exactProduct(a, b float64) pair {
	p := float64(a * b)
	ah, al := halves(a)
	bh, bl := halves(b)
	rest := float64(float64(float64(ah*bh)-p) + float64(ah*bl))
	return pair{p, float64(float64(rest+float64(al*bh)) + float64(al*bl))}
}

func (a pair) neg() pair { return pair{-a.hi, -a.lo} }

// add keeps its relative accuracy even if the operands cancel.
func (a pair) add(b pair) pair {
	s, t := exactSum(a.hi, b.hi), exactSum(a.lo, b.lo)
	s = normalized(s.hi, float64(s.lo+t.hi))
	return normalized(s.hi, float64(s.lo+t.lo))
}

func (a pair) sub(b pair) pair { return a.add(b.neg()) }

func (a pair) mul(b pair) pair {
	p := exactProduct(a.hi, b.hi)
	return normalized(p.hi, float64(p.lo+float64(float64(a.hi*b.lo)+float64(a.lo*b.hi))))
}

func (a pair) div(b pair) pair {
	q := float64(a.hi / b.hi)
	return normalized(q, float64(a.sub(b.mul(single(q))).hi/b.hi))
}

// sqrt is unknown for 0.
func (a pair) sqrt() pair {
	r := math.Sqrt(a.hi)
	return normalized(r, float64(a.sub(exactProduct(r, r)).hi/float64(r+r)))
}

// scaled multiplies by 2^k.
func (a pair) scaled(k int) pair { return pair{math.Ldexp(a.hi, k), math.Ldexp(a.lo, k)} }

// polynomial has its coefficients in ascending order. Those from exact on belong to terms so small
// that the error of plain floats does not matter.
type polynomial struct {
	coefficients []pair
	exact        int
}

// taylor returns the polynomial of n terms whose coefficients are 1 / divisor(i).
func taylor(n, exact int, divisor func(i int64) *big.Int) polynomial {
	p := polynomial{exact: exact}
	for i := range int64(n) {
		p.coefficients = append(p.coefficients, pairOf(new(big.Int).Quo(fixedOne, divisor(i))))
	}
	return p
}

func (p *polynomial) at(x pair) pair {
	var sum pair
	for i := len(p.coefficients) - 1; i >= p.exact; i-- {
		sum.hi = float64(float64(sum.hi*x.hi) + p.coefficients[i].hi)
	}
	for i := p.exact - 1; i >= 0; i-- {
		// The coefficient is larger than the rest, so nothing cancels.
		rest, c := sum.mul(x), p.coefficients[i]
		sum = normalized(c.hi, rest.hi)
		sum = normalized(sum.hi, float64(sum.lo+float64(c.lo+rest.lo)))
	}
	return sum
}

const (
	// pairError bounds the relative error of every approximation, with a wide margin.
	pairError = 0x1p-64
	// Between these magnitudes, no part of a product of two pairs underflows or overflows.
	smallestPair, largestPair = 0x1p-400, 0x1p400
)

// rounded returns the float nearest to the number that a approximates. ok is false if the error
// leaves that in doubt, which happens once in a thousand times.
func (a pair) rounded() (_ float64, ok bool) {
	margin := float64(a.hi * pairError)
	return a.hi, moderate(a.hi) && float64(a.hi+float64(a.lo+margin)) == a.hi &&
		float64(a.hi+float64(a.lo-margin)) == a.hi
}

func moderate(f float64) bool { return math.Abs(f) > smallestPair && math.Abs(f) < largestPair }
