package numbers

import (
	"math"

	"weir/stream/fn"
	"weir/stream/value"
)

// angleFunctions returns the trigonometric functions that use radians.
func angleFunctions() []*fn.Form {
	f8 := value.Float8
	return []*fn.Form{
		unaryFloat("sin", value.FloatSin).Costs(fn.Units(70)).
			Describe("Returns the sine of an angle in radians.", "sin(1)", "0.8414709848078965"),
		unaryFloat("cos", value.FloatCos).Costs(fn.Units(70)).
			Describe("Returns the cosine of an angle in radians.", "cos(1)", "0.5403023058681398"),
		unaryFloat("tan", value.FloatTan).Costs(fn.Units(100)).
			Describe("Returns the tangent of an angle in radians.", "tan(1)", "1.5574077246549023"),
		unaryFloat("cot", value.FloatCot).Costs(fn.Units(100)).
			Describe("Returns the cotangent of an angle in radians.", "cot(0.5)", "1.830487721712452"),
		unaryFloat("asin", value.FloatAsin).Costs(fn.Units(100)).
			Describe("Returns the inverse sine, in radians.", "asin(1)", "1.5707963267948966"),
		unaryFloat("acos", value.FloatAcos).Costs(fn.Units(100)).
			Describe("Returns the inverse cosine, in radians.", "acos(1)", "0"),
		unaryFloat("atan", value.FloatAtan).Costs(fn.Units(100)).
			Describe("Returns the inverse tangent, in radians.", "atan(1)", "0.7853981633974483"),
		fn.Define("atan2", f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := value.FloatAtan2(a[0].F, a[1].F)
			return value.NewFloat(f8, v), err
		}, f8, f8).Costs(fn.Units(100)).
			Describe(
				"Returns the inverse tangent of y/x in radians; y is the first argument.",
				"atan2(1, 0)", "1.5707963267948966"),
		fn.Define("pi", f8, func(*fn.Context, []value.Datum) (value.Datum, *value.Error) {
			return value.NewFloat(f8, math.Pi), nil
		}).Safe().
			Describe("Returns the number π.", "pi()", "3.141592653589793"),
		fn.Define("degrees", f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			f := a[0].F
			return floatResult(f8, float64(f/degree), f, 0, f != 0 && !math.IsInf(f, 0))
		}, f8).
			Describe("Converts radians to degrees.", "degrees(0.5)", "28.64788975654116"),
		fn.Define("radians", f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			f := a[0].F
			return floatResult(f8, float64(f*degree), f, 0, false)
		}, f8).
			Describe("Converts degrees to radians.", "radians(45.0)", "0.7853981633974483"),
		floatBucket(),
	}
}

// degree is PostgreSQL's RADIANS_PER_DEGREE.
const degree = 0.0174532925199432957692

// floatBucket returns width_bucket for float8. It follows width_bucket_float8 in PostgreSQL's
// float.c.
func floatBucket() *fn.Form {
	f8 := value.Float8
	return fn.Define("width_bucket", value.Int4,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, lo, hi, count := a[0].F, a[1].F, a[2].F, a[3].I
			switch {
			case count <= 0:
				return value.NullDatum, errBucket("count must be greater than zero")
			case v != v || lo != lo || hi != hi:
				return value.NullDatum, errBucket("operand, lower bound, and upper bound cannot be NaN")
			case math.IsInf(lo, 0) || math.IsInf(hi, 0):
				return value.NullDatum, errBucket("lower and upper bounds must be finite")
			case lo == hi:
				return value.NullDatum, errBucket("lower bound cannot equal upper bound")
			}
			span, into, below, above := float64(hi-lo), float64(v-lo), v < lo, v >= hi
			halves := float64(float64(hi/2) - float64(lo/2)) // used if the span overflows
			intoHalves := float64(float64(v/2) - float64(lo/2))
			if lo > hi {
				span, into, below, above = float64(lo-hi), float64(lo-v), v > lo, v <= hi
				halves, intoHalves = -halves, -intoHalves
			}
			if below {
				return value.NewInt4(0), nil
			}
			if above {
				return IntResult(value.Int4, count+1, true)
			}
			if math.IsInf(span, 0) {
				span, into = halves, intoHalves
			}
			n := int64(float64(float64(count) * float64(into/span)))
			return IntResult(value.Int4, min(n, count-1)+1, true)
		}, f8, f8, f8, value.Int4)
}
