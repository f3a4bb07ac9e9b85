package operator

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
	"weir/stream/window"
)

// AdmitSpec configures an Admit operator. The fields are described in plan.Admit.
type AdmitSpec struct {
	Stream           uint32 // the stream to whose log the offsets refer
	TimeCol          int
	Micros           int64
	Bucket, Earliest expr.Expr
}

// LateRow identifies a late row, or its retraction, that a view has excluded.
type LateRow struct {
	Stream    uint32
	Offset    int64
	Retracted bool
}

// LeaveOut records a late row that the view has excluded from at least one window.
func (c *Context) LeaveOut(r LateRow) {
	if c.LeftOut == nil {
		c.LeftOut = map[LateRow]struct{}{}
	}
	c.Charge(1, 0)
	c.LeftOut[r] = struct{}{}
}

// Admit emits the on-time rows of a stream, plus those late rows whose window was still open when
// they arrived. It records the other late rows in Context.LeftOut.
type Admit struct {
	stateless
	spec  AdmitSpec
	types []value.Type
	width int   // number of columns in the on-time input
	calls int64 // number of function calls in Bucket
	// starts caches recent bucket starts. It memoises a pure function and affects neither results nor
	// metering.
	starts map[int64]int64
}

// searchWork is the work of finding the start of a bucket, per function call in Bucket.
const searchWork = 16

// NewAdmit returns an Admit operator with the given output types.
func NewAdmit(spec AdmitSpec, types []value.Type) *Admit {
	a := &Admit{spec: spec, types: types, width: len(types), starts: map[int64]int64{}}
	if spec.Earliest != nil {
		a.width -= 2
	}
	if spec.Bucket != nil {
		expr.Walk(spec.Bucket, func(e expr.Expr) bool {
			if _, ok := e.(*expr.Call); ok {
				a.calls++
			}
			return true
		})
	}
	return a
}

// Name implements Operator.
func (a *Admit) Name() string { return "admit" }

// Types implements Operator.
func (a *Admit) Types() []value.Type { return a.types }

// Step implements Operator. The first input has the on-time rows, the second the late ones.
func (a *Admit) Step(ctx *Context, in []Delta) Delta {
	out := Delta{Rows: in[0].Rows, Marks: a.outMarks(ctx, in[0])}
	if b := out.Rows; b != nil && a.spec.Earliest != nil {
		none := value.NewVec(a.types[a.width+1], b.Len)
		for range b.Len {
			none.AppendNull()
		}
		wide := *b
		wide.Cols = append(slices.Clip(b.Cols), b.Cols[a.spec.TimeCol], none)
		out.Rows = &wide
	}
	switch late := a.admitted(ctx, in[1].Rows); {
	case late == nil:
	case out.Rows == nil:
		out.Rows = late
	default:
		out.Rows = batch.Concat(a.types, out.Rows, late)
	}
	return out
}

func (a *Admit) outMarks(ctx *Context, in Delta) []int64 {
	if a.spec.TimeCol < 0 {
		return in.Marks
	}
	w := in.Mark(a.spec.TimeCol)
	if w == window.None {
		return nil
	}
	out := slices.Repeat([]int64{window.None}, len(a.types))
	if w = a.withLateness(w); a.spec.Earliest != nil {
		out[a.width] = w
	} else {
		out[a.spec.TimeCol] = a.start(ctx, a.spec.Bucket, w)
	}
	return out
}

// withLateness subtracts the allowed lateness from a watermark.
func (a *Admit) withLateness(w int64) int64 {
	return max(window.Before(w, a.spec.Micros), value.MinTimestamp)
}

// admitted selects the late rows for which at least one window is still open.
func (a *Admit) admitted(ctx *Context, b *batch.Batch) *batch.Batch {
	if b == nil {
		return nil
	}
	missed, offsets := b.Cols[a.width], b.Cols[a.width+1].Ints
	var sel []int32
	var allOpen, someOpen int64 // the earliest times for which all windows, and some windows, are open
	last := int64(window.None)
	for i := range b.Len {
		inAll, inSome := false, false
		switch {
		case a.spec.TimeCol < 0:
		case missed.IsNull(i):
			inAll, inSome = true, true
		default:
			if w := a.withLateness(missed.Ints[i]); w != last {
				last, allOpen = w, a.start(ctx, a.spec.Bucket, w)
				if someOpen = allOpen; a.spec.Earliest != nil {
					someOpen = a.start(ctx, a.spec.Earliest, w)
				}
			}
			t := b.Cols[a.spec.TimeCol].Ints[i]
			inAll, inSome = t >= allOpen, t >= someOpen
		}
		if inSome {
			sel = append(sel, int32(i))
		}
		if !inAll {
			ctx.LeaveOut(LateRow{a.spec.Stream, offsets[i], b.Weight(i) < 0})
		}
	}
	if len(sel) == 0 {
		return nil
	}
	out := b.Select(sel)
	cols := slices.Clip(out.Cols[:a.width])
	if a.spec.Earliest != nil {
		cols = append(cols, a.delayed(ctx, out)...)
	}
	return &batch.Batch{
		Cols: cols, Len: out.Len, Weights: out.Weights, Ord: out.Ord, AppendOnly: out.AppendOnly,
	}
}

// delayed computes the two extra columns of late rows for overlapping windows: the effective time
// and the row's own bucket.
func (a *Admit) delayed(ctx *Context, b *batch.Batch) []*value.Vec {
	ctx.Charge(a.calls*int64(b.Len), 0)
	effective, own := value.NewVec(a.types[a.width], b.Len), value.NewVec(a.types[a.width+1], b.Len)
	missed := b.Cols[a.width]
	for i, t := range b.Cols[a.spec.TimeCol].Ints[:b.Len] {
		if !missed.IsNull(i) && t < a.withLateness(missed.Ints[i]) {
			if bucket, ok := a.eval(a.spec.Bucket, t); ok {
				effective.AppendInt(a.withLateness(missed.Ints[i]))
				own.AppendInt(bucket)
				continue
			}
			// a downstream operator evaluates the same expression and reports the error
			t = a.withLateness(missed.Ints[i])
		}
		effective.AppendInt(t)
		own.AppendNull()
	}
	return []*value.Vec{effective, own}
}

// start returns the earliest time whose bucket is at least f(w), capped at w. If f is nil, it
// returns w.
func (a *Admit) start(ctx *Context, f expr.Expr, w int64) int64 {
	if f == nil {
		return w
	}
	ctx.Charge(searchWork*a.calls, 0)
	target, ok := a.eval(f, w)
	if !ok {
		return w
	}
	t, known := a.starts[target]
	if !known {
		t = window.LeastTime(target, func(t int64) (int64, bool) { return a.eval(a.spec.Bucket, t) })
		if len(a.starts) >= 4 {
			clear(a.starts)
		}
		a.starts[target] = t
	}
	return min(t, w)
}

func (a *Admit) eval(f expr.Expr, t int64) (int64, bool) {
	d, err := expr.EvalRow(f, []value.Datum{value.NewInt(a.types[a.spec.TimeCol].Kind, t)}, fn.Env{})
	return d.I, err == nil && !d.IsNull()
}
