package group

import (
	"bytes"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// KeyColumns returns the output columns of which the key of a group consists, in key order.
func (a *Aggregate) KeyColumns() []int { return a.order }

// Groups returns the state that has an entry for each group.
func (a *Aggregate) Groups() state.Reader { return a.groups.Version() }

// Replay returns the current output rows of the given entries of Groups, which must be ascending.
// It changes no state. Groups whose result fails are omitted, and were recorded when they did.
func (a *Aggregate) Replay(ctx *operator.Context, groups []state.Change) *batch.Batch {
	defer func(errs *operator.Errors) { ctx.Errors = errs }(ctx.Errors)
	ctx.Errors = operator.NewErrors()
	a.meter.Begin(ctx)
	defer a.meter.End()
	in := &batch.Batch{Cols: make([]*value.Vec, len(a.in)), Len: len(groups)}
	cols := make([]*value.Vec, len(a.order))
	for i, p := range a.order {
		cols[i] = value.NewVec(a.types[p], len(groups))
		in.Cols[a.groupBy[p]] = cols[i]
	}
	for _, g := range groups {
		if len(cols) > 0 && row.DecodeKeyInto(cols, g.Key) != nil {
			panic(operator.Conflict{Reason: "the key of a group does not decode"})
		}
	}
	of := a.table.Assign(ctx, cols, in.Len)
	out := a.emitter(ctx, in, in.Len)
	for i, g := range groups {
		a.load(bytes.Clone(g.Value))
		out.emit(g.Key, of[i], 1)
		out.settle()
	}
	return out.batch()
}
