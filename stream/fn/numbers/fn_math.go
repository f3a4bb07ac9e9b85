package numbers

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// mathFunctions returns powers, roots, logarithms and related functions of numeric and float8.
func mathFunctions() []*fn.Form {
	f8 := value.Float8
	type decimal = value.Decimal
	type floatOp func(float64) (float64, *value.Error)
	var fs []*fn.Form
	add := func(f *fn.Form) *fn.Form {
		fs = append(fs, f)
		return f
	}
	power := func(exact, narrow binaryOp) operation { return operation{exact, narrow, true} }
	unary := func(name string, exact, narrow func(decimal) (decimal, *value.Error)) *fn.Form {
		return add(power(ofOne(exact), ofOne(narrow)).unary(name))
	}
	float := func(name string, op floatOp) *fn.Form {
		return add(fn.Define(name, f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			f, err := op(a[0].F)
			return value.NewFloat(f8, f), err
		}, f8))
	}
	ten := value.DecimalFromInt64(10)
	unary("sqrt", decimal.Sqrt, decimal.Sqrt38).Costs(fn.Units(7)).Operator("|/").
		Describe("Returns the square root.", "sqrt(2)", "1.4142135623730951").
		Example("|/ 25", "5")
	unary("exp", decimal.Exp, decimal.Exp38).Costs(fn.Units(25)).
		Describe("Returns e raised to a power.", "exp(1.0)", "2.7182818284590452")
	unary("ln", decimal.Ln, decimal.Ln38).Costs(fn.Units(60)).
		Describe("Returns the natural logarithm.", "ln(2.0)", "0.6931471805599453")
	unary("log", ten.Log, ten.Log38).Costs(fn.Units(100))
	unary("log10", ten.Log, ten.Log38).Costs(fn.Units(100)).
		Describe("Returns the logarithm to base 10.", "log10(1000)", "3")
	float("sqrt", value.FloatSqrt).Costs(fn.Units(7))
	float("cbrt", value.FloatCbrt).Costs(fn.Units(80)).Operator("||/").
		Describe("Returns the cube root.", "cbrt(64)", "4").
		Example("||/ 64.0", "4")
	float("exp", value.FloatExp).Costs(fn.Units(25))
	float("ln", value.FloatLn).Costs(fn.Units(60))
	float("log", value.FloatLog10).Costs(fn.Units(100))
	float("log10", value.FloatLog10).Costs(fn.Units(100))
	return append(fs,
		power(decimal.Log, decimal.Log38).binary("log").Costs(fn.Units(100)).
			Describe("Returns the logarithm to base 10, or to the given base.", "log(100)", "2").
			Example("log(2.0, 64.0)", "6.0000000000000000"),
		power(decimal.Power, decimal.Power38).binary("power").Costs(fn.Units(150)).
			Also("pow").Operator("^").
			Describe("Raises the first number to the power of the second.", "power(9, 3)", "729").
			Example("2 ^ 0.5", "1.4142135623730950"),
		fn.Define("power", f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			f, err := value.FloatPower(a[0].F, a[1].F)
			return value.NewFloat(f8, f), err
		}, f8, f8).Costs(fn.Units(120)),
		scaleFunction("min_scale", decimal.MinScale).
			Describe("Returns the minimum scale that represents the value.", "min_scale(8.4100)", "2"),
		operation{exact: ofInteger(value.Factorial), narrow: ofInteger(value.Factorial38)}.
			define("factorial", value.Int8).
			Describe("Returns the factorial.", "factorial(5)", "120"),
		operation{exact: decimal.GCD, narrow: decimal.GCD38}.binary("gcd").Costs(fn.Units(5)).
			Describe("Returns the greatest common divisor.", "gcd(1071, 462)", "21"),
		operation{exact: decimal.LCM, narrow: decimal.LCM38}.binary("lcm").Costs(fn.Units(7)).
			Describe("Returns the least common multiple.", "lcm(1071, 462)", "23562"),
		bucketFunction(),
	)
}

// ofInteger adapts a function of a bigint.
func ofInteger(op func(int64) (value.Decimal, *value.Error)) binaryOp {
	return func(_, d value.Decimal) (value.Decimal, *value.Error) {
		n, _ := d.Int64()
		return op(n)
	}
}

// errBucket returns an invalid_argument_for_width_bucket_function error.
func errBucket(msg string) *value.Error { return &value.Error{SQLState: "2201G", Msg: msg} }

func bucketFunction() *fn.Form {
	n := value.Numeric
	return fn.Define("width_bucket", value.Int4,
		func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			x.ChargeNumerics(a[0].D, a[1].D, a[2].D)
			switch {
			case a[3].I <= 0:
				return value.NullDatum, errBucket("count must be greater than zero")
			case a[0].D.IsNaN() || a[1].D.IsNaN() || a[2].D.IsNaN():
				return value.NullDatum, errBucket("operand, lower bound, and upper bound cannot be NaN")
			case !a[1].D.IsFinite() || !a[2].D.IsFinite():
				return value.NullDatum, errBucket("lower and upper bounds must be finite")
			case a[1].D.Cmp(a[2].D) == 0:
				return value.NullDatum, errBucket("lower bound cannot equal upper bound")
			}
			return IntResult(value.Int4, a[0].D.Bucket(a[1].D, a[2].D, a[3].I), true)
		}, n, n, n, value.Int4).
		Describe("Returns the number of the bucket in which a value falls, given equal-width buckets "+
			"between two bounds or an array of the buckets' lower bounds.",
			"width_bucket(5.35, 0.024, 10.06, 5)", "3")
}

// bucketsOf returns width_bucket(value, thresholds), which counts the thresholds that are not
// greater than the value.
func bucketsOf() []*fn.Form {
	var fs []*fn.Form
	for _, k := range fn.ScalarKinds() {
		fs = append(fs, fn.Define("width_bucket", value.Int4,
			func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				elems := value.ArrayElems(a[1])
				for _, e := range elems {
					if e.IsNull() {
						return value.NullDatum, &value.Error{
							SQLState: "22004", Msg: "thresholds array must not contain NULLs",
						}
					}
				}
				lo, hi := 0, len(elems)
				for lo < hi {
					if err := x.ChargeCompare(&a[0]); err != nil {
						return value.NullDatum, err
					}
					mid := (lo + hi) / 2
					if value.Compare(a[0], elems[mid]) < 0 {
						hi = mid
					} else {
						lo = mid + 1
					}
				}
				return value.NewInt4(int32(lo)), nil
			}, k, fn.ArrayOf(k)).
			Example("width_bucket(7, ARRAY[1, 5, 10])", "2"))
	}
	return fs
}

// bitFunctions returns the bitwise operators, and gcd and lcm of integers.
func bitFunctions() []*fn.Form {
	var fs []*fn.Form
	for _, k := range []fn.Shape{value.Int2, value.Int4, value.Int8} {
		width := map[fn.Shape]uint{value.Int2: 16, value.Int4: 32, value.Int8: 64}[k]
		cut := func(v int64) (int64, bool) { return v << (64 - width) >> (64 - width), true }
		total := func(name, symbol string, op intOp) *fn.Form {
			f := intBinary(name, k, op, nil).Safe().Infix(symbol).OnlyOperator()
			fs = append(fs, f)
			return f
		}
		total("bit_and_op", "&", func(a, b int64) (int64, bool) { return a & b, true }).
			Describe("Computes the bitwise AND.", "91 & 15", "11")
		total("bit_or_op", "|", func(a, b int64) (int64, bool) { return a | b, true }).
			Describe("Computes the bitwise OR.", "32 | 3", "35")
		total("bit_xor_op", "#", func(a, b int64) (int64, bool) { return a ^ b, true }).
			Describe("Computes the bitwise exclusive OR.", "17 # 5", "20")
		fs = append(fs, intUnary("bit_not_op", k, func(a int64) (int64, bool) { return ^a, true }).Safe().
			Prefix("~").OnlyOperator().
			Describe("Inverts the bits of an integer.", "~1", "-2"))
		shift := func(name, symbol string, op func(v int64, by uint) int64) *fn.Form {
			f := fn.Define(name, k, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				// mask the count like the CPU on which the reference PostgreSQL runs
				by := uint(a[1].I) & (max(width, 32) - 1)
				v, _ := cut(op(a[0].I, by))
				return value.NewInt(k, v), nil
			}, k, value.Int4).Safe().Infix(symbol).OnlyOperator()
			fs = append(fs, f)
			return f
		}
		shift("shift_left", "<<", func(v int64, by uint) int64 { return v << by }).
			Describe("Shifts the bits of an integer to the left.", "1 << 4", "16")
		shift("shift_right", ">>", func(v int64, by uint) int64 { return v >> by }).
			Describe("Shifts the bits of an integer to the right, preserving its sign.", "-8 >> 2", "-2")
		if k != value.Int2 {
			fs = append(fs, intBinary("gcd", k, gcdInt, nil), intBinary("lcm", k, lcmInt, nil))
		}
	}
	return fs
}

func gcdInt(a, b int64) (int64, bool) {
	for b != 0 {
		a, b = b, a%b
	}
	if a < 0 {
		return subInt(0, a)
	}
	return a, true
}

func lcmInt(a, b int64) (int64, bool) {
	if a == 0 || b == 0 {
		return 0, true
	}
	g, ok := gcdInt(a, b)
	if !ok {
		return 0, false
	}
	v, ok := mulInt(a/g, b)
	if v < 0 && ok {
		return subInt(0, v)
	}
	return v, ok
}
