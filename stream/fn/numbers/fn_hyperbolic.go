package numbers

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// ofAngle is a function of one float8.
func ofAngle(name string, op func(float64) (float64, *value.Error)) *fn.Form {
	f8 := value.Float8
	return fn.Define(name, f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		v, err := op(a[0].F)
		return value.NewFloat(f8, v), err
	}, f8)
}

// laterAngles are the functions of angles in degrees, and the hyperbolic ones.
func laterAngles() []*fn.Form {
	f8 := value.Float8
	fs := []*fn.Form{
		ofAngle("sind", value.FloatSind).
			Describe("Gives the sine of an angle in degrees.", "sind(30)", "0.5"),
		ofAngle("cosd", value.FloatCosd).
			Describe("Gives the cosine of an angle in degrees.", "cosd(60)", "0.5"),
		ofAngle("tand", value.FloatTand).
			Describe("Gives the tangent of an angle in degrees.", "tand(45)", "1"),
		ofAngle("cotd", value.FloatCotd).
			Describe("Gives the cotangent of an angle in degrees.", "cotd(45)", "1"),
		ofAngle("asind", value.FloatAsind).
			Describe("Gives the inverse sine, an angle in degrees.", "asind(0.5)", "30"),
		ofAngle("acosd", value.FloatAcosd).
			Describe("Gives the inverse cosine, an angle in degrees.", "acosd(0.5)", "60"),
		ofAngle("atand", value.FloatAtand).
			Describe("Gives the inverse tangent, an angle in degrees.", "atand(1)", "45"),
		fn.Define("atan2d", f8, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := value.FloatAtan2d(a[0].F, a[1].F)
			return value.NewFloat(f8, v), err
		}, f8, f8).
			Describe(
				"Gives the angle in degrees from the x axis to the point (x, y), for the arguments y and "+
					"x.", "atan2d(1, 0)", "90"),
		ofAngle("sinh", value.FloatSinh).
			Describe("Gives the hyperbolic sine.", "sinh(1)", "1.1752011936438014"),
		ofAngle("cosh", value.FloatCosh).
			Describe("Gives the hyperbolic cosine.", "cosh(0)", "1"),
		ofAngle("tanh", value.FloatTanh).
			Describe("Gives the hyperbolic tangent.", "tanh(1)", "0.7615941559557649"),
		ofAngle("asinh", value.FloatAsinh).
			Describe("Gives the inverse hyperbolic sine.", "asinh(1)", "0.881373587019543"),
		ofAngle("acosh", value.FloatAcosh).
			Describe("Gives the inverse hyperbolic cosine.", "acosh(1)", "0"),
		ofAngle("atanh", value.FloatAtanh).
			Describe("Gives the inverse hyperbolic tangent.", "atanh(1)", "Infinity"),
	}
	for _, f := range fs {
		f.Costs(fn.Units(150)).Since2()
	}
	return fs
}
