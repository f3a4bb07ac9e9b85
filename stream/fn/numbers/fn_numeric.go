package numbers

import "weir/stream/value"

import (
	"weir/stream/fn"
)

// numericFunctions returns the operators and functions of numeric.
func numericFunctions() []*fn.Form {
	n, i4 := value.Numeric, value.Int4
	unary := func(name string, op func(d value.Decimal) (value.Decimal, *value.Error)) *fn.Form {
		return fn.Define(name, n, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			d, err := op(a[0].D)
			return value.NewDecimal(d), err
		}, n)
	}
	type decimalOp func(value.Decimal) (value.Decimal, *value.Error)
	total := func(op func(d value.Decimal) value.Decimal) decimalOp {
		return func(d value.Decimal) (value.Decimal, *value.Error) { return op(d), nil }
	}
	return []*fn.Form{
		numericBinary("add", value.Decimal.Add),
		numericBinary("sub", value.Decimal.Sub),
		numericBinary("mul", value.Decimal.Mul),
		numericBinary("div", value.Decimal.Div).
			Example("7 / 2.0", "3.5000000000000000"),
		numericBinary("mod", value.Decimal.Mod).Costs(fn.Units(5)),
		numericBinary("quotient", value.Decimal.Quotient).Also("div").OnlyOperator().
			Describe("Returns the integer quotient, truncated towards zero.", "div(9, 4)",
				"2"),
		unary("neg", total(value.Decimal.Neg)).Safe(),
		unary("pos", total(func(d value.Decimal) value.Decimal { return d })).Safe(),
		unary("abs", total(value.Decimal.Abs)).Safe(),
		unary("sign", total(func(d value.Decimal) value.Decimal {
			return value.DecimalFromInt64(int64(d.Sign()))
		})).Safe().
			Describe("Returns the sign of the argument: -1, 0 or 1.", "sign(-8.4)", "-1"),
		unary("ceil", value.Decimal.Ceil).Also("ceiling").
			Describe("Rounds up to an integer.", "ceil(42.2)", "43").
			Example("ceil(-42.8)", "-42"),
		unary("floor", value.Decimal.Floor).
			Describe("Rounds down to an integer.", "floor(42.8)", "42").
			Example("floor(-42.8)", "-43"),
		unary("round", func(d value.Decimal) (value.Decimal, *value.Error) { return d.Round(0) }),
		unary("trunc", func(d value.Decimal) (value.Decimal, *value.Error) { return d.Trunc(0) }),
		fn.Define("round", n, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			d, err := a[0].D.Round(clampScale(a[1].I))
			return value.NewDecimal(d), err
		}, n, i4).
			Describe("Rounds to the nearest integer, or to the given number of decimal places. Ties round "+
				"away from zero, or to even for floats.",
				"round(42.4382, 2)", "42.44").
			Example("round(2.5)", "3"),
		fn.Define("trunc", n, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			d, err := a[0].D.Trunc(clampScale(a[1].I))
			return value.NewDecimal(d), err
		}, n, i4).
			Describe("Truncates towards zero to an integer, or to the given number of decimal places.",
				"trunc(-42.8)", "-42").
			Example("trunc(42.4382, 2)", "42.43"),
		fn.Define("scale", i4, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewInt(i4, int64(a[0].D.Scale)), nil
		}, n).Safe().
			Describe("Returns the scale: the number of digits in the fractional part.",
				"scale(8.4100)", "4"),
		unary("trim_scale", total(value.Decimal.Trim)).Safe().
			Describe("Reduces the scale by removing trailing zeros.", "trim_scale(8.4100)", "8.41"),
	}
}

func clampScale(n int64) int { return int(max(min(n, 1000), -1000)) }

//go:noinline // if it were inlined, the calls in its closures would not be
func numericBinary(
	name string, op func(a, b value.Decimal) (value.Decimal, *value.Error),
) *fn.Form {
	n := value.Numeric
	return fn.Define(name, n, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		d, err := op(a[0].D, a[1].D)
		return value.NewDecimal(d), err
	}, n, n).Fast(func(c *fn.KernelCall) {
		a, b := c.Args[0], c.Args[1]
		x, y, out := a.Vec.Decs, b.Vec.Decs, c.Out.Decs
		for i := range out {
			d, err := op(x[i&a.Mask], y[i&b.Mask])
			out[i] = d
			if err != nil {
				c.Fail(i, err)
			}
		}
	})
}
