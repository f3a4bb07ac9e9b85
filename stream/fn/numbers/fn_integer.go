package numbers

import (
	"math"
	"math/bits"

	"weir/stream/fn"
	"weir/stream/value"
)

// intOp is a binary integer operation. ok is false if the result overflows 64 bits.
type intOp func(a, b int64) (r int64, ok bool)

func AddInt(a, b int64) (int64, bool) {
	r := a + b
	return r, (a^r)&(b^r) >= 0
}

func subInt(a, b int64) (int64, bool) {
	r := a - b
	return r, (a^b)&(a^r) >= 0
}

func mulInt(a, b int64) (int64, bool) {
	hi, lo := bits.Mul64(uint64(a), uint64(b))
	h := int64(hi)
	if a < 0 {
		h -= b
	}
	if b < 0 {
		h -= a
	}
	return int64(lo), h == int64(lo)>>63
}

// divInt divides, truncating towards zero. b must not be 0.
func divInt(a, b int64) (int64, bool) {
	if a == math.MinInt64 && b == -1 {
		return 0, false
	}
	return a / b, true
}

func modInt(a, b int64) (int64, bool) {
	if b == -1 {
		return 0, true
	}
	return a % b, true
}

// integerFunctions returns the operators and functions of int2, int4 and int8.
func integerFunctions() []*fn.Form {
	var fs []*fn.Form
	for _, k := range []value.Kind{value.Int2, value.Int4, value.Int8} {
		fs = append(fs,
			intBinary("add", k, AddInt, addKernel(k)).Infix("+").OnlyOperator().
				Describe("Adds numbers or intervals, or adds days or an interval to a date or time.",
					"2 + 3", "5"),
			intBinary("sub", k, subInt, subKernel(k)).Infix("-").OnlyOperator().
				Describe("Subtracts numbers, intervals, dates or times, or deletes keys or elements from a "+
					"jsonb value.",
					"2 - 3", "-1"),
			intBinary("mul", k, mulInt, nil).Infix("*").OnlyOperator().
				Describe("Multiplies numbers, or an interval by a number.", "2 * 3.5", "7.0"),
			intDivision("div", k, divInt).Infix("/").OnlyOperator().
				Describe("Divides a number or an interval by a number. Integer division truncates towards "+
					"zero.",
					"7 / 2", "3"),
			intDivision("mod", k, modInt).Infix("%").
				Describe("Returns the remainder of a division, which has the sign of the dividend.", "7 % 4",
					"3").
				Example("-7 % 4", "-3"),
			intUnary("neg", k, func(a int64) (int64, bool) { return subInt(0, a) }).
				Prefix("-").OnlyOperator().
				Describe("Negates a number or an interval.", "-(2 + 3)", "-5"),
			intUnary("pos", k, func(a int64) (int64, bool) { return a, true }).Safe().
				Prefix("+").OnlyOperator().
				Describe("Returns its argument unchanged.", "+ 3.5", "3.5"),
			intUnary("abs", k, func(a int64) (int64, bool) {
				if a < 0 {
					return subInt(0, a)
				}
				return a, true
			}).Operator("@").
				Describe("Returns the absolute value.", "abs(-17.4)", "17.4").
				Example("@ -5", "5"),
		)
	}
	return fs
}

// IntResult returns v as an integer of kind k, or a range error if ok is false or v does not fit.
func IntResult(k value.Kind, v int64, ok bool) (value.Datum, *value.Error) {
	lo, hi := k.IntRange()
	if !ok || v < lo || v > hi {
		return value.NullDatum, value.IntRangeError(k)
	}
	return value.NewInt(k, v), nil
}

func intBinary(name string, k value.Kind, op intOp, fast fn.Kernel) *fn.Form {
	f := fn.Define(name, k, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		v, ok := op(a[0].I, a[1].I)
		return IntResult(k, v, ok)
	}, k, k)
	if fast == nil {
		fast = intKernel(k, op)
	}
	return f.Fast(fast)
}

func intKernel(k value.Kind, op intOp) fn.Kernel {
	lo, hi := k.IntRange()
	return func(c *fn.KernelCall) {
		a, b := c.Args[0], c.Args[1]
		x, y, out := a.Vec.Ints, b.Vec.Ints, c.Out.Ints
		for i := range out {
			v, ok := op(x[i&a.Mask], y[i&b.Mask])
			out[i] = v
			if !ok || v < lo || v > hi {
				c.Fail(i, value.IntRangeError(k))
			}
		}
	}
}

func addKernel(k value.Kind) fn.Kernel {
	lo, hi := k.IntRange()
	return func(c *fn.KernelCall) {
		a, b := c.Args[0], c.Args[1]
		x, y, out := a.Vec.Ints, b.Vec.Ints, c.Out.Ints
		for i := range out {
			p, q := x[i&a.Mask], y[i&b.Mask]
			v := p + q
			out[i] = v
			if (p^v)&(q^v) < 0 || v < lo || v > hi {
				c.Fail(i, value.IntRangeError(k))
			}
		}
	}
}

func subKernel(k value.Kind) fn.Kernel {
	lo, hi := k.IntRange()
	return func(c *fn.KernelCall) {
		a, b := c.Args[0], c.Args[1]
		x, y, out := a.Vec.Ints, b.Vec.Ints, c.Out.Ints
		for i := range out {
			p, q := x[i&a.Mask], y[i&b.Mask]
			v := p - q
			out[i] = v
			if (p^q)&(p^v) < 0 || v < lo || v > hi {
				c.Fail(i, value.IntRangeError(k))
			}
		}
	}
}

func intDivision(name string, k value.Kind, op intOp) *fn.Form {
	lo, hi := k.IntRange()
	return fn.Define(name, k, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if a[1].I == 0 {
			return value.NullDatum, value.ErrDivisionByZero
		}
		v, ok := op(a[0].I, a[1].I)
		return IntResult(k, v, ok)
	}, k, k).Fast(func(c *fn.KernelCall) {
		a, b := c.Args[0], c.Args[1]
		x, y, out := a.Vec.Ints, b.Vec.Ints, c.Out.Ints
		for i := range out {
			q := y[i&b.Mask]
			if q == 0 {
				c.Fail(i, value.ErrDivisionByZero) // ignored if the row is NULL
				continue
			}
			v, ok := op(x[i&a.Mask], q)
			out[i] = v
			if !ok || v < lo || v > hi {
				c.Fail(i, value.IntRangeError(k))
			}
		}
	})
}

func intUnary(name string, k value.Kind, op func(a int64) (int64, bool)) *fn.Form {
	lo, hi := k.IntRange()
	return fn.Define(name, k, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		v, ok := op(a[0].I)
		return IntResult(k, v, ok)
	}, k).Fast(func(c *fn.KernelCall) {
		o := c.Args[0]
		for i := range c.Out.Ints {
			v, ok := op(o.Vec.Ints[i&o.Mask])
			c.Out.Ints[i] = v
			if !ok || v < lo || v > hi {
				c.Fail(i, value.IntRangeError(k))
			}
		}
	})
}
