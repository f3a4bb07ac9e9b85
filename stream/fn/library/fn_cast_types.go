package library

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// textCastFunctions returns the casts from text, which call the input function of the target kind.
func textCastFunctions() []*fn.Form {
	var m castMaker
	for _, k := range fn.AllShapes() {
		if k == value.Text {
			continue
		}
		m.add(value.Text, k, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if err := x.ChargeInput(a[0].S); err != nil {
				return value.NullDatum, err
			}
			return x.Parse(a[0].S, value.Parse)
		})
	}
	for _, k := range []fn.Shape{value.Record, fn.Rows} {
		m.add(value.Text, k, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if err := x.CheckInput(a[0].S); err != nil {
				return value.NullDatum, err
			}
			return x.Parse(a[0].S, value.ParseExact)
		})
		m.fs[len(m.fs)-1].Costs(fn.Work{Call: 1, Bytes: 8})
	}
	return m.fs
}

// declaredCasts returns the casts that coerce a value to a type modifier, such as a maximum length,
// a precision or json.
func declaredCasts() []*fn.Form {
	var m castMaker
	fit := func(cut bool) fn.Scalar {
		return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return x.Type.Fit(a[0], cut)
		}
	}
	for _, k := range []value.Kind{
		value.Text, value.Time, value.Timestamp, value.TimestampTZ, value.Interval,
	} {
		m.add(k, k, fit(false))
	}
	cut := fn.Define(CutName, value.Text, fit(true), value.Text)
	cut.Hidden = true
	return append(m.fs, cut)
}

// roundingCasts returns the variants of the casts to timestamps of reduced precision, and to arrays
// of them, that round ties as PostgreSQL does.
func roundingCasts() []*fn.Form {
	round := func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return x.Type.FitExact(a[0], false)
	}
	var m castMaker
	for _, k := range []value.Kind{value.Timestamp, value.TimestampTZ} {
		m.add(k, k, round)
		m.add(fn.ArrayOf(k), fn.ArrayOf(k), castElems(round, k))
	}
	return fn.Variants(fn.ExactVariant, m.fs)
}

// RoundID returns the ID of the cast in roundingCasts whose result has type t. ok is false if there
// is none.
func RoundID(t value.Type) (id fn.Func, ok bool) {
	shape := fn.ShapeOf(t)
	k := fn.ElemOf(shape)
	if k != value.Timestamp && k != value.TimestampTZ || t == fn.PlainType(shape) {
		return "", false
	}
	return (&fn.Form{Name: fn.ExactVariant + fn.CastName}).ID([]fn.Shape{shape}), true
}

// CutName is the name of the explicit cast to a text of limited length. It truncates a value that
// an assignment would reject.
const CutName = "cut_text"

// CutID is the ID of the function CutName.
var CutID = (&fn.Form{Name: CutName}).ID([]fn.Shape{value.Text})

// CastID returns the ID of the cast from a kind to itself, which applies a type modifier.
func CastID(k value.Kind) fn.Func { return fn.CastID(k, k) }

func castToFloat8(c *fn.KernelCall) {
	a := c.Args[0]
	for i := range c.Out.Floats {
		c.Out.Floats[i] = float64(a.Vec.Ints[i&a.Mask])
	}
}

// floatCastFunctions returns the casts between floats and the other numeric types.
func floatCastFunctions() []*fn.Form {
	var m castMaker
	for _, fl := range []value.Kind{value.Float4, value.Float8} {
		for _, in := range []value.Kind{value.Int2, value.Int4, value.Int8} {
			m.add(in, fl, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				if fl == value.Float4 {
					return value.NewFloat(fl, float64(float32(a[0].I))), nil
				}
				return value.NewFloat(fl, float64(a[0].I)), nil
			})
			if fl == value.Float8 {
				m.fs[len(m.fs)-1].Fast(castToFloat8)
			}
			m.add(fl, in, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				v, err := value.IntFromFloat(in, a[0].F)
				return value.NewInt(in, v), err
			})
		}
		m.add(value.Numeric, fl, numericTo(fl))
		m.add(fl, value.Numeric, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			convert := value.DecimalFromFloat
			if x.Wide {
				convert = value.NumericFromFloat
			}
			d, err := convert(fl, a[0].F)
			if err == nil {
				d, err = fitNumeric(x, d)
			}
			return value.NewDecimal(d), err
		})
	}
	m.add(value.Float4, value.Float8,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewFloat(value.Float8, a[0].F), nil
		})
	m.add(value.Float8, value.Float4,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			f, err := value.Float4FromFloat8(a[0].F)
			return value.NewFloat(value.Float4, f), err
		})
	return m.fs
}

// timeCastFunctions returns the casts to and from time of day.
func timeCastFunctions() []*fn.Form {
	var m castMaker
	for _, from := range []value.Kind{value.Timestamp, value.TimestampTZ} {
		m.add(from, value.Time, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			_, inDay := value.SplitTimestamp(a[0].I)
			return value.NewInt(value.Time, inDay), nil
		})
	}
	m.add(value.Time, value.Interval,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return value.NewInterval(value.IntervalValue{Micros: a[0].I}), nil
		})
	m.add(value.Interval, value.Time,
		func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			_, inDay := value.SplitTimestamp(a[0].V.Micros)
			return value.NewInt(value.Time, inDay), nil
		})
	return m.fs
}
