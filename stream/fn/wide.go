package fn

import (
	"weir/stream/value"
)

// WideSuffix ends the ID of a function that is called with Context.Wide, such as
// "mul(numeric,numeric)wide". Protocol version 4 uses these for every function that versions 1 to 3
// round to 38 digits. It is a suffix so that code which recognises a function by its name treats
// both alike.
const WideSuffix = "wide"

// Widened returns a copy of f that is called with Context.Wide.
func (f *Form) Widened() *Form {
	wrap := func(call Scalar) Scalar {
		if call == nil {
			return nil
		}
		return func(x *Context, a []value.Datum) (value.Datum, *value.Error) {
			x.Wide = true
			return call(x, a)
		}
	}
	w := *f
	if w.Scalar = wrap(f.Scalar); f.Prepare != nil {
		w.Prepare = func(consts []*value.Datum) Scalar { return wrap(f.Prepare(consts)) }
	}
	if f.Kernel != nil {
		w.Kernel = func(c *KernelCall) {
			c.Ctx.Wide = true
			f.Kernel(c)
		}
	}
	return &w
}

// Widened returns a copy of f that is called with Context.Wide.
func (f *SetForm) Widened() *SetForm {
	w := *f
	w.Rows = func(x *Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
		x.Wide = true
		defer func() { x.Wide = false }() // the calls of an operator share a context
		return f.Rows(x, a, emit)
	}
	return &w
}

// Parse reads a text as a value of x.Type: exactly if x.Wide is set, and otherwise with narrow.
func (x *Context) Parse(
	text string, narrow func(string, value.Type) (value.Datum, *value.Error),
) (value.Datum, *value.Error) {
	if x.Type.Kind != value.Numeric && x.ReadsWide() {
		if err := x.ChargeExpansion(text); err != nil {
			return value.NullDatum, err
		}
	}
	if !x.Wide {
		return narrow(text, x.Type)
	}
	d, err := value.ParseLossless(text, x.Type)
	x.ChargeNumerics(d.D)
	return d, err
}

// ReadsWide reports whether parsing a text as x.Type can give wide numerics. The bounds of a range
// are always read exactly.
func (x *Context) ReadsWide() bool { return x.Wide || x.Type.HoldsRanges() }

// ChargeExpansion charges and reserves for the digits that exponents and the modifier of x.Type can
// add to the numerics in a text.
func (x *Context) ChargeExpansion(text string) *value.Error {
	n := value.Expansion(text, x.Type)
	x.Env.Limits.Hold(int64(x.Held) + 3*int64(n))
	if n > x.Env.Limits.MaxValue()+len(text)*value.MaxPrecision {
		return x.TooLong()
	}
	return x.ChargeBytes(n)
}

// Prices of wide numerics, in calls, by the total n of their WideBytes.
const (
	digitCalls = 8  // n times this, for arithmetic: mostly conversion from and to binary
	powerBytes = 16 // n * n divided by this, in addition, for roots, powers and logarithms
)

func wideBytes(ds []value.Decimal) (n int64) {
	for _, d := range ds {
		n += int64(d.WideBytes())
	}
	return n
}

// ChargeNumerics charges a detailed meter for arithmetic with the given operands and result. It is
// called afterwards, since MaxNumericDigits bounds the time of one operation.
func (x *Context) ChargeNumerics(ds ...value.Decimal) {
	x.ChargeDigits(wideBytes(ds))
}

// ChargeDigits is ChargeNumerics for a number of digits.
func (x *Context) ChargeDigits(n int64) {
	if n > 0 {
		x.Env.Meter.Surcharge(digitCalls * n)
	}
}

// ChargePower is what a root, a power or a logarithm adds to ChargeNumerics. err is its error.
func (x *Context) ChargePower(err *value.Error, ds ...value.Decimal) {
	n := wideBytes(ds)
	if err == value.ErrNumericLimit {
		n += value.MaxNumericDigits
	}
	if x.Env.Meter.Surcharge(n * n / powerBytes); n > FreeBytes && x.Env.Interrupt != nil {
		x.Env.Interrupt()
	}
}
