package value

import (
	"math"
	"math/big"
)

// The functions of floats first try an approximation in pairs, as Ziv proposed. If that shows how
// the true value rounds, it is the result. Otherwise, and for all special cases and errors, the
// function is computed in fixed point, which takes a hundred times as long.

func orExactly(a pair, exactly func(float64) (float64, *Error), f float64) (float64, *Error) {
	if r, ok := a.rounded(); ok {
		return r, nil
	}
	return exactly(f)
}

// approximator holds the constants of the approximations. Each series is cut where its terms fall
// below 2^-82 of its sum, and uses pairs for those above 2^-27.
type approximator struct {
	sinSeries, cosSeries, expSeries, atanhSeries, atanSeries polynomial

	halfPi, halfPiRest, degree, ln2, ln10 pair
	atans                                 [atanSteps + 1]pair
}

// atanSteps divides [0, 1] into the intervals of approximator.atans.
const atanSteps = 8

var approximate = newApproximator()

func newApproximator() *approximator {
	factorial := func(n int64) *big.Int { return new(big.Int).MulRange(1, n) }
	odd := func(i int64) *big.Int { return big.NewInt(2*i + 1) }
	x := &approximator{
		sinSeries:   taylor(12, 5, func(i int64) *big.Int { return factorial(2*i + 1) }),
		cosSeries:   taylor(13, 6, func(i int64) *big.Int { return factorial(2 * i) }),
		expSeries:   taylor(20, 8, factorial),
		atanhSeries: taylor(17, 6, odd),
		atanSeries:  taylor(11, 4, odd),
		halfPi:      pairOf(halfPi()),
		degree:      pairOf(new(big.Int).Quo(halfPi(), big.NewInt(90))),
		ln2:         pairOf(fixedLn2),
		ln10:        pairOf(fixedLn(bigTen, bigOne)),
	}
	rest := halfPi()
	x.halfPiRest = pairOf(rest.Sub(rest, fixedOf(x.halfPi.hi)))
	for i := range x.atans {
		x.atans[i] = pairOf(fixedAtan(big.NewInt(int64(i)), big.NewInt(atanSteps)))
	}
	return x
}

// angle is a number of quarter turns, and the rest in radians, of at most about an eighth of a
// turn.
type angle struct {
	quarters int
	rest     pair
}

// largestAngle bounds the arguments that are reduced here.
const largestAngle = 1 << 20

func radians(f float64) angle {
	if !moderate(f) || math.Abs(f) > largestAngle {
		return angle{rest: unknown}
	}
	x, k := approximate, math.Floor(float64(float64(f*(2/math.Pi))+0.5))
	rest := single(f).sub(exactProduct(k, x.halfPi.hi)).sub(x.halfPiRest.mul(single(k)))
	if k != 0 && math.Abs(rest.hi) < 0x1p-40 { // too few bits of pi are left
		rest = unknown
	}
	return angle{int(k), rest}
}

func degrees(f float64) angle {
	if math.Abs(f) < tinyAngle || !(math.Abs(f) < largestAngle) {
		return angle{rest: unknown}
	}
	k := math.Floor(float64(float64(f/90) + 0.5))
	return angle{int(k), exactSum(f, float64(-90*k)).mul(approximate.degree)}
}

func (a angle) sin() (r pair) {
	if square := a.rest.mul(a.rest).neg(); a.quarters&1 == 0 {
		r = approximate.sinSeries.at(square).mul(a.rest)
	} else {
		r = approximate.cosSeries.at(square)
	}
	if a.quarters&2 != 0 {
		return r.neg()
	}
	return r
}

func (a angle) cos() pair { return angle{a.quarters + 1, a.rest}.sin() }
func (a angle) tan() pair { return a.sin().div(a.cos()) }
func (a angle) cot() pair { return a.cos().div(a.sin()) }

// angleOf returns the angle of the point (x, y) in radians.
func angleOf(y, x pair) pair {
	c := approximate
	switch {
	case !moderate(y.hi) || !moderate(x.hi):
		return unknown
	case y.hi < 0:
		return angleOf(y.neg(), x).neg()
	case x.hi < 0:
		return c.halfPi.scaled(1).sub(angleOf(y, x.neg()))
	case y.hi > x.hi:
		return c.halfPi.sub(angleOf(x, y))
	}
	t := y.div(x)
	step := math.Floor(float64(float64(t.hi*atanSteps) + 0.5))
	near := single(float64(step / atanSteps))
	u := t.sub(near).div(single(1).add(t.mul(near))) // the tangent of the remaining angle
	return c.atans[int(step)].add(c.atanSeries.at(u.mul(u).neg()).mul(u))
}

// otherLeg returns sqrt(1 - f*f).
func otherLeg(f float64) pair { return exactSum(1, -f).mul(exactSum(1, f)).sqrt() }

// inDegrees is unknown for the tiny angles that the exact functions convert with plain floats.
func (a pair) inDegrees() pair {
	if math.Abs(a.hi) < 2*tinyAngle {
		return unknown
	}
	return a.div(approximate.degree)
}

// largestExponent keeps the results of exp moderate, and the error of its argument small.
const largestExponent = 256

func (a pair) exp() pair {
	if !(math.Abs(a.hi) < largestExponent) {
		return unknown
	}
	x, k := approximate, math.Floor(float64(float64(a.hi*math.Log2E)+0.5))
	return x.expSeries.at(a.sub(x.ln2.mul(single(k)))).scaled(int(k))
}

func (a pair) ln() pair {
	if a.hi < 0 || !moderate(a.hi) {
		return unknown
	}
	_, k := math.Frexp(float64(a.hi * (1 / math.Sqrt2)))
	x, m := approximate, a.scaled(-k) // between the roots of 1/2 and 2
	s := m.sub(single(1)).div(m.add(single(1)))
	return x.atanhSeries.at(s.mul(s)).mul(s.add(s)).add(x.ln2.mul(single(float64(k))))
}

// hyperbolic returns the argument of a function whose formula cancels near 0.
func hyperbolic(f float64) pair {
	if math.Abs(f) < 0x1p-8 || !moderate(f) {
		return unknown
	}
	return single(f)
}

// exponentials returns e^a + e^-a and e^a - e^-a.
func (a pair) exponentials() (sum, difference pair) {
	up := a.exp()
	down := single(1).div(up)
	return up.add(down), up.sub(down)
}

// withSignOf returns a for a positive f, and otherwise -a.
func (a pair) withSignOf(f float64) pair {
	if f < 0 {
		return a.neg()
	}
	return a
}

// FloatSin returns the sine of f radians. Infinities are 22003, here and for the other angles.
func FloatSin(f float64) (float64, *Error) { return orExactly(radians(f).sin(), exactSin, f) }

// FloatCos returns the cosine of f radians.
func FloatCos(f float64) (float64, *Error) { return orExactly(radians(f).cos(), exactCos, f) }

// FloatTan returns the tangent of f radians.
func FloatTan(f float64) (float64, *Error) { return orExactly(radians(f).tan(), exactTan, f) }

// FloatCot returns the cotangent of f radians, and an infinity for 0.
func FloatCot(f float64) (float64, *Error) { return orExactly(radians(f).cot(), exactCot, f) }

// FloatSind returns the sine of f degrees.
func FloatSind(f float64) (float64, *Error) { return orExactly(degrees(f).sin(), exactSind, f) }

// FloatCosd returns the cosine of f degrees.
func FloatCosd(f float64) (float64, *Error) { return orExactly(degrees(f).cos(), exactCosd, f) }

// FloatTand returns the tangent of f degrees, and an infinity at a pole.
func FloatTand(f float64) (float64, *Error) { return orExactly(degrees(f).tan(), exactTand, f) }

// FloatCotd returns the cotangent of f degrees, and an infinity at a pole.
func FloatCotd(f float64) (float64, *Error) { return orExactly(degrees(f).cot(), exactCotd, f) }

// FloatAsin returns the arc sine in radians; 22003 outside [-1, 1].
func FloatAsin(f float64) (float64, *Error) {
	return orExactly(angleOf(single(f), otherLeg(f)), exactAsin, f)
}

// FloatAcos returns the arc cosine in radians; 22003 outside [-1, 1].
func FloatAcos(f float64) (float64, *Error) {
	return orExactly(angleOf(otherLeg(f), single(f)), exactAcos, f)
}

// FloatAsind is FloatAsin in degrees.
func FloatAsind(f float64) (float64, *Error) {
	return orExactly(angleOf(single(f), otherLeg(f)).inDegrees(), exactAsind, f)
}

// FloatAcosd is FloatAcos in degrees.
func FloatAcosd(f float64) (float64, *Error) {
	return orExactly(angleOf(otherLeg(f), single(f)).inDegrees(), exactAcosd, f)
}

// FloatAtan2 returns the angle of the point (x, y) in radians, with the special cases of IEEE 754.
func FloatAtan2(y, x float64) (float64, *Error) {
	if r, ok := angleOf(single(y), single(x)).rounded(); ok {
		return r, nil
	}
	return exactAtan2(y, x)
}

// FloatAtan2d is FloatAtan2 in degrees.
func FloatAtan2d(y, x float64) (float64, *Error) {
	if r, ok := angleOf(single(y), single(x)).inDegrees().rounded(); ok {
		return r, nil
	}
	return exactAtan2d(y, x)
}

// FloatLn returns the natural logarithm.
func FloatLn(f float64) (float64, *Error) { return orExactly(single(f).ln(), exactLn, f) }

// FloatLog10 returns the logarithm to base 10.
func FloatLog10(f float64) (float64, *Error) {
	return orExactly(single(f).ln().div(approximate.ln10), exactLog10, f)
}

// FloatExp returns e^f; 22003 on overflow and underflow.
func FloatExp(f float64) (float64, *Error) { return orExactly(single(f).exp(), exactExp, f) }

// FloatCbrt returns the cube root.
func FloatCbrt(f float64) (float64, *Error) {
	return orExactly(single(math.Abs(f)).ln().div(single(3)).exp().withSignOf(f), exactCbrt, f)
}

// powerMagnitude returns f^g for a positive f.
func powerMagnitude(f, g float64) (float64, *Error) {
	a := exactProduct(f, f)
	if g != 2 {
		a = single(f).ln().mul(single(g)).exp()
	}
	if r, ok := a.rounded(); ok {
		return r, nil
	}
	return exactPower(f, g)
}

// FloatSinh returns the hyperbolic sine, or an infinity on overflow.
func FloatSinh(f float64) (float64, *Error) {
	_, difference := hyperbolic(f).exponentials()
	return orExactly(difference.scaled(-1), exactSinh, f)
}

// FloatCosh returns the hyperbolic cosine, or infinity on overflow.
func FloatCosh(f float64) (float64, *Error) {
	sum, _ := single(f).exponentials()
	return orExactly(sum.scaled(-1), exactCosh, f)
}

// FloatTanh returns the hyperbolic tangent.
func FloatTanh(f float64) (float64, *Error) {
	sum, difference := hyperbolic(f).exponentials()
	return orExactly(difference.div(sum), exactTanh, f)
}

// FloatAsinh returns the inverse hyperbolic sine.
func FloatAsinh(f float64) (float64, *Error) {
	a := hyperbolic(math.Abs(f))
	return orExactly(a.mul(a).add(single(1)).sqrt().add(a).ln().withSignOf(f), exactAsinh, f)
}

// FloatAcosh returns the inverse hyperbolic cosine; 22003 below 1.
func FloatAcosh(f float64) (float64, *Error) {
	if f < 1 {
		return 0, errFloatInput
	}
	root := exactSum(f, -1).mul(exactSum(f, 1)).sqrt()
	return orExactly(root.add(single(f)).ln(), exactAcosh, f)
}

// FloatAtanh returns the inverse hyperbolic tangent; 22003 outside [-1, 1].
func FloatAtanh(f float64) (float64, *Error) {
	a := hyperbolic(f)
	return orExactly(single(1).add(a).div(single(1).sub(a)).ln().scaled(-1), exactAtanh, f)
}
