package library

import "weir/stream/value"

import (
	"weir/stream/fn"
	"weir/stream/fn/numbers"
)

// castToNumeric is the kernel for casts from integers to numeric.
func castToNumeric(c *fn.KernelCall) {
	a, t := c.Args[0], c.Ctx.Type
	for i := range c.Out.Decs {
		d := value.DecimalFromInt64(a.Vec.Ints[i&a.Mask])
		if t.Precision != 0 || t.HasWideModifier() {
			var err *value.Error
			if d, err = fitNumeric(c.Ctx, d); err != nil {
				c.Fail(i, err)
			}
		}
		c.Out.Decs[i] = d
	}
}

// fitNumeric applies the modifier of x.Type.
func fitNumeric(x *fn.Context, d value.Decimal) (value.Decimal, *value.Error) {
	fitted, err := x.Type.FitNumeric(d)
	if d.IsWide() || fitted.IsWide() {
		x.ChargeNumerics(d, fitted)
	}
	return fitted, err
}

// castNumeric converts a numeric to x.Type, which is a number of kind k.
func castNumeric(x *fn.Context, k value.Kind, d value.Decimal) (value.Datum, *value.Error) {
	if k == value.Numeric {
		d, err := fitNumeric(x, d)
		return value.NewDecimal(d), err
	}
	if d.IsWide() {
		if x.ChargeNumerics(d); !k.IsInteger() {
			return value.Parse(d.String(), value.Of(k)) // which checks the range
		}
		if err := numbers.CheckFinite(d, k); err != nil {
			return value.NullDatum, err
		}
	}
	switch k {
	case value.Float4:
		return value.NewFloat(k, d.Float32()), nil
	case value.Float8:
		return value.NewFloat(k, d.Float()), nil
	}
	v, ok := d.Int64()
	return numbers.IntResult(k, v, ok)
}

// numericTo returns the cast from numeric to the numbers of kind k.
func numericTo(k value.Kind) fn.Scalar {
	return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return castNumeric(x, k, a[0].D)
	}
}

// castFunctions returns the casts among integers, numeric and boolean, those among date and the
// timestamp types, and those from every kind to text.
func castFunctions() []*fn.Form {
	var fs []*fn.Form
	add := func(from, to value.Kind, call fn.Scalar) *fn.Form {
		f := fn.Define(fn.CastName, to, call, from)
		f.Hidden = true
		fs = append(fs, f)
		return f
	}
	ints := []value.Kind{value.Int2, value.Int4, value.Int8}
	for _, from := range ints {
		for _, to := range ints {
			if from != to {
				add(from, to, castInt(to)).Fast(castIntKernel(to))
			}
		}
		add(from, value.Numeric, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			d, err := fitNumeric(x, value.DecimalFromInt64(a[0].I))
			return value.NewDecimal(d), err
		}).Fast(castToNumeric)
		add(value.Numeric, from, numericTo(from))
	}
	add(value.Numeric, value.Numeric, numericTo(value.Numeric))
	add(value.Int4, value.Bool, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return value.NewBool(a[0].I != 0), nil
	})
	add(value.Bool, value.Int4, castInt(value.Int4))
	for _, to := range []value.Kind{value.Timestamp, value.TimestampTZ} {
		add(value.Date, to, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			v, err := value.TimestampFromParts(a[0].I, 0)
			return value.NewInt(to, v), err
		})
		add(to, value.Date, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			days, _ := value.SplitTimestamp(a[0].I)
			return value.NewDate(days), nil
		})
	}
	add(value.Timestamp, value.TimestampTZ, castInt(value.TimestampTZ))
	add(value.TimestampTZ, value.Timestamp, castInt(value.Timestamp))
	for _, k := range fn.AllKinds() {
		switch k {
		case value.Text:
		case value.Record, fn.Rows:
			add(k, value.Text, func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
				return x.TextResult(value.Format(a[0])) // quoting can double the length
			})
		default:
			add(k, value.Text, castToText)
		}
	}
	return fs
}

// castToText returns a value's output form, except that a boolean is spelled out as true or false.
func castToText(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if a[0].Kind == value.Bool {
		return value.NewText([2]string{"false", "true"}[a[0].I]), nil
	}
	return value.NewText(value.Format(a[0])), nil
}

func castInt(to value.Kind) fn.Scalar {
	return func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return numbers.IntResult(to, a[0].I, true)
	}
}

func castIntKernel(to value.Kind) fn.Kernel {
	lo, hi := to.IntRange()
	return func(c *fn.KernelCall) {
		o := c.Args[0]
		for i := range c.Out.Ints {
			v := o.Vec.Ints[i&o.Mask]
			c.Out.Ints[i] = v
			if v < lo || v > hi {
				c.Fail(i, value.IntRangeError(to))
			}
		}
	}
}
