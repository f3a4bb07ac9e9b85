package times

import (
	"math"
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// WithInfinity wraps the functions and casts of dates and timestamps so that they handle infinite
// arguments, and returns them. The wrapped implementations see only finite values. This does not
// change the meaning of stored plans, since protocol versions 1 and 2 have no infinite values.
func WithInfinity(forms []*fn.Form) []*fn.Form {
	for _, f := range forms {
		if rule := infinityRule(f); rule != nil && slices.ContainsFunc(f.Args, dated) {
			guard(f, rule)
		}
	}
	return forms
}

func dated(k fn.Shape) bool {
	return k == value.Date || k == value.Timestamp || k == value.TimestampTZ
}

// infinite returns the sign of the first infinite argument, or 0 if there is none.
func infinite(a []value.Datum) int {
	for i := range a {
		if sign := a[i].Infinite(); sign != 0 {
			return sign
		}
	}
	return 0
}

// infinityRule returns the implementation of f for infinite arguments, following PostgreSQL 15. It
// returns nil if f needs no special handling.
func infinityRule(f *fn.Form) fn.Scalar {
	switch {
	case fn.Original(f.Name) == "to_char" || f.Name == fn.CastName && f.Result == value.Time:
		return func(*fn.Context, []value.Datum) (value.Datum, *value.Error) {
			return value.NullDatum, nil
		}
	case f.Name == "extract" || f.Name == "date_part":
		return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return infiniteField(a[0].S, a[1], f.Result, x.Wide)
		}
	case dated(f.Result):
		return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if f.Name == "date_bin" && a[1].Infinite() == 0 {
				return value.NullDatum, value.Errorf(value.StateDatetimeOverflow, "origin out of range")
			}
			return value.NewInfinite(f.Result, infinite(a)), nil
		}
	case f.Name == "sub" || f.Name == "age":
		return func(*fn.Context, []value.Datum) (value.Datum, *value.Error) {
			what := "timestamps"
			if f.Args[0] == value.Date {
				what = "dates"
			}
			return value.NullDatum, value.Errorf(value.StateDatetimeOverflow,
				"cannot subtract infinite %s", what)
		}
	}
	return nil
}

// infiniteField extracts a field from an infinite time. The result is infinite for monotonically
// increasing fields, and NULL for cyclic ones.
func infiniteField(
	name string, d value.Datum, result value.Kind, wide bool,
) (value.Datum, *value.Error) {
	finite := value.NewInt(d.Kind, 0)
	if result == value.Float8 && d.Kind == value.Date {
		finite.Kind = value.Timestamp
	}
	field := value.DateFieldNamed(name)
	if _, err := field.Of(finite); err != nil || !field.Grows() {
		return value.NullDatum, err
	}
	if result == value.Numeric && wide {
		return value.NewDecimal(value.NumericInf(d.Infinite())), nil
	}
	if result == value.Numeric {
		return value.NullDatum, value.Errorf(value.StateUnsupported,
			"the %s of an infinite time cannot be represented as numeric: use date_part or isfinite", name)
	}
	return value.NewFloat(result, math.Inf(d.Infinite())), nil
}

// guard wraps the scalar, kernel and appender of f so that infinite arguments are handled by rule.
func guard(f *fn.Form, rule fn.Scalar) {
	scalar, kernel, appender := f.Scalar, f.Kernel, f.Appender
	f.Scalar = func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if infinite(a) != 0 && !x.Env.Watermarks {
			return rule(x, a)
		}
		return scalar(x, a)
	}
	if kernel != nil {
		f.Kernel = func(c *fn.KernelCall) {
			if slices.ContainsFunc(c.Args, func(o fn.Operand) bool { return o.Vec.HasInfinite() }) {
				rowByRow(c, f.Scalar)
			} else {
				kernel(c)
			}
		}
	}
	if appender != nil { // to_char
		f.Appender = func(x *fn.Context, dst []byte, args []fn.Operand, i int) ([]byte, *value.Error) {
			if t := args[0]; value.NewInt(f.Args[0], t.Vec.Ints[i&t.Mask]).Infinite() != 0 {
				return nil, nil
			}
			return appender(x, dst, args, i)
		}
	}
}

// rowByRow emulates a kernel by calling scalar for each row. The results must be integers or
// numerics.
func rowByRow(c *fn.KernelCall, scalar fn.Scalar) {
	a := make([]value.Datum, len(c.Args))
	for i := range c.Rows {
		if c.Out.IsNull(i) {
			continue
		}
		for j, o := range c.Args {
			a[j] = o.Vec.Datum(i & o.Mask)
		}
		switch d, err := scalar(c.Ctx, a); {
		case err != nil:
			c.Fail(i, err)
		case d.IsNull():
			c.Out.SetNull(i)
		case d.Kind == value.Numeric:
			c.Out.Decs[i] = d.D
		default:
			c.Out.Ints[i] = d.I
		}
	}
}
