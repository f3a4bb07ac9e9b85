package operator

import (
	"math"
	"slices"

	"weir/stream/batch"
	"weir/stream/fn/times"
	"weir/stream/value"
	"weir/stream/window"
)

// WindowShape is how a window function cuts time; all in microseconds.
type WindowShape struct {
	Kind                WindowKind
	Size, Slide, Offset int64
}

// WindowKind is the kind of a window function.
type WindowKind uint8

// The kinds; Cumulate takes its step from Slide.
const (
	Tumble WindowKind = iota
	Hop
	Cumulate
)

// Assign appends window_start and window_end to every row, once per window that holds its time;
// a NULL time drops the row.
type Assign struct {
	stateless
	time  int
	shape WindowShape
	grid  *times.Grid // replaces shape if the windows vary in length
	types []value.Type

	checked bool // see CheckRange
	op      int
}

// NewAssign returns a window function over column time of an input with the given types.
func NewAssign(shape WindowShape, time int, in []value.Type) *Assign {
	types := append(append([]value.Type{}, in...), in[time], in[time])
	return &Assign{time: time, shape: shape, types: types}
}

// FollowCalendar replaces the shape with windows that vary in length. It implies CheckRange.
func (a *Assign) FollowCalendar(op int, g *times.Grid) { a.grid, a.op = g, op }

// CheckRange makes a row fail, as an error of operator op, if one of its windows has a bound that
// is not a timestamp. It has no effect in the blocks of protocol versions 1 and 2.
func (a *Assign) CheckRange(op int) { a.checked, a.op = true, op }

// Name implements Operator.
func (a *Assign) Name() string { return "window" }

// Types implements Operator.
func (a *Assign) Types() []value.Type { return a.types }

// Step implements Operator.
func (a *Assign) Step(ctx *Context, in []Delta) Delta {
	out := Delta{Marks: a.outMarks(in[0].Marks)}
	b := in[0].Rows
	if b == nil {
		return out
	}
	var sel []int32
	var starts, ends []int64
	if a.grid != nil {
		sel, starts, ends = a.assignByCalendar(ctx, b)
	} else {
		b = a.assignable(ctx, b)
		ctx.Bound(a.shape.most(b.Cols[a.time].Ints[:b.Len]))
		sel, starts, ends = a.assign(b.Cols[a.time].Ints[:b.Len])
	}
	if sel != nil {
		ctx.ReserveGather(b.Cols, sel)
		b = b.Select(sel)
	}
	t := a.types[len(a.types)-1]
	cols := make([]*value.Vec, 0, len(a.types))
	cols = append(append(cols, b.Cols...), value.NewVecInts(t, starts, nil),
		value.NewVecInts(t, ends, nil))
	out.Rows = RowsOrNil(&batch.Batch{
		Cols: cols, Len: b.Len, Weights: b.Weights, Ord: b.Ord, AppendOnly: b.AppendOnly,
	})
	return out
}

// assignable returns b without the rows that lie in no window, and those that CheckRange fails.
func (a *Assign) assignable(ctx *Context, b *batch.Batch) *batch.Batch {
	ts := b.Cols[a.time]
	lo, hi := value.MinTimestamp+a.shape.Size, value.MaxTimestamp-a.shape.Size
	checked := a.checked && ctx.ChecksOverflow() &&
		slices.ContainsFunc(ts.Ints[:b.Len], func(t int64) bool { return t < lo || t > hi })
	if !checked && !ts.HasNulls() && !ts.HasInfinite() {
		return b
	}
	sel := make([]int32, 0, b.Len)
	for i := range b.Len {
		switch {
		case ts.IsNull(i) || ts.Datum(i).Infinite() != 0:
		case checked && !a.shape.inRange(ts.Ints[i]):
			ctx.Errors.Add(a.op, "window_end", value.ErrTimestampRange.SQLState, b.Cols, i, b.Weight(i))
		default:
			sel = append(sel, int32(i))
		}
	}
	return b.Select(sel)
}

// assign returns the windows of each time and the row that each belongs to; sel is nil when
// every row has one window.
func (a *Assign) assign(ts []int64) (sel []int32, starts, ends []int64) {
	starts = make([]int64, 0, len(ts))
	ends = make([]int64, 0, len(ts))
	if a.shape.Kind == Tumble {
		for _, t := range ts {
			s := window.TumbleStart(t, a.shape.Size, a.shape.Offset)
			starts, ends = append(starts, s), append(ends, s+a.shape.Size)
		}
		return nil, starts, ends
	}
	sel = make([]int32, 0, len(ts))
	for i, t := range ts {
		starts, ends = a.shape.windows(starts, ends, t)
		for len(sel) < len(starts) {
			sel = append(sel, int32(i))
		}
	}
	return sel, starts, ends
}

// calendarWork is the work of finding the calendar windows of a row.
const calendarWork = 2

// assignByCalendar is assignable and assign for windows that vary in length.
func (a *Assign) assignByCalendar(
	ctx *Context, b *batch.Batch,
) (sel []int32, starts, ends []int64) {
	ctx.Charge(calendarWork*int64(b.Len), 0)
	ts, sel := b.Cols[a.time], make([]int32, 0, b.Len)
	var run times.Run
	first := 0 // index of the first window of run
	for i, t := range ts.Ints[:b.Len] {
		if ts.IsNull(i) || ts.Datum(i).Infinite() != 0 {
			continue
		}
		repeats := run.From <= t && t < run.Until
		if !repeats {
			next, err := a.grid.Containing(t)
			if err != nil {
				ctx.Errors.Add(a.op, "window_end", err.SQLState, b.Cols, i, b.Weight(i))
				continue
			}
			run, first = next, len(sel)
		}
		rows := int64(len(sel)) + min(run.Len, math.MaxInt32)
		ctx.Bound(int(min(rows, math.MaxInt)))
		ctx.Reserve(rows * 16)
		for k := range int(run.Len) {
			ctx.Tick()
			var start, end int64
			if repeats {
				start, end = starts[first+k], ends[first+k]
			} else {
				start, end = run.At(int64(k))
			}
			sel, starts, ends = append(sel, int32(i)), append(starts, start), append(ends, end)
		}
	}
	return sel, starts, ends
}

// most bounds the total number of windows that hold the times. It saturates instead of overflowing.
func (w WindowShape) most(ts []int64) int {
	if w.Kind == Tumble {
		return len(ts)
	}
	total := int64(0)
	if each := window.HopCount(w.Size, w.Slide); each > 0 {
		total = int64(len(ts)) * min(each, math.MaxInt32)
	} else { // it has overflowed, for a size that only protocol versions 1 and 2 accept
		for _, t := range ts {
			_, _, n := w.first(t)
			total += min(n, math.MaxInt32)
		}
	}
	return int(min(total, math.MaxInt))
}

// inRange reports whether the bounds of all windows that hold t are timestamps.
func (w WindowShape) inRange(t int64) bool {
	first, _ := w.Mark(t)
	last := first
	if w.Kind == Hop {
		last = window.TumbleStart(t, w.Slide, w.Offset)
	}
	return first >= value.MinTimestamp && last <= value.MaxTimestamp-w.Size
}

// windows appends the windows that hold t, in ascending order of their ends.
func (w WindowShape) windows(starts, ends []int64, t int64) ([]int64, []int64) {
	n := len(starts)
	if w.Kind == Cumulate {
		start, all := window.CumulateEnds(ends, t, w.Size, w.Slide, w.Offset)
		for len(starts) < len(all) {
			starts = append(starts, start)
		}
		return starts, all
	}
	starts = window.HopStarts(starts, t, w.Size, w.Slide, w.Offset)
	for _, s := range starts[n:] {
		ends = append(ends, s+w.Size)
	}
	return starts, ends
}

// outMarks adds the marks of the window columns: those of the first window that holds the mark
// of time, or, between hops, of the next hop to come.
func (a *Assign) outMarks(in []int64) []int64 {
	if in == nil {
		return nil
	}
	start, end := int64(window.None), int64(window.None)
	switch w := in[a.time]; {
	case w == window.None:
	case a.grid == nil:
		start, end = a.shape.Mark(w)
	default:
		if run, err := a.grid.Containing(w); err == nil {
			start, end = run.At(0)
		}
	}
	return append(append(make([]int64, 0, len(in)+2), in...), start, end)
}

// Mark returns the least window_start and window_end that a time at or above w can get.
func (w WindowShape) Mark(t int64) (start, end int64) {
	start, end, _ = w.first(t)
	return start, end
}

// first returns the first window that holds t, and the number of those that do. It must not
// enumerate them: there can be trillions, and a step without rows is not charged for any.
func (w WindowShape) first(t int64) (start, end, n int64) {
	switch w.Kind {
	case Cumulate:
		return window.FirstCumulation(t, w.Size, w.Slide, w.Offset)
	case Hop:
		start, n = window.FirstHop(t, w.Size, w.Slide, w.Offset)
	default:
		start, n = window.TumbleStart(t, w.Size, w.Offset), 1
	}
	return start, start + w.Size, n
}
