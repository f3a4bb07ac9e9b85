package numbers

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// unaryFloat defines a function of one float8 argument.
func unaryFloat(name string, op func(float64) (float64, *value.Error)) *fn.Form {
	f8 := value.Float8
	return fn.Define(name, f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		v, err := op(a[0].F)
		return value.NewFloat(f8, v), err
	}, f8)
}

// degreeAndHyperbolicFunctions returns the trigonometric functions that use degrees, and the
// hyperbolic functions. Both were added in protocol version 2.
func degreeAndHyperbolicFunctions() []*fn.Form {
	f8 := value.Float8
	fs := []*fn.Form{
		unaryFloat("sind", value.FloatSind).
			Describe("Returns the sine of an angle in degrees.", "sind(30)", "0.5"),
		unaryFloat("cosd", value.FloatCosd).
			Describe("Returns the cosine of an angle in degrees.", "cosd(60)", "0.5"),
		unaryFloat("tand", value.FloatTand).
			Describe("Returns the tangent of an angle in degrees.", "tand(45)", "1"),
		unaryFloat("cotd", value.FloatCotd).
			Describe("Returns the cotangent of an angle in degrees.", "cotd(45)", "1"),
		unaryFloat("asind", value.FloatAsind).
			Describe("Returns the inverse sine, in degrees.", "asind(0.5)", "30"),
		unaryFloat("acosd", value.FloatAcosd).
			Describe("Returns the inverse cosine, in degrees.", "acosd(0.5)", "60"),
		unaryFloat("atand", value.FloatAtand).
			Describe("Returns the inverse tangent, in degrees.", "atand(1)", "45"),
		fn.Define("atan2d", f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := value.FloatAtan2d(a[0].F, a[1].F)
			return value.NewFloat(f8, v), err
		}, f8, f8).
			Describe(
				"Returns the inverse tangent of y/x in degrees; y is the first argument.", "atan2d(1, 0)",
				"90"),
		unaryFloat("sinh", value.FloatSinh).
			Describe("Returns the hyperbolic sine.", "sinh(1)", "1.1752011936438014"),
		unaryFloat("cosh", value.FloatCosh).
			Describe("Returns the hyperbolic cosine.", "cosh(0)", "1"),
		unaryFloat("tanh", value.FloatTanh).
			Describe("Returns the hyperbolic tangent.", "tanh(1)", "0.7615941559557649"),
		unaryFloat("asinh", value.FloatAsinh).
			Describe("Returns the inverse hyperbolic sine.", "asinh(1)", "0.881373587019543"),
		unaryFloat("acosh", value.FloatAcosh).
			Describe("Returns the inverse hyperbolic cosine.", "acosh(1)", "0"),
		unaryFloat("atanh", value.FloatAtanh).
			Describe("Returns the inverse hyperbolic tangent.", "atanh(1)", "Infinity"),
	}
	for _, f := range fs {
		f.Costs(fn.Units(150)).Added(2)
	}
	return fs
}
