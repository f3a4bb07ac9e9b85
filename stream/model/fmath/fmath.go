package fmath

import "math"

// ln 2 in two parts. The first has trailing zero bits, so its product with an exponent is exact.
const (
	ln2High = 0x1.62e42feep-1
	ln2Low  = 0x1.a39ef35793c76p-33
)

// inverseFactorials holds 1/2! to 1/13!.
var inverseFactorials = [...]float64{
	1. / 2, 1. / 6, 1. / 24, 1. / 120, 1. / 720, 1. / 5040, 1. / 40320, 1. / 362880,
	1. / 3628800, 1. / 39916800, 1. / 479001600, 1. / 6227020800,
}

// expm1Small returns e^r - 1 for |r| <= 0.35, by Taylor's series.
func expm1Small(r float64) float64 {
	p := 0.0
	for i := len(inverseFactorials) - 1; i >= 0; i-- {
		p = float64(float64(p*r) + inverseFactorials[i])
	}
	return float64(r + float64(float64(r*r)*p))
}

// Exp returns e^x. It is 0 below -708 and infinite above 709, so it is never subnormal.
func Exp(x float64) float64 {
	switch {
	case math.IsNaN(x):
		return x
	case x < -708:
		return 0
	case x > 709:
		return math.Inf(1)
	}
	k := math.Floor(float64(float64(x*math.Log2E) + 0.5))
	r := float64(float64(x-float64(k*ln2High)) - float64(k*ln2Low))
	return float64(float64(1+expm1Small(r)) * math.Float64frombits(uint64(int64(k)+1023)<<52))
}

// lnRatio returns ln((1+s) / (1-s)) for |s| <= 0.2.
func lnRatio(s float64) float64 {
	square, p := float64(s*s), 0.0
	for n := 23.0; n > 0; n = float64(n - 2) {
		p = float64(float64(p*square) + float64(2/n))
	}
	return float64(s * p)
}

// Ln returns the natural logarithm of x.
func Ln(x float64) float64 {
	switch {
	case x == 0:
		return math.Inf(-1)
	case x < 0:
		return math.NaN()
	case math.IsNaN(x) || math.IsInf(x, 1):
		return x
	}
	m, e := math.Frexp(x)
	if m < 0.75 {
		m, e = float64(m+m), e-1
	}
	k := float64(e)
	s := float64(float64(m-1) / float64(m+1))
	return float64(float64(k*ln2High) + float64(lnRatio(s)+float64(k*ln2Low)))
}

// Sigmoid returns 1 / (1 + e^-x).
func Sigmoid(x float64) float64 { return float64(1 / float64(1+Exp(-x))) }

// Softplus returns ln(1 + e^x).
func Softplus(x float64) float64 {
	e := Exp(-math.Abs(x))
	if e < 0.25 {
		return float64(max(x, 0) + lnRatio(float64(e/float64(2+e))))
	}
	return float64(max(x, 0) + Ln(float64(1+e)))
}

// Tanh returns the hyperbolic tangent of x.
func Tanh(x float64) float64 {
	if math.Abs(x) < 0.17 {
		e := expm1Small(float64(x + x))
		return float64(e / float64(e+2))
	}
	return math.Copysign(float64(1-float64(2/float64(Exp(math.Abs(float64(x+x)))+1))), x)
}

// Erf returns the error function of x, by a series whose terms all have the same sign.
func Erf(x float64) float64 {
	if math.Abs(x) >= 6 {
		return math.Copysign(1, x)
	}
	square := float64(x * x)
	sum, term := x, x
	for n := 3.0; math.Abs(term) > float64(math.Abs(sum)*0x1p-54); n = float64(n + 2) {
		term = float64(term * float64(float64(square+square)/n))
		sum = float64(sum + term)
	}
	return float64(float64(sum*Exp(-square)) * (2 / math.SqrtPi))
}

// Softmax replaces scores by probabilities.
func Softmax(x []float64) {
	top, sum := math.Inf(-1), 0.0
	for _, v := range x {
		top = max(top, v)
	}
	for i, v := range x {
		x[i] = Exp(float64(v - top))
		sum = float64(sum + x[i])
	}
	for i := range x {
		x[i] = float64(x[i] / sum)
	}
}
