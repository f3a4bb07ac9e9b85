package value

import (
	"math"
	"math/big"
)

// Roots, powers and logarithms have the scales that PostgreSQL 15 estimates for them. They are
// computed with guard bits in big.Float, which does not use the processor's floats, and rounded
// once.

// Errors of powers, roots and logarithms.
var (
	errSqrtNegative = &Error{SQLState: "2201F", Msg: "cannot take square root of a negative number"}
	errZeroPower    = &Error{SQLState: "2201F", Msg: "zero raised to a negative power is undefined"}
	errComplexPower = &Error{
		SQLState: "2201F",
		Msg:      "a negative number raised to a non-integer power yields a complex result",
	}
	errLogZero     = &Error{SQLState: "2201E", Msg: "cannot take logarithm of zero"}
	errLogNegative = &Error{SQLState: "2201E", Msg: "cannot take logarithm of a negative number"}
	errFactorial   = &Error{
		SQLState: StateOutOfRange, Msg: "factorial of a negative number is undefined",
	}
)

const (
	log10E = 0.434294481903252 // as PostgreSQL writes it
	// maxExpArgument is the magnitude from which PostgreSQL's exp overflows or returns zero.
	maxExpArgument = 6000
)

var decimalOne = DecimalFromInt64(1)

// bitsFor returns the precision, with guard bits, for a number of decimal digits.
func bitsFor(digits int) uint { return uint(max(digits, 0))*10/3 + 64 }

func floatOf(prec uint) *big.Float { return new(big.Float).SetPrec(prec) }

// bigFloat returns a finite value with a relative error of 2^-prec.
func (d Decimal) bigFloat(prec uint) *big.Float {
	unit := floatOf(prec + 8).SetInt(bigPow10(d.DisplayScale()))
	return unit.Quo(floatOf(prec+8).SetInt(d.BigInt()), unit)
}

// unitsOf returns x * 10^scale, rounded half away from zero.
func unitsOf(x *big.Float, scale int) *big.Int {
	y := floatOf(x.Prec() + 8).SetInt(bigPow10(scale))
	n, _ := y.Mul(y, x).Add(y, big.NewFloat(math.Copysign(0.5, float64(x.Sign())))).Int(nil)
	return n
}

// expFloat returns e^x with a relative error of 2^-prec: the Taylor series of a small fraction of
// x, and as many squarings.
func expFloat(x *big.Float, prec uint) *big.Float {
	halvings := 4
	for halvings*halvings < int(prec) {
		halvings++
	}
	halvings = max(0, halvings+x.MantExp(nil))
	prec += uint(halvings) + 16
	r, i := floatOf(prec).Set(x), floatOf(64)
	r.SetMantExp(r, -halvings)
	sum, term, next := floatOf(prec).SetInt64(1), floatOf(prec).SetInt64(1), floatOf(prec)
	for n := int64(1); term.Sign() != 0 && term.MantExp(nil) > -int(prec); n++ {
		term.Quo(next.Mul(term, r), i.SetInt64(n))
		sum, next = next.Add(sum, term), sum
	}
	for range halvings {
		sum, next = next.Mul(sum, sum), sum
	}
	return sum
}

// lnFloat returns ln x for x > 0 with an absolute error of 2^-prec, by Halley's method, which
// triples the correct bits in each step.
func lnFloat(x *big.Float, prec uint) *big.Float {
	var y *big.Float
	if prec > 8 {
		y = lnFloat(x, prec/3+1)
	} else { // within 0.35, which one step reduces to 2^-8
		y = big.NewFloat(float64(float64(2*x.MantExp(nil)-1) * (math.Ln2 / 2)))
	}
	prec += 24 // for the integer part
	power := expFloat(y, prec)
	step := floatOf(prec).Sub(x, power)
	step.Quo(step, power.Add(x, power)).SetMantExp(step, 1)
	return step.Add(step, y)
}

// ln returns the logarithm of a positive finite value, correct to the given digits after the point.
func (d Decimal) ln(digits int) *big.Float {
	return lnFloat(d.bigFloat(bitsFor(digits)), bitsFor(digits))
}

// lnWeight is estimate_ln_dweight of PostgreSQL's numeric.c: roughly the decimal exponent of ln d.
func (d Decimal) lnWeight() int {
	switch f := d.Float(); {
	case f > 1e-4 && f < 0.8 || f > 1.2 && f < 2e4:
		return 0
	case d.Cmp(scaled(9, 1)) >= 0 && d.Cmp(scaled(11, 1)) <= 0:
		if x, _ := d.Sub(decimalOne); x.Sign() != 0 {
			return x.exponent() - 1
		}
		return 0
	}
	weight, _ := d.nbase()
	d, _ = d.Trunc(min(4-4*weight, d.DisplayScale())) // PostgreSQL reads two digits of base 10000
	ln, _ := d.ln(0).Float64()
	if weight = 0; math.Abs(ln) <= 0.1 {
		return -1
	}
	for bound := 10; float64(bound) <= math.Abs(ln); bound *= 10 {
		weight++
	}
	return weight
}

// Sqrt returns the square root with PostgreSQL's scale.
func (d Decimal) Sqrt() (Decimal, *Error) {
	switch {
	case d.Sign() < 0:
		return Decimal{}, errSqrtNegative
	case !d.IsFinite():
		return d, nil
	}
	weight, _ := d.nbase()
	scale := resultScale(2*weight+1, d)
	n := d.BigInt()
	if up := 2*(scale+1) - d.DisplayScale(); up >= 0 { // for one more digit, which decides rounding
		n.Mul(n, bigPow10(up))
	} else {
		n.Quo(n, bigPow10(-up))
	}
	return DecimalFromBig(roundedQuotient(n.Sqrt(n), bigOne, -1), scale)
}

// Exp returns e^d with PostgreSQL's scale.
func (d Decimal) Exp() (Decimal, *Error) {
	x := d.Float()
	switch {
	case d.IsInf() < 0:
		return Decimal{}, nil
	case !d.IsFinite():
		return d, nil
	case x >= maxExpArgument:
		return Decimal{}, ErrNumericRange
	case x <= -maxExpArgument:
		return DecimalFromDigits(false, "", maxDisplayScale)
	}
	weight := int(float64(x * log10E))
	scale := resultScale(weight, d)
	prec := bitsFor(weight + scale + 1)
	return DecimalFromBig(unitsOf(expFloat(d.bigFloat(prec+16), prec), scale), scale)
}

func (d Decimal) checkLog() *Error {
	switch d.Sign() {
	case 0:
		return errLogZero
	case -1:
		return errLogNegative
	}
	return nil
}

// Ln returns the natural logarithm with PostgreSQL's scale.
func (d Decimal) Ln() (Decimal, *Error) {
	if err := d.checkLog(); err != nil {
		return Decimal{}, err
	}
	if !d.IsFinite() {
		return d, nil
	}
	scale := resultScale(d.lnWeight(), d)
	return DecimalFromBig(unitsOf(d.ln(scale), scale), scale)
}

// Log returns the logarithm of e to base d with PostgreSQL's scale.
func (d Decimal) Log(e Decimal) (Decimal, *Error) {
	switch {
	case d.IsNaN() || e.IsNaN() || d.IsInf() > 0 && e.IsInf() > 0:
		return numericNaN, nil
	case (!d.IsFinite() || !e.IsFinite()) && (d.Sign() < 0 || e.Sign() < 0):
		return Decimal{}, errLogNegative
	case d.Sign() <= 0:
		return Decimal{}, d.checkLog()
	case e.Sign() <= 0:
		return Decimal{}, e.checkLog()
	case !d.IsFinite():
		return Decimal{}, nil
	case !e.IsFinite():
		return e, nil
	case d.Cmp(decimalOne) == 0:
		return Decimal{}, ErrDivisionByZero
	}
	baseWeight := d.lnWeight()
	weight := e.lnWeight() - baseWeight
	scale := resultScale(weight, d, e)
	digits := scale + max(weight, 0) - min(baseWeight, 0) + 2
	ln := e.ln(digits)
	quotient := floatOf(ln.Prec()).Quo(ln, d.ln(digits))
	return DecimalFromBig(unitsOf(quotient, scale), scale)
}

// Power returns d^e with PostgreSQL's scale.
func (d Decimal) Power(e Decimal) (Decimal, *Error) {
	switch {
	case d.IsNaN() && e.Sign() == 0, e.IsNaN() && d.Cmp(decimalOne) == 0:
		return decimalOne, nil
	case d.IsNaN() || e.IsNaN():
		return numericNaN, nil
	case d.Sign() == 0 && e.Sign() < 0:
		return Decimal{}, errZeroPower
	case d.Sign() < 0 && !e.isInteger():
		return Decimal{}, errComplexPower
	case !d.IsFinite() || !e.IsFinite():
		return d.powerInfinite(e), nil
	}
	if n, ok := e.Int64(); ok && e.isInteger() && int64(int32(n)) == n {
		return d.powerInt(n)
	}
	if d.Sign() == 0 {
		return Decimal{Scale: minSigDigits}, nil
	}
	// PostgreSQL estimates the weight from a logarithm of about eight digits.
	at := max(8-d.Abs().lnWeight(), 0)
	x := unitsOf(d.Abs().ln(at), at)
	x = roundedQuotient(x.Mul(x, e.BigInt()), bigOne, -e.DisplayScale())
	estimate, _ := floatOf(53).Quo(new(big.Float).SetInt(x), new(big.Float).SetInt(bigPow10(at))).
		Float64()
	switch {
	case estimate >= maxExpArgument:
		return Decimal{}, ErrNumericRange
	case estimate <= -maxExpArgument:
		return DecimalFromDigits(false, "", maxDisplayScale)
	}
	weight := int(float64(estimate * log10E))
	return d.powerByLn(e, weight, resultScale(weight, d, e))
}

// powerInfinite is Power if an operand is infinite.
func (d Decimal) powerInfinite(e Decimal) Decimal {
	switch growth := d.Abs().Cmp(decimalOne) * e.Sign(); {
	case growth == 0:
		return decimalOne
	case growth < 0:
		return Decimal{}
	case d.Sign() < 0 && e.isOdd():
		return numericNegInf
	}
	return numericInf
}

func (d Decimal) isOdd() bool {
	rest, _ := d.Mod(DecimalFromInt64(2))
	return rest.IsFinite() && rest.Sign() != 0
}

// powerInt multiplies exactly as long as the digits are few, which includes every result that is
// halfway between two numerics. Otherwise it uses logarithms.
func (d Decimal) powerInt(n int64) (Decimal, *Error) {
	scale, base, size := resultScale(0, d), d.Trim(), max(n, -n)
	if base.Sign() == 0 || int64(len(base.String()))*size <= MaxNumericDigits {
		power, exp := base.BigInt(), base.DisplayScale()*int(size)
		if power.Exp(power, big.NewInt(size), nil); n < 0 {
			return DecimalFromBig(roundedQuotient(bigOne, power, scale+exp), scale)
		}
		return DecimalFromBig(roundedQuotient(power, bigOne, scale-exp), scale)
	}
	ln, _ := d.Abs().ln(0).Float64()
	switch weight := float64(float64(ln*log10E) * float64(n)); {
	case weight > MaxNumericDigits+1:
		return Decimal{}, ErrNumericLimit
	case weight < float64(-scale-2):
		return DecimalFromDigits(false, "", scale)
	default:
		return d.powerByLn(DecimalFromInt64(n), int(weight), scale)
	}
}

// powerByLn returns d^e, whose decimal exponent is about weight, at a scale.
func (d Decimal) powerByLn(e Decimal, weight, scale int) (Decimal, *Error) {
	digits := max(weight+scale, 0) + 2
	x := d.Abs().ln(digits + max(e.exponent(), 0))
	n := unitsOf(expFloat(x.Mul(x, e.bigFloat(x.Prec())), bitsFor(digits)), scale)
	if d.Sign() < 0 && e.isOdd() {
		n.Neg(n)
	}
	return DecimalFromBig(n, scale)
}
