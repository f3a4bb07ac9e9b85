package operator

import (
	"math"
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/window"
)

// LateInput outputs the on-time rows of one input of a Frontier, and the late changes that the
// frontier gives it; see plan.LateInput.
type LateInput struct {
	stateless
	frontier    *Frontier
	spec        *plan.LateInput
	number      uint32 // among the inputs of the frontier
	children    int
	relation    uint32
	types       []value.Type
	first, last timeFunction
	admitted    []*batch.Batch // in the current pass
}

// AddInput returns the operator for a node. The frontier's next inputs in the circuit must be the
// children of that node.
func (f *Frontier) AddInput(n *plan.LateInput) *LateInput {
	types := plan.Types(n.Schema())
	s := &LateInput{
		frontier: f, spec: n, number: uint32(len(f.inputs)), children: len(n.Children()),
		relation: n.Relation(), types: types,
		first: newTimeFunction(n.First, types[n.TimeCol]),
		last:  newTimeFunction(n.Last, types[n.TimeCol]),
	}
	f.inputs = append(f.inputs, s)
	for _, source := range n.Clocks() {
		c := streamClock{source, n.Micros, newTimeFunction(source.First, source.Type)}
		if f.clocks = append(f.clocks, c); !c.is(f.clocks[0].Late, f.clocks[0].Watermark) {
			f.peers = append(f.peers, f.clocks[0].Late, c.Late)
		}
	}
	slices.Sort(f.peers)
	f.peers = slices.Compact(f.peers)
	return s
}

// Peers returns the late relations of the streams whose past watermarks the frontier reads.
func (f *Frontier) Peers() []uint32 { return f.peers }

// streamClock is a watermark of a stream that holds the frontier back.
type streamClock struct {
	plan.Source
	micros int64 // allowed lateness
	first  timeFunction
}

func (c *streamClock) is(late uint32, watermark int) bool {
	return c.Late == late && c.Watermark == watermark
}

// Name implements Operator.
func (s *LateInput) Name() string { return "late_input" }

// Types implements Operator.
func (s *LateInput) Types() []value.Type { return s.types }

// Step implements Operator. Its first input has the on-time rows.
func (s *LateInput) Step(ctx *Context, in []Delta) Delta {
	parts := s.admitted
	if s.admitted = nil; in[0].Rows != nil {
		parts = append(parts, in[0].Rows)
	}
	out := Delta{Marks: slices.Repeat([]int64{window.None}, len(s.types))}
	out.Marks[s.spec.TimeCol] = s.last.least(ctx, s.frontier.Floor())
	if len(parts) == 1 {
		out.Rows = parts[0]
	} else if len(parts) > 1 {
		out.Rows = batch.Concat(s.types, parts...)
	}
	return out
}

// DropClosed discards changes that affect only closed results; see plan.DropClosed.
type DropClosed struct {
	stateless
	frontier *Frontier
	col      int
	types    []value.Type
	last     timeFunction
}

// NewDropClosed returns the operator for a node below the frontier.
func (f *Frontier) NewDropClosed(n *plan.DropClosed) *DropClosed {
	types := plan.Types(n.Schema())
	return &DropClosed{
		frontier: f, col: n.Col, types: types, last: newTimeFunction(n.Last, types[n.Col]),
	}
}

// Name implements Operator.
func (d *DropClosed) Name() string { return "drop_closed" }

// Types implements Operator.
func (d *DropClosed) Types() []value.Type { return d.types }

// Step implements Operator.
func (d *DropClosed) Step(ctx *Context, in []Delta) Delta {
	bound := d.last.least(ctx, d.frontier.Floor())
	out := Delta{Rows: in[0].Rows, Marks: make([]int64, len(d.types))}
	for i := range out.Marks {
		out.Marks[i] = in[0].Mark(i)
	}
	if out.Marks[d.col] = bound; out.Rows == nil || !d.frontier.Late() {
		return out
	}
	ctx.Sorting(out.Rows)
	b := out.Rows.Consolidate() // changes that cancel out have left nothing out
	var open []int32
	for i := range b.Len {
		if times := b.Cols[d.col]; times.IsNull(i) || times.Ints[i] >= bound {
			open = append(open, int32(i))
		}
	}
	if len(open) < b.Len {
		d.frontier.Lose(math.MaxInt)
		b = b.Select(open)
	}
	out.Rows = RowsOrNil(b)
	return out
}

// timeFunction is a non-decreasing function of one time.
type timeFunction struct {
	e     expr.Expr
	kind  value.Kind
	calls int64
	// The last argument and result of least. They affect neither results nor metering.
	target, time int64
}

func newTimeFunction(e expr.Expr, of value.Type) timeFunction {
	f := timeFunction{e: e, kind: of.Kind, target: window.None, time: window.None}
	expr.Walk(e, func(e expr.Expr) bool {
		if _, ok := e.(*expr.Call); ok {
			f.calls++
		}
		return true
	})
	return f
}

func (f *timeFunction) eval(t int64) (int64, bool) {
	d, err := expr.EvalRow(f.e, []value.Datum{value.NewInt(f.kind, t)}, fn.Env{Watermarks: true})
	return d.I, err == nil && !d.IsNull()
}

// at applies the function. It returns window.None if that fails.
func (f *timeFunction) at(ctx *Context, t int64) int64 {
	ctx.Charge(f.calls, 0)
	if v, ok := f.eval(t); ok {
		return v
	}
	return window.None
}

// frontierAt applies the function to a watermark less an allowed lateness.
func (f *timeFunction) frontierAt(ctx *Context, w, micros int64) int64 {
	if w == window.None {
		return w
	}
	if micros > 0 {
		w = max(window.Before(w, micros), value.MinTimestamp)
	}
	return f.at(ctx, w)
}

// least returns the earliest time at which the function reaches target, which may be window.None.
func (f *timeFunction) least(ctx *Context, target int64) int64 {
	if f.calls == 0 || target == window.None {
		return target
	}
	if ctx.Charge(searchWork*f.calls, 0); target != f.target {
		f.target, f.time = target, window.LeastTime(target, f.eval)
	}
	return f.time
}
