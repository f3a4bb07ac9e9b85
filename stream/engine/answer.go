package engine

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// Answer is the answer of a one-shot query in columns, which take a small part of the memory of
// Rows.
type Answer struct {
	Types []value.Type
	Names []string
	// Visible are the columns that SELECT * shows; the others are hidden.
	Visible []int
	// Order are the rows of the answer as places in the columns, each as often as it counts: in the
	// order of Sort, or by the whole visible row if the query does not order.
	Order []int32
	cols  *batch.Batch // nil if there is no row
	// Errors and Fault are as in Rows.
	Errors int64
	Fault  *value.Error
	// Executor is the executor that computed the answer.
	Executor Executor
}

// AnswerOf is the answer that has these rows, each once and in their order.
func AnswerOf(fields []plan.Field, rows *batch.Batch) *Answer {
	a := &Answer{
		Types: plan.Types(fields), Names: make([]string, len(fields)), Visible: plan.Visible(fields),
	}
	for i, f := range fields {
		a.Names[i] = f.Name
	}
	if rows.Len > 0 {
		a.cols, a.Order = rows, upTo(rows.Len)
	}
	return a
}

// Len is the number of rows.
func (a *Answer) Len() int { return len(a.Order) }

// Size is about how much memory the answer takes.
func (a *Answer) Size() int64 {
	if a.cols == nil {
		return 0
	}
	return a.cols.Size() + 4*int64(len(a.Order))
}

// RowsBytes is the agreed size of the result of Rows, which takes DatumBytes for each value.
func (a *Answer) RowsBytes() int64 {
	if a.cols == nil {
		return 0
	}
	return batch.GatheredBytes(a.cols.Cols, a.Order) + DatumBytes*int64(len(a.Order)*len(a.Types))
}

// DatumBytes is what a value counts that is held on its own rather than in a column.
const DatumBytes = 80

// Batch returns the visible columns of rows lo..hi-1 of the answer.
func (a *Answer) Batch(lo, hi int) *batch.Batch {
	if a.cols == nil {
		return &batch.Batch{}
	}
	shown := &batch.Batch{Len: a.cols.Len, AppendOnly: true}
	for _, i := range a.Visible {
		shown.Cols = append(shown.Cols, a.cols.Cols[i])
	}
	return shown.Select(a.Order[lo:hi])
}

// Rows gives the rows one by one.
func (a *Answer) Rows() *Rows {
	r := &Rows{
		Types: a.Types, Names: a.Names, Visible: a.Visible, Errors: a.Errors, Fault: a.Fault,
	}
	if len(a.Order) > 0 {
		r.Rows = make([][]value.Datum, len(a.Order))
	}
	for i, at := range a.Order {
		r.Rows[i] = a.cols.Row(int(at))
	}
	return r
}

// fewRows is the greatest LIMIT under which equal rows are not merged first.
const fewRows = 1000

// collect orders and cuts the rows of the answer, and lets the others go.
func (a *Answer) collect(ctx *operator.Context, b *batch.Batch, sort *plan.Sort) error {
	if b == nil {
		return nil
	}
	ctx.CheckInterrupt()
	// The first few are found among equal rows as well, unless some of these cancel.
	few := sort != nil && !sort.Ties && sort.Limit >= 0 && max(sort.Limit, sort.Offset) <= fewRows
	if !few || slices.ContainsFunc(b.Weights, func(w int64) bool { return w <= 0 }) {
		b = b.Consolidate()
	}
	if err := a.pick(ctx, b, sort); err != nil {
		return err
	}
	if a.cols = b; len(a.Order) < b.Len/2 {
		a.cols, a.Order = b.Select(a.Order), upTo(len(a.Order))
	}
	return nil
}

// pick finds the rows of the answer in their order.
func (a *Answer) pick(ctx *operator.Context, b *batch.Batch, sort *plan.Sort) error {
	if sort == nil {
		sort = &plan.Sort{Limit: -1}
	}
	skip, last := sort.Offset, int32(0) // last: the row last taken
	for _, i := range ordered(ctx, b, sort, a.Visible) {
		copies := b.Weight(int(i))
		if sort.Limit != 0 { // a row may count billions of times
			skipped := max(0, min(skip, copies))
			skip, copies = skip-skipped, copies-skipped
		}
		for range copies {
			if sort.Limit >= 0 && int64(len(a.Order)) >= sort.Limit {
				tied := sort.Ties && sort.Limit > 0 && comparePeers(b, sort.Keys, int(last), int(i)) == 0
				if !tied {
					return nil
				}
			}
			if ctx.MaxRows > 0 && int64(len(a.Order)) >= ctx.MaxRows {
				return ErrTooManyRows
			}
			a.Order, last = append(a.Order, i), i
		}
	}
	return nil
}
