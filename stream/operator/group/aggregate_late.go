package group

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/window"
)

// KeepGroups makes the aggregate accept changes below its watermarks, by freeing nothing.
func (a *Aggregate) KeepGroups() { a.keeps = true }

// SplitClosedGroups makes the aggregate accept the late rows of a frontier below its watermarks, as
// partial groups; see plan.Aggregate.Partial.
func (a *Aggregate) SplitClosedGroups(f *operator.Frontier) { a.splits = f }

// stepLate aggregates the rows of a late pass, in which the watermarks do not advance. Rows of
// closed groups never meet the stored state, so the result does not depend on what has been freed.
func (a *Aggregate) stepLate(ctx *operator.Context, in operator.Delta) *batch.Batch {
	var open, closed []int32
	for i := range in.Rows.Len {
		below := func(col int) bool {
			w, times := in.Mark(col), in.Rows.Cols[col]
			return w != window.None && !times.IsNull(i) && times.Ints[i] < w
		}
		if slices.ContainsFunc(a.groupBy, below) {
			closed = append(closed, int32(i))
		} else {
			open = append(open, int32(i))
		}
	}
	var parts []*batch.Batch
	add := func(to *Aggregate, rows []int32) {
		if b := operator.RowsOrNil(to.step(ctx, in.Rows.Select(rows))); b != nil {
			parts = append(parts, b)
		}
	}
	if open != nil {
		add(a, open)
	}
	if closed != nil {
		add(NewAggregate(a.op, a.in, a.groupBy, -1, true, a.calls), closed)
	}
	if parts == nil {
		return nil
	}
	return batch.Concat(a.types, parts...)
}
