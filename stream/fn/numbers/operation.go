package numbers

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// binaryOp is an operation on numerics. One that has a single operand ignores the second.
type binaryOp func(a, b value.Decimal) (value.Decimal, *value.Error)

// operation is a function of numerics in its exact form, and in the one of protocol versions 1 to
// 3, which rounds to 38 digits.
type operation struct {
	exact, narrow binaryOp
	power         bool // it is charged as a root, a power or a logarithm
}

func exactly(op binaryOp) operation { return operation{exact: op, narrow: op} }

func ofOne(op func(value.Decimal) (value.Decimal, *value.Error)) binaryOp {
	return func(a, _ value.Decimal) (value.Decimal, *value.Error) { return op(a) }
}

func exhausted(_, _ value.Decimal) (value.Decimal, *value.Error) {
	return value.Decimal{}, fn.ErrWork
}

func (o *operation) in(x *fn.Context) binaryOp {
	if x.Wide {
		return o.exact
	}
	return o.narrow
}

// charge charges for a call that had a wide operand or result, or failed with err. It returns err,
// or fn.ErrWork if the budget is now exhausted.
func (o *operation) charge(x *fn.Context, err *value.Error, ds ...value.Decimal) *value.Error {
	if err == value.ErrNumericLimit { // the result may have been computed
		x.ChargeDigits(2 * value.MaxNumericDigits)
	}
	if x.ChargeNumerics(ds...); o.power {
		x.ChargePower(err, ds...)
	}
	// Earlier versions, which have no wide values, report their own errors first.
	if x.Env.Meter.Overdrawn() && (err == nil || err == value.ErrNumericLimit) {
		return fn.ErrWork
	}
	return err
}

// define returns the function of one or two arguments.
func (o operation) define(name string, args ...fn.Shape) *fn.Form {
	return fn.Define(name, value.Numeric,
		func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			var second value.Decimal
			if len(a) > 1 && a[1].Kind == value.Numeric {
				second = a[1].D
			} else if last := &a[len(a)-1]; last.Kind != value.Numeric {
				second = value.DecimalFromInt64(last.I)
			}
			d, err := o.in(x)(a[0].D, second)
			if err != nil || d.IsWide() || a[0].D.IsWide() || second.IsWide() {
				err = o.charge(x, err, a[0].D, second, d)
			}
			return value.NewDecimal(d), err
		}, args...)
}

func (o operation) unary(name string) *fn.Form { return o.define(name, value.Numeric) }

//go:noinline // if it were inlined, the calls in its closures would not be
func (o operation) binary(name string) *fn.Form {
	return o.define(name, value.Numeric, value.Numeric).Fast(func(c *fn.KernelCall) {
		a, b, op := c.Args[0], c.Args[1], o.in(c.Ctx)
		xs, ys, out := a.Vec.Decs, b.Vec.Decs, c.Out.Decs
		for i := range out {
			x, y := &xs[i&a.Mask], &ys[i&b.Mask]
			d, err := op(*x, *y)
			out[i] = d
			if err == nil && x.Scale|y.Scale|d.Scale != value.WideScale {
				continue
			}
			if err = o.charge(c.Ctx, err, *x, *y, d); err != nil {
				c.Fail(i, err)
			}
			if err == fn.ErrWork {
				op = exhausted
			}
		}
	})
}
