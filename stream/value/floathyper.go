package value

import (
	"math"
	"math/big"
)

// farHyper is a magnitude of f beyond which e^f is far outside the range of float8.
const farHyper = 1000

// expPair returns e^f and e^-f in fixed point, for |f| up to farHyper.
func expPair(f float64) (up, down *big.Int) {
	m, k := fixedExp(floatFixed(math.Abs(f)))
	up = m.Lsh(m, uint(max(k, 0)))
	down = new(big.Int).Quo(new(big.Int).Lsh(fixedOne, fracBits), up)
	if f < 0 {
		up, down = down, up
	}
	return up, down
}

func exactSinh(f float64) (float64, *Error) {
	switch {
	case f != f || math.Abs(f) < tinyAngle:
		return f, nil
	case math.Abs(f) > farHyper:
		return math.Inf(int(math.Copysign(1, f))), nil
	}
	up, down := expPair(f)
	return fixedFloat(up.Sub(up, down), -1), nil
}

func exactCosh(f float64) (float64, *Error) {
	switch {
	case f != f:
		return f, nil
	case math.Abs(f) > farHyper:
		return math.Inf(1), nil
	}
	up, down := expPair(f)
	return fixedFloat(up.Add(up, down), -1), nil
}

func exactTanh(f float64) (float64, *Error) {
	switch {
	case f != f || math.Abs(f) < tinyAngle:
		return f, nil
	case math.Abs(f) > 50:
		return math.Copysign(1, f), nil
	}
	up, down := expPair(f)
	sum := new(big.Int).Add(up, down)
	return quotient(up.Sub(up, down), sum), nil
}

// fixedOf converts a finite f to fixed point.
func fixedOf(f float64) *big.Int {
	p, e := floatFraction(f)
	if e += fracBits; e >= 0 {
		return p.Lsh(p, uint(e))
	}
	return p.Rsh(p, uint(-e))
}

// lnWithRoot returns ln(f + sqrt(f*f + c)).
func lnWithRoot(f float64, c int64) float64 {
	x := fixedOf(f)
	root := new(big.Int).Mul(x, x)
	root.Add(root, new(big.Int).Lsh(new(big.Int).Mul(fixedOne, big.NewInt(c)), fracBits))
	return fixedFloat(fixedLn(x.Add(x, root.Sqrt(root)), fixedOne), 0)
}

func exactAsinh(f float64) (float64, *Error) {
	if f != f || math.IsInf(f, 0) || math.Abs(f) < tinyAngle {
		return f, nil
	}
	return math.Copysign(lnWithRoot(math.Abs(f), 1), f), nil
}

func exactAcosh(f float64) (float64, *Error) {
	if f < 1 {
		return 0, errFloatInput
	}
	if f != f || math.IsInf(f, 0) {
		return f, nil
	}
	return lnWithRoot(f, -1), nil
}

func exactAtanh(f float64) (float64, *Error) {
	switch {
	case f < -1 || f > 1:
		return 0, errFloatInput
	case f == 1 || f == -1:
		return math.Inf(int(f)), nil
	case f != f || math.Abs(f) < tinyAngle:
		return f, nil
	}
	x := fixedOf(math.Abs(f))
	ln := fixedLn(new(big.Int).Add(fixedOne, x), new(big.Int).Sub(fixedOne, x))
	return math.Copysign(fixedFloat(ln, -1), f), nil
}
