package value

import (
	"math/big"
	"strings"
)

// The operations in this file give the results of PostgreSQL 15's numeric.c, or ErrNumericLimit.
// For narrow operands they first try the 38-digit operation, whose result is exact if it has the
// full scale.

// maxDisplayScale is PostgreSQL's NUMERIC_MAX_DISPLAY_SCALE: the greatest scale of an inexact
// result.
const maxDisplayScale = 1000

// resultScale returns the scale of an inexact result: at least minSigDigits significant digits, at
// least the scale of each operand, and at most maxDisplayScale.
func resultScale(weight int, operands ...Decimal) int {
	scale := max(minSigDigits-weight, 0)
	for _, d := range operands {
		scale = max(scale, d.DisplayScale())
	}
	return min(scale, maxDisplayScale)
}

// at returns the coefficient of a finite value at a scale that is at least its own.
func (d Decimal) at(scale int) *big.Int {
	n := d.BigInt()
	if up := scale - d.DisplayScale(); up > 0 {
		n.Mul(n, bigPow10(up))
	}
	return n
}

// aligned returns the coefficients of finite values at the greater of their scales.
func aligned(d, e Decimal) (a, b *big.Int, scale int) {
	scale = max(d.DisplayScale(), e.DisplayScale())
	return d.at(scale), e.at(scale), scale
}

// roundedQuotient returns a * 10^exp / b, rounded half away from zero.
func roundedQuotient(a, b *big.Int, exp int) *big.Int {
	n, m := new(big.Int).Abs(a), new(big.Int).Abs(b)
	if exp >= 0 {
		n.Mul(n, bigPow10(exp))
	} else {
		m.Mul(m, bigPow10(-exp))
	}
	n.Lsh(n, 1).Add(n, m).Quo(n, m.Lsh(m, 1))
	if a.Sign()*b.Sign() < 0 {
		n.Neg(n)
	}
	return n
}

// Add returns d + e at the greater of their scales.
func (d Decimal) Add(e Decimal) (Decimal, *Error) {
	if d.Scale == e.Scale && d.small() && e.small() {
		return Decimal{Coef: d.Coef.Add(e.Coef), Scale: d.Scale}, nil
	}
	switch {
	case !d.IsWide() && !e.IsWide():
		if r, err := d.Add38(e); err == nil && r.Scale == max(d.Scale, e.Scale) {
			return r, nil
		}
	case d.IsNaN() || e.IsNaN() || d.IsInf()*e.IsInf() < 0:
		return numericNaN, nil
	case !d.IsFinite() || !e.IsFinite():
		return NumericInf(d.IsInf() + e.IsInf()), nil
	}
	a, b, scale := aligned(d, e)
	return DecimalFromBig(a.Add(a, b), scale)
}

// Sub returns d - e at the greater of their scales.
func (d Decimal) Sub(e Decimal) (Decimal, *Error) { return d.Add(e.Neg()) }

// Mul returns d * e at the sum of their scales.
func (d Decimal) Mul(e Decimal) (Decimal, *Error) {
	scale := int(d.Scale) + int(e.Scale)
	switch {
	case d.small() && e.small() && scale <= MaxPrecision:
		return Decimal{Coef: mulInt64(int64(d.Coef.Lo), int64(e.Coef.Lo)), Scale: uint8(scale)}, nil
	case !d.IsWide() && !e.IsWide():
		if r, err := d.Mul38(e); err == nil && int(r.Scale) == scale {
			return r, nil
		}
	case d.IsFinite() && e.IsFinite():
	case d.IsNaN() || e.IsNaN() || d.Sign()*e.Sign() == 0:
		return numericNaN, nil
	default:
		return NumericInf(d.Sign() * e.Sign()), nil
	}
	a := d.BigInt()
	return DecimalFromBig(a.Mul(a, e.BigInt()), d.DisplayScale()+e.DisplayScale())
}

// divSpecial returns the quotient if the divisor is zero or an operand is not finite.
func divSpecial(d, e Decimal) (Decimal, *Error) {
	switch {
	case d.IsNaN() || e.IsNaN() || !d.IsFinite() && !e.IsFinite():
		return numericNaN, nil
	case e.Sign() == 0:
		return Decimal{}, ErrDivisionByZero
	case d.IsFinite():
		return Decimal{}, nil
	}
	return NumericInf(d.Sign() * e.Sign()), nil
}

// Div returns d / e with PostgreSQL's result scale.
func (d Decimal) Div(e Decimal) (Decimal, *Error) {
	if e.Sign() == 0 || !d.IsFinite() || !e.IsFinite() {
		return divSpecial(d, e)
	}
	scale := min(divScale(d, e), maxDisplayScale)
	if !d.IsWide() && !e.IsWide() {
		if r, err := d.divAt(e, scale); err == nil && int(r.Scale) == scale {
			return r, nil
		}
	}
	exp := scale - d.DisplayScale() + e.DisplayScale()
	return DecimalFromBig(roundedQuotient(d.BigInt(), e.BigInt(), exp), scale)
}

// Quotient returns d / e truncated towards zero to an integer.
func (d Decimal) Quotient(e Decimal) (Decimal, *Error) {
	if e.Sign() == 0 || !d.IsFinite() || !e.IsFinite() {
		return divSpecial(d, e)
	}
	if !d.IsWide() && !e.IsWide() {
		if r, err := d.Quotient38(e); err == nil {
			return r, nil
		}
	}
	a, b, _ := aligned(d, e)
	return DecimalFromBig(a.Quo(a, b), 0)
}

// Mod returns the remainder of d / e truncated towards zero; it has d's sign.
func (d Decimal) Mod(e Decimal) (Decimal, *Error) {
	switch {
	case d.IsNaN() || e.IsNaN():
		return numericNaN, nil
	case e.Sign() == 0:
		return Decimal{}, ErrDivisionByZero
	case !d.IsWide() && !e.IsWide(): // it is below both operands, one of which keeps its scale
		a, b, scale := align(d, e)
		_, r := a.div(b)
		return fitDecimal(d.Coef.Hi < 0, r, scale)
	case !d.IsFinite():
		return numericNaN, nil
	case !e.IsFinite():
		return d, nil
	}
	a, b, scale := aligned(d, e)
	return DecimalFromBig(a.Rem(a, b), scale)
}

// Round rounds half away from zero to scale digits after the point; a negative scale rounds
// before the point. The result has that scale, or 0.
func (d Decimal) Round(scale int) (Decimal, *Error) { return d.toScale(scale, true) }

// Trunc cuts to scale digits after the point, towards zero.
func (d Decimal) Trunc(scale int) (Decimal, *Error) { return d.toScale(scale, false) }

// toScale works on digits, in linear time, because decoders call it.
func (d Decimal) toScale(scale int, round bool) (Decimal, *Error) {
	switch {
	case !d.IsFinite() || scale == d.DisplayScale():
		return d, nil
	case scale > MaxNumericDigits:
		return Decimal{}, ErrNumericLimit
	case !d.IsWide() && -MaxPrecision <= scale && scale <= MaxPrecision:
		if r, err := d.rescale(scale, round); err == nil && int(r.Scale) == max(scale, 0) {
			return r, nil
		}
	}
	digits, drop := d.coefficient(), d.DisplayScale()-scale
	switch keep := len(digits) - drop; {
	case drop < 0:
		digits += strings.Repeat("0", -drop)
	case keep >= 0 && round && digits[keep] >= '5':
		head := strings.TrimRight("0"+digits[:keep], "9")
		last := len(head) - 1
		digits = head[:last] + string(head[last]+1) + strings.Repeat("0", keep-last)
	default:
		digits = digits[:max(keep, 0)]
	}
	return DecimalFromDigits(d.Sign() < 0, digits, scale)
}

// trimWide is Trim for a wide value.
func (d Decimal) trimWide() Decimal {
	_, fraction, _ := strings.Cut(d.wide.Value(), ".")
	d, _ = d.Trunc(len(strings.TrimRight(fraction, "0"))) // it only gets shorter
	return d
}

// MinScale returns the least scale that holds d.
func (d Decimal) MinScale() int { return d.Trim().DisplayScale() }

// isInteger reports whether d has no fraction.
func (d Decimal) isInteger() bool { return d.MinScale() == 0 }

// GCD returns the greatest common divisor, at the greater of the scales.
func (d Decimal) GCD(e Decimal) (Decimal, *Error) {
	if !d.IsFinite() || !e.IsFinite() {
		return numericNaN, nil
	}
	a, b, scale := aligned(d, e)
	return DecimalFromBig(a.GCD(nil, nil, a, b), scale)
}

// LCM returns the least common multiple, at the greater of the scales.
func (d Decimal) LCM(e Decimal) (Decimal, *Error) {
	if !d.IsFinite() || !e.IsFinite() {
		return numericNaN, nil
	}
	a, b, scale := aligned(d, e)
	if a.Sign() != 0 {
		a.Quo(a, new(big.Int).GCD(nil, nil, a, b))
	}
	return DecimalFromBig(a.Mul(a, b).Abs(a), scale)
}

// Factorial returns n!.
func Factorial(n int64) (Decimal, *Error) {
	switch {
	case n < 0:
		return Decimal{}, errFactorial
	case n > MaxNumericDigits/2: // most factors add three digits
		return Decimal{}, ErrNumericLimit
	}
	return DecimalFromBig(new(big.Int).MulRange(1, n), 0)
}

// Bucket returns the bucket of d among count equal ones between lo and hi, 0 before and count + 1
// behind them: width_bucket. The caller has checked that d is not NaN, that lo and hi are finite
// and differ, and that count > 0.
func (d Decimal) Bucket(lo, hi Decimal, count int64) int64 {
	sign := lo.Cmp(hi)
	switch {
	case d.Cmp(lo) == sign:
		return 0
	case d.Cmp(hi) != sign:
		return count + 1
	}
	scale := max(d.DisplayScale(), lo.DisplayScale(), hi.DisplayScale())
	n, from, w := d.at(scale), lo.at(scale), hi.at(scale)
	n.Sub(n, from).Mul(n, big.NewInt(count))
	return n.Quo(n, w.Sub(w, from)).Int64() + 1
}
