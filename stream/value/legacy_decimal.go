package value

import (
	"math/big"
)

// Protocol versions 1 to 3 round every result to 38 digits, and so do the plans that they stored.
// Such a plan can meet wide values after an upgrade, and then computes exactly.

// Sqrt38 returns the square root with PostgreSQL's scale.
func (d Decimal) Sqrt38() (Decimal, *Error) {
	if d.IsWide() {
		return d.Sqrt()
	}
	if d.Sign() < 0 {
		return Decimal{}, errSqrtNegative
	}
	weight, _ := d.nbase()
	sweight := weight*4/2 + 1
	if weight < 0 {
		sweight = 1 - (1-weight*4)/2
	}
	if d.Sign() == 0 {
		sweight = 1
	}
	scale := min(max(minSigDigits-sweight, int(d.Scale), 0), MaxPrecision)
	p, _ := d.fraction()
	for limit := bigPow10(MaxPrecision); ; scale-- {
		n := new(big.Int).Mul(p, bigPow10(2*MaxPrecision+2*scale-int(d.Scale)))
		root := new(big.Int).Sqrt(n) // with MaxPrecision digits more than asked for
		out := new(big.Int).Quo(root, bigPow10(MaxPrecision))
		next := new(big.Int).Mul(out, big.NewInt(2))
		next.Add(next, bigOne).Mul(next, bigPow10(MaxPrecision)).Rsh(next, 1)
		if root.Cmp(next) >= 0 {
			out.Add(out, bigOne)
		}
		if out.Cmp(limit) < 0 {
			return decimalFromBig(false, out, scale), nil
		}
	}
}

// Exp38 returns e^d with PostgreSQL's scale: 16 significant digits at least.
func (d Decimal) Exp38() (Decimal, *Error) {
	if d.IsWide() {
		return d.Exp()
	}
	x := d.fixed()
	m, k := fixedExp(x)
	return roundFixed(m, k, max(minSigDigits-resultWeight(x), int(d.Scale), 0))
}

// resultWeight is the logarithm to base 10 of e^x, truncated toward zero.
func resultWeight(x *big.Int) int {
	w := new(big.Int).Mul(x, big.NewInt(434294481903252))
	w.Quo(w, bigPow10(15))
	w.Quo(w, fixedOne)
	if !w.IsInt64() || w.Int64() > 2000 {
		return 2000
	}
	return int(max(w.Int64(), -2000))
}

// lnWeight38 estimates the decimal weight of ln d (estimate_ln_dweight of PostgreSQL's numeric.c).
func (d Decimal) lnWeight38(ln *big.Int) int {
	nine, eleven := scaled(9, 1), scaled(11, 1)
	if d.Cmp(nine) < 0 || d.Cmp(eleven) > 0 {
		return tenExponent(ln)
	}
	x, err := d.Sub38(DecimalFromInt64(1))
	if err != nil || x.Sign() == 0 {
		return 0
	}
	weight, first := x.nbase()
	w := 0
	for ; first >= 10; first /= 10 {
		w++
	}
	return weight*4 + w
}

func (d Decimal) fixedLn() *big.Int {
	p, q := d.fraction()
	return fixedLn(p, q)
}

// Ln38 returns the natural logarithm with PostgreSQL's scale.
func (d Decimal) Ln38() (Decimal, *Error) {
	if d.IsWide() {
		return d.Ln()
	}
	if err := d.checkLog(); err != nil {
		return Decimal{}, err
	}
	ln := d.fixedLn()
	return roundFixed(ln, 0, max(minSigDigits-d.lnWeight38(ln), int(d.Scale), 0))
}

// Log38 returns the logarithm of e to base d with PostgreSQL's scale.
func (d Decimal) Log38(e Decimal) (Decimal, *Error) {
	if d.IsWide() || e.IsWide() {
		return d.Log(e)
	}
	for _, x := range []Decimal{d, e} {
		if err := x.checkLog(); err != nil {
			return Decimal{}, err
		}
	}
	base, num := d.fixedLn(), e.fixedLn()
	if base.Sign() == 0 {
		return Decimal{}, ErrDivisionByZero
	}
	weight := e.lnWeight38(num) - d.lnWeight38(base)
	return roundFraction(num, base, max(minSigDigits-weight, int(d.Scale), int(e.Scale), 0))
}

// Power38 returns d^e with PostgreSQL's scale.
func (d Decimal) Power38(e Decimal) (Decimal, *Error) {
	if d.IsWide() || e.IsWide() {
		return d.Power(e)
	}
	switch {
	case d.Sign() == 0 && e.Sign() < 0:
		return Decimal{}, errZeroPower
	case d.Sign() < 0 && !e.isInteger():
		return Decimal{}, errComplexPower
	}
	if n, ok := e.Int64(); ok && e.isInteger() && int64(int32(n)) == n {
		return d.powerInt38(n)
	}
	if d.Sign() == 0 {
		return Decimal{Scale: minSigDigits}, nil
	}
	neg := false
	if d.Sign() < 0 { // an integer beyond 32 bits
		two := DecimalFromInt64(2)
		odd, _ := e.Mod(two)
		neg = odd.Sign() != 0
	}
	p, q := e.fraction()
	x := new(big.Int).Mul(d.Abs().fixedLn(), p)
	x.Quo(x, q)
	m, k := fixedExp(x)
	if neg {
		m.Neg(m)
	}
	return roundFixed(m, k, max(minSigDigits-resultWeight(x), int(d.Scale), int(e.Scale), 0))
}

// powerInt38 multiplies exactly as long as the digits are few, and otherwise goes by logarithms.
func (d Decimal) powerInt38(n int64) (Decimal, *Error) {
	scale := max(minSigDigits, int(d.Scale))
	p, q := d.fraction()
	switch {
	case n == 0:
		return roundFraction(bigOne, bigOne, scale)
	case d.Sign() == 0:
		return Decimal{Scale: uint8(scale)}, nil
	}
	size := n
	if size < 0 {
		p, q, size = q, p, -size
	}
	if size <= 256 {
		e := big.NewInt(size)
		return roundFraction(p.Exp(p, e, nil), q.Exp(q, e, nil), scale)
	}
	neg := d.Sign() < 0 && size&1 != 0
	x := new(big.Int).Mul(d.Abs().fixedLn(), big.NewInt(n))
	m, k := fixedExp(x)
	if neg {
		m.Neg(m)
	}
	return roundFixed(m, k, scale)
}

// GCD38 returns the greatest common divisor, at the greater of the scales.
func (d Decimal) GCD38(e Decimal) (Decimal, *Error) {
	if d.IsWide() || e.IsWide() {
		return d.GCD(e)
	}
	a, b, scale := aligned(d.Abs(), e.Abs())
	return roundFraction(a.GCD(nil, nil, a, b), bigPow10(scale), scale)
}

// LCM38 returns the least common multiple, at the greater of the scales.
func (d Decimal) LCM38(e Decimal) (Decimal, *Error) {
	if d.IsWide() || e.IsWide() {
		return d.LCM(e)
	}
	a, b, scale := aligned(d.Abs(), e.Abs())
	if a.Sign() == 0 || b.Sign() == 0 {
		return Decimal{Scale: uint8(scale)}, nil
	}
	g := new(big.Int).GCD(nil, nil, a, b)
	return roundFraction(a.Mul(a.Quo(a, g), b), bigPow10(scale), scale)
}

// Factorial38 returns n!.
func Factorial38(n int64) (Decimal, *Error) {
	switch {
	case n < 0:
		return Decimal{}, errFactorial
	case n > 33: // 34! has 39 digits
		return Decimal{}, ErrNumericRange
	}
	return roundFraction(new(big.Int).MulRange(1, n), bigOne, 0)
}
