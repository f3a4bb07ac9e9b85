package numbers

import "weir/stream/value"

import (
	"weir/stream/fn"
)

// numericFunctions returns the operators and functions of numeric.
func numericFunctions() []*fn.Form {
	n, i4 := value.Numeric, value.Int4
	type decimal = value.Decimal
	unary := func(name string, op func(decimal) (decimal, *value.Error)) *fn.Form {
		return exactly(ofOne(op)).unary(name)
	}
	total := func(op func(d decimal) decimal) func(decimal) (decimal, *value.Error) {
		return func(d decimal) (decimal, *value.Error) { return op(d), nil }
	}
	return []*fn.Form{
		operation{exact: decimal.Add, narrow: decimal.Add38}.binary("add"),
		operation{exact: decimal.Sub, narrow: decimal.Sub38}.binary("sub"),
		operation{exact: decimal.Mul, narrow: decimal.Mul38}.binary("mul"),
		operation{exact: decimal.Div, narrow: decimal.Div38}.binary("div").
			Example("7 / 2.0", "3.5000000000000000"),
		exactly(decimal.Mod).binary("mod").Costs(fn.Units(5)),
		operation{exact: decimal.Quotient, narrow: decimal.Quotient38}.binary("quotient").
			Also("div").OnlyOperator().
			Describe("Returns the integer quotient, truncated towards zero.", "div(9, 4)",
				"2"),
		unary("neg", total(value.Decimal.Neg)).Safe(),
		unary("pos", total(func(d value.Decimal) value.Decimal { return d })).Safe(),
		unary("abs", total(value.Decimal.Abs)).Safe(),
		unary("sign", total(func(d value.Decimal) value.Decimal {
			if d.IsNaN() {
				return d
			}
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
		operation{exact: atScale(decimal.Round), narrow: atScale(decimal.Round38)}.define("round", n, i4).
			Describe("Rounds to the nearest integer, or to the given number of decimal places. Ties round "+
				"away from zero, or to even for floats.",
				"round(42.4382, 2)", "42.44").
			Example("round(2.5)", "3"),
		operation{exact: atScale(decimal.Trunc), narrow: atScale(decimal.Trunc38)}.define("trunc", n, i4).
			Describe("Truncates towards zero to an integer, or to the given number of decimal places.",
				"trunc(-42.8)", "-42").
			Example("trunc(42.4382, 2)", "42.43"),
		scaleFunction("scale", decimal.DisplayScale).
			Describe("Returns the scale: the number of digits in the fractional part.",
				"scale(8.4100)", "4"),
		unary("trim_scale", total(value.Decimal.Trim)).Safe().
			Describe("Reduces the scale by removing trailing zeros.", "trim_scale(8.4100)", "8.41"),
	}
}

// atScale adapts a function that takes a scale.
func atScale(op func(value.Decimal, int) (value.Decimal, *value.Error)) binaryOp {
	return func(d, scale value.Decimal) (value.Decimal, *value.Error) {
		const most = value.MaxNumericDigits + 1
		n, _ := scale.Int64()
		return op(d, int(max(min(n, most), -most)))
	}
}

// scaleFunction returns a function that counts digits after the point. It is NULL unless its
// argument is finite.
func scaleFunction(name string, count func(value.Decimal) int) *fn.Form {
	return fn.Define(name, value.Int4,
		func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if !a[0].D.IsFinite() {
				return value.NullDatum, nil
			}
			x.ChargeNumerics(a[0].D)
			return value.NewInt4(int32(count(a[0].D))), nil
		}, value.Numeric).Safe()
}
