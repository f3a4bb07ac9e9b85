package operator

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// Expand ends a batch once it has this many rows or bytes.
const (
	expandRows  = 4096
	expandBytes = 4 << 20
)

// Expand computes the same rows as Step, in the same order, but passes them to emit in batches of
// bounded size, so that a call may return any number of rows in constant memory. It stops and
// returns false as soon as emit does. emit may keep its batch.
//
// It is for ad hoc queries only: a call that fails is added to ctx.Errors, but some of its rows may
// have been emitted already. If the operator has several calls, their rows for one input row are
// held in memory.
func (f *Flatten) Expand(ctx *Context, in *batch.Batch, emit func(*batch.Batch) bool) (more bool) {
	reserved := ctx.Reserved
	defer func() {
		ctx.Reserved = reserved
		if r := recover(); r != nil && r != (expansionStopped{}) {
			panic(r)
		}
	}()
	args, failed := f.arguments(ctx, in)
	x := expansion{
		f: f, ctx: ctx, in: f.withoutUnread(in), emit: emit, sets: newSets(ctx, f.spec.Calls, args),
	}
	x.made = batch.NewBuilder(f.spec.Fields, 0)
	if len(f.spec.Calls) == 1 {
		x.sets.emits[0] = x.add
	}
	for i := range in.Len {
		if failed.Get(i) {
			continue
		}
		if id, err := x.expand(i); err != nil {
			ctx.Errors.Add(f.op, string(id), err.SQLState, in.Cols, i, in.Weight(i))
		}
	}
	x.flush()
	return true
}

// withoutUnread returns the input with NULLs in place of the variable-length values that are not
// read, so that they are not copied for each output row.
func (f *Flatten) withoutUnread(in *batch.Batch) *batch.Batch {
	if f.Read == nil {
		return in
	}
	out := *in
	out.Cols = slices.Clone(in.Cols)
	for c, t := range f.spec.In {
		if !f.Read[c] && t.Kind.Class() == value.ClassBytes {
			out.Cols[c] = value.NewVec(t, in.Len)
			for range in.Len {
				out.Cols[c].AppendNull()
			}
		}
	}
	return &out
}

// expansionStopped is the panic value that ends a call whose remaining rows are not needed.
type expansionStopped struct{}

// expansion is the state of one call of Flatten.Expand.
type expansion struct {
	f    *Flatten
	ctx  *Context
	in   *batch.Batch
	emit func(*batch.Batch) bool
	sets *sets

	row      int32 // the current input row
	rowBytes int   // the size of its variable-length values
	count    int64 // rows produced for it so far

	made  *batch.Builder // the functions' columns of the pending batch
	sel   []int32        // its input rows
	bytes int            // the size of its variable-length values
}

// expand produces the rows for input row i.
func (x *expansion) expand(i int) (fn.SetFunc, *value.Error) {
	x.row, x.rowBytes, x.count = int32(i), 0, 0
	for _, c := range x.in.Cols {
		if c != nil && len(c.Offs) > i+1 {
			x.rowBytes += int(c.Offs[i+1] - c.Offs[i])
		}
	}
	if !x.integers(i) {
		height, id, err := x.sets.call(i)
		if err != nil {
			return id, err
		}
		for k := range height {
			x.sets.row(x.made, k)
			x.endRow()
		}
	}
	if x.count == 0 && x.f.spec.Outer {
		x.f.absent(x.made)
		x.keep()
	}
	return "", nil
}

// integers produces the rows for input row i without boxing them, if the only call is a series of
// integers.
func (x *expansion) integers(i int) bool {
	calls := x.f.spec.Calls
	if len(calls) > 1 {
		return false
	}
	next, step, count, ok := library.IntegerSeries(calls[0].Fn, x.sets.arguments(0, i))
	if !ok || count > x.ctx.Env.Limits.MaxSetRows() {
		return false
	}
	for range count {
		x.made.Cols[0].AppendInt(next)
		next += step
		x.endRow()
	}
	return true
}

// add appends a row of the only call.
func (x *expansion) add(r []value.Datum) {
	for j := range r {
		x.made.Cols[j].AppendDatum(r[j])
		x.bytes += r[j].VarBytes()
	}
	x.endRow()
}

// endRow completes a row whose function columns have been appended.
func (x *expansion) endRow() {
	if x.count++; x.f.spec.Ordinality {
		x.made.Cols[len(x.made.Cols)-1].AppendInt(x.count)
	}
	x.keep()
}

func (x *expansion) keep() {
	x.sel = append(x.sel, x.row)
	if x.bytes += x.rowBytes; len(x.sel) == expandRows || x.bytes >= expandBytes {
		x.flush()
	}
}

func (x *expansion) flush() {
	if len(x.sel) == 0 {
		return
	}
	x.ctx.CheckInterrupt()
	out := x.in.Select(x.sel)
	out.Ord = nil
	out.Cols = append(out.Cols, x.made.Cols...)
	x.made, x.sel, x.bytes = batch.NewBuilder(x.f.spec.Fields, len(x.sel)), x.sel[:0], 0
	if !x.emit(out) {
		panic(expansionStopped{})
	}
}
