package expr

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// If Env has a Meter, Eval and EvalRow charge identically for calls. A call is charged once for
// each row to which it applies, even if Eval makes a single call for many rows. It is not charged
// for rows that have already failed.

// count charges for a node with the given number of operands, for each row that has not failed.
func (r *run) count(sel []int32, n, operands int) {
	if r.env.Meter != nil {
		r.env.Meter.Calls(int64(r.alive(sel, n)) * int64(operands))
	}
}

// alive returns the number of selected rows that have not failed.
func (r *run) alive(sel []int32, n int) int {
	alive := n
	if len(r.errs) > 0 {
		for i := range n {
			if r.failed.Get(rowAt(sel, i)) {
				alive--
			}
		}
	}
	return alive
}

// stop fails all selected rows because the work budget for calls is exhausted.
func (c *callNode) stop(r *run, sel []int32, n int) fn.Operand {
	return r.stop(sel, n, c.fn, c.t)
}

// stop is callNode.stop for any node of type t.
func (r *run) stop(sel []int32, n int, id fn.Func, t value.Type) fn.Operand {
	for i := range n {
		r.fail(rowAt(sel, i), id, fn.ErrWork)
	}
	return fn.Single(allNull(t, 1))
}

// metered is the variant of loop for a function that declares its work. A call with constant
// arguments is made once, but charged for every row.
func (c *callNode) metered(
	r *run, sel []int32, n int, args []fn.Operand, x *fn.Context, constant bool,
) fn.Operand {
	rows, times := n, int64(1)
	if constant {
		rows, times = 1, int64(r.alive(sel, n))
	}
	if times == 0 && r.env.Meter.IsDetailed() {
		// The call would be free, and could fail for lack of budget without exhausting it.
		return fn.Single(allNull(c.t, 1))
	}
	out, in, fixed := value.NewVec(c.t, rows), newArguments(args), c.work
	if c.anew && r.env.Meter.IsDetailed() {
		fixed = c.f.FixedWork(false)
	}
	for i := range rows {
		if !r.env.Meter.AffordsResults(int64(len(out.Bytes))) {
			return c.stop(r, sel, n)
		}
		if !constant && r.failed.Get(rowAt(sel, i)) || !in.row(i) && !c.f.Nullable {
			out.AppendNull()
			continue
		}
		r.holdResults(x, out)
		d, units, err := c.f.Metered(x, c.scalar, in.datums, fixed)
		r.env.Meter.Spend(units * times)
		c.chargeResult(r, d, times)
		switch {
		case err != nil && constant:
			for i := range n {
				r.fail(rowAt(sel, i), c.fn, err)
			}
		case err != nil:
			r.fail(rowAt(sel, i), c.fn, err)
		}
		out.AppendDatum(d)
	}
	return fn.Operand{Vec: out, Mask: maskOf(constant)}
}

// sized reports in ok whether the cost of the calls depends only on the size of their arguments, so
// that all rows can be charged at once. free reports whether the arguments are too short to cost
// anything.
func (c *callNode) sized(r *run, args []fn.Operand) (free, ok bool) {
	if !c.f.ByArguments() {
		return false, false
	}
	var buf [4]int
	longest := buf[:0]
	for _, a := range args {
		most := uint32(0)
		if v := a.Vec; v.Type.Kind.Class() == value.ClassBytes && v.Len() > 0 {
			from := v.Offs[0]
			for _, to := range v.Offs[1 : v.Len()+1] {
				most = max(most, to-from)
				from = to
			}
		}
		longest = append(longest, int(most))
	}
	units, ok := c.f.Work.Sized(longest)
	return units == 0, ok && (units == 0 || len(r.errs) == 0 && units <= r.env.Meter.Most)
}

// charge charges for the argument bytes of calls that were evaluated for many rows at once.
func (c *callNode) charge(r *run, n int, args []fn.Operand) {
next:
	for i := range n {
		size := int64(0)
		for _, a := range args {
			if a.IsNull(i) && !c.f.Nullable {
				continue next // a strict function is not called with NULL
			}
			if a.Vec.Type.Kind.Class() == value.ClassBytes {
				size += int64(len(a.Text(i)))
			}
		}
		r.env.Meter.Spend(size / c.f.Work.Bytes)
	}
}

// workOf returns the fixed cost of each call of f with the given arguments.
func workOf(f *fn.Form, args []Expr) int64 {
	constant := true
	if f.Work.Recompile > 0 && len(args) > 1 {
		_, constant = args[1].(Const)
	}
	return f.FixedWork(constant)
}
