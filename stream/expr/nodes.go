package expr

import (
	"slices"

	"weir/stream/blob"
	"weir/stream/fn"
	"weir/stream/value"
)

// callNode applies a function of the library.
type callNode struct {
	fn     fn.Func
	f      *fn.Form
	args   []node
	t      value.Type
	in     []value.Type // see ctx
	scalar fn.Scalar    // f's, or what it prepared
	work   int64        // units of every call
	weight int64        // see weightOf
	rate   int64        // see argumentRate
	parses bool         // see parses
	anew   bool         // scalar compiles its pattern in every call
	blob   *blob.Blob   // see blobOf
}

func (c *callNode) eval(r *run, sel []int32, n int) fn.Operand {
	if r.env.Meter.Out() {
		return c.stop(r, sel, n)
	}
	r.count(sel, n, 1)
	r.env.Meter.Surcharge(weightBatch + int64(n)*(c.weight-1))
	args := make([]fn.Operand, len(c.args))
	rows, constant := 1, true
	defer r.release(r.held)
	for i, a := range c.args {
		args[i] = r.operand(a, sel, n)
		constant = constant && args[i].Mask == 0
	}
	if !constant {
		rows = n
	}
	if (c.rate > 0 || c.parses) && r.env.Meter.IsDetailed() {
		if c.chargeArguments(r, sel, n, args); r.env.Meter.Out() {
			return c.stop(r, sel, n)
		}
	}
	if c.f.Work.Product > 0 && r.env.Meter.IsDetailed() {
		chargeSearches(r.env.Meter, n, args[0], args[1])
	}
	fail := func(i int, err *value.Error) { r.fail(rowAt(sel, i), c.fn, err) }
	if constant {
		fail = func(_ int, err *value.Error) {
			for i := range n {
				r.fail(rowAt(sel, i), c.fn, err)
			}
		}
	}
	x := &fn.Context{Env: r.env, Type: c.t, In: c.in, Blob: c.blob}
	if r.env.Meter != nil && c.f.Work != (fn.Work{}) {
		free, sized := c.sized(r, args)
		if !free || !sized {
			r.costly++
		}
		if !sized || constant && !free {
			return c.metered(r, sel, n, args, x, constant)
		}
		if !free {
			c.charge(r, n, args)
		}
	}
	if r.env.Meter.Overdrawn() {
		return c.stop(r, sel, n)
	}
	var out *value.Vec
	switch {
	case c.f.Kernel != nil:
		if c.t.Kind.Class() == value.ClassBytes && r.env.Limits.Reserves() {
			r.hold(textBytes(args, 0, rows)) // no kernel returns more than that
		}
		out = c.runKernel(args, rows, x, fail)
	case c.f.Appender != nil:
		out = c.runAppender(r, args, rows, x, fail)
	default:
		out = c.loop(r, args, rows, int64(n/max(rows, 1)), x, fail)
	}
	return fn.Operand{Vec: out, Mask: maskOf(constant)}
}

func maskOf(constant bool) int {
	if constant {
		return 0
	}
	return -1
}

func (c *callNode) runKernel(
	args []fn.Operand, rows int, x *fn.Context, fail func(int, *value.Error),
) *value.Vec {
	out := value.NewVecLen(c.t, rows)
	if !c.f.Nullable {
		for _, a := range args {
			switch {
			case a.Mask != 0:
				out.Nulls = out.Nulls.Or(a.Vec.Nulls)
			case a.Vec.IsNull(0):
				return allNull(c.t, rows)
			}
		}
	}
	k := &fn.KernelCall{Args: args, Out: out, Rows: rows, Ctx: x}
	k.Fail = func(i int, err *value.Error) {
		if out.IsNull(i) {
			return
		}
		out.SetNull(i)
		fail(i, err)
	}
	c.f.Kernel(k)
	zeroNulls(out)
	return out
}

// zeroNulls restores the rule that NULLs keep a zero in their slot.
func zeroNulls(v *value.Vec) {
	if v.Nulls == nil {
		return
	}
	for i := range v.Len() {
		if v.Nulls.Get(i) {
			v.SetNull(i)
		}
	}
}

func allNull(t value.Type, n int) *value.Vec {
	v := value.NewVec(t, n)
	for range n {
		v.AppendNull()
	}
	return v
}

func (c *callNode) runAppender(
	r *run, args []fn.Operand, rows int, x *fn.Context, fail func(int, *value.Error),
) *value.Vec {
	out := value.NewVec(c.t, rows)
	nulls := slices.ContainsFunc(args, func(a fn.Operand) bool { return a.Vec.HasNulls() })
	for i := range rows {
		if nulls && slices.ContainsFunc(args, func(a fn.Operand) bool { return a.IsNull(i) }) {
			out.AppendNull()
			continue
		}
		r.holdResults(x, out)
		b, err := c.f.Appender(x, out.Bytes, args, i)
		if err != nil {
			fail(i, err)
		}
		if err != nil || b == nil {
			out.AppendNull()
			continue
		}
		out.Bytes = b
		out.EndBytes()
	}
	return out
}

// loop calls the scalar function row by row. Each result stands for the given number of rows.
func (c *callNode) loop(
	r *run, args []fn.Operand, rows int, times int64, x *fn.Context, fail func(int, *value.Error),
) *value.Vec {
	out, in := value.NewVec(c.t, rows), newArguments(args)
	for i := range rows {
		if !in.row(i) && !c.f.Nullable {
			out.AppendNull()
			continue
		}
		r.holdResults(x, out)
		d, err := value.NullDatum, fn.ErrWork
		if r.env.Meter.AffordsResults(int64(len(out.Bytes))) {
			d, err = c.scalar(x, in.datums)
		}
		if err != nil {
			fail(i, err)
			d = value.NullDatum
		}
		c.chargeResult(r, d, times)
		out.AppendDatum(d)
	}
	return out
}

// arguments are those of a call, row by row.
type arguments struct {
	from   []fn.Operand
	whole  []fn.Texts
	datums []value.Datum // of the row
	nulls  bool          // one that is the same for all rows is NULL
}

func newArguments(from []fn.Operand) *arguments {
	a := &arguments{
		from: from, whole: make([]fn.Texts, len(from)), datums: make([]value.Datum, len(from)),
	}
	for j, o := range from {
		if o.Mask == 0 {
			a.datums[j] = o.Vec.Datum(0)
			a.nulls = a.nulls || a.datums[j].IsNull()
		} else {
			a.whole[j] = fn.TextsOf(o.Vec)
		}
	}
	return a
}

// row goes to row i and reports whether none of its arguments is NULL.
func (a *arguments) row(i int) bool {
	whole := !a.nulls
	for j, o := range a.from {
		if o.Mask != 0 {
			a.datums[j] = a.whole[j].Datum(o.Vec, i)
			whole = whole && !a.datums[j].IsNull()
		}
	}
	return whole
}
