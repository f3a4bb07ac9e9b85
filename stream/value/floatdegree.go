package value

import (
	"math"
	"math/big"
)

// Argument reduction for angles in degrees is exact, so the sine, cosine and tangent of multiples
// of 90 degrees are exact too.

// quarters splits a finite angle f into its quadrant and the remainder in degrees, in fixed point.
func quarters(f float64) (n int, rest *big.Int) {
	x := new(big.Float).SetPrec(2 * fracBits).SetFloat64(math.Mod(f, 360))
	x.SetMantExp(x, fracBits)
	r, _ := x.Int(nil)
	quarter := new(big.Int).Mul(big.NewInt(90), fixedOne)
	q, r := new(big.Int).DivMod(r, quarter, r)
	return int(q.Int64()) & 3, r
}

// sinCosDegrees returns the sine and the cosine of a finite f in fixed point.
func sinCosDegrees(f float64) (sin, cos *big.Int) {
	n, r := quarters(f)
	if r.Sign() == 0 {
		sin, cos = new(big.Int), new(big.Int).Set(fixedOne)
	} else {
		r.Mul(r, new(big.Int).Rsh(fixedPi, piBits-fracBits)).Rsh(r, fracBits)
		sin, cos = seriesSinCos(r.Quo(r, big.NewInt(180)))
	}
	switch n {
	case 1:
		sin, cos = cos, sin.Neg(sin)
	case 2:
		sin, cos = sin.Neg(sin), cos.Neg(cos)
	case 3:
		sin, cos = cos.Neg(cos), sin
	}
	return sin, cos
}

// ofDegrees applies op to the sine and cosine of f degrees. It fails with SQLSTATE 22003 if f is
// infinite.
func ofDegrees(f float64, op func(sin, cos *big.Int) float64) (float64, *Error) {
	if math.IsInf(f, 0) {
		return 0, errFloatInput
	}
	if f != f {
		return f, nil
	}
	sin, cos := sinCosDegrees(f)
	return op(sin, cos), nil
}

func exactSind(f float64) (float64, *Error) {
	if f != 0 && math.Abs(f) < tinyAngle {
		return float64(f * (math.Pi / 180)), nil
	}
	return ofDegrees(f, func(sin, _ *big.Int) float64 { return fixedFloat(sin, 0) })
}

func exactCosd(f float64) (float64, *Error) {
	return ofDegrees(f, func(_, cos *big.Int) float64 { return fixedFloat(cos, 0) })
}

func exactTand(f float64) (float64, *Error) {
	if f != 0 && math.Abs(f) < tinyAngle {
		return float64(f * (math.Pi / 180)), nil
	}
	return ofDegrees(f, func(sin, cos *big.Int) float64 { return quotient(sin, cos) })
}

func exactCotd(f float64) (float64, *Error) {
	if f != 0 && math.Abs(f) < tinyAngle {
		return float64(1 / float64(f*(math.Pi/180))), nil
	}
	return ofDegrees(f, func(sin, cos *big.Int) float64 { return quotient(cos, sin) })
}

// quotient returns p/q, or an infinity with the sign of p if q is 0.
func quotient(p, q *big.Int) float64 {
	if q.Sign() == 0 {
		return math.Inf(p.Sign())
	}
	return fixedFloat(new(big.Int).Quo(new(big.Int).Lsh(p, fracBits), q), 0)
}

// inDegrees converts a fixed-point angle from radians to degrees.
func inDegrees(angle *big.Int) float64 {
	angle.Mul(angle, big.NewInt(180)).Lsh(angle, fracBits)
	return fixedFloat(angle.Quo(angle, new(big.Int).Rsh(fixedPi, piBits-fracBits)), 0)
}

func exactAsind(f float64) (float64, *Error) {
	switch {
	case f != f:
		return f, nil
	case f < -1 || f > 1:
		return 0, errFloatInput
	case math.Abs(f) < tinyAngle:
		return float64(f * (180 / math.Pi)), nil
	}
	return math.Copysign(inDegrees(fixedAtan(floatFixed(math.Abs(f)), complement(f))), f), nil
}

func exactAcosd(f float64) (float64, *Error) {
	if f != f {
		return f, nil
	}
	if f < -1 || f > 1 {
		return 0, errFloatInput
	}
	angle := fixedAtan(complement(f), floatFixed(math.Abs(f)))
	if f < 0 {
		angle.Sub(new(big.Int).Lsh(halfPi(), 1), angle)
	}
	return inDegrees(angle), nil
}

// FloatAtand returns the arc tangent in degrees.
func FloatAtand(f float64) (float64, *Error) { return FloatAtan2d(f, 1) }

func exactAtan2d(y, x float64) (float64, *Error) {
	angle, err := exactAtan2(y, x)
	if err != nil || angle != angle || math.Abs(angle) < tinyAngle {
		return float64(angle * (180 / math.Pi)), err
	}
	a, b := math.Abs(y), math.Abs(x)
	switch { // replace infinities with finite values that give the same angle
	case math.IsInf(a, 0) && math.IsInf(b, 0):
		a, b = 1, 1
	case math.IsInf(a, 0):
		a, b = 1, 0
	case math.IsInf(b, 0):
		a, b = 0, 1
	}
	if a == 0 {
		b = 1
	}
	part := fixedAtan(exactPair(a, b))
	if math.Signbit(x) {
		part.Sub(new(big.Int).Lsh(halfPi(), 1), part)
	}
	return math.Copysign(inDegrees(part), y), nil
}
