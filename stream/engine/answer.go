package engine

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// Answer is the result of an ad hoc query in columnar form, which needs far less memory than Rows.
type Answer struct {
	Types []value.Type
	Names []string
	// Visible lists the columns that SELECT * returns. The others are hidden.
	Visible []int
	// The rows are in result, or else in cols, where order lists each as often as it occurs. They are
	// ordered as the plan's Sort node says, or by all visible columns if there is none.
	result SortedRows
	order  []int32
	cols   *batch.Batch // nil if there are no rows
	// Errors and Fault have the same meaning as in Rows.
	Errors int64
	Fault  *value.Error
	// Executor is the executor that computed the answer.
	Executor Executor
}

// answerWith returns an Answer without rows.
func answerWith(fields []plan.Field) *Answer {
	a := &Answer{
		Types: plan.Types(fields), Names: make([]string, len(fields)), Visible: plan.Visible(fields),
	}
	for i, f := range fields {
		a.Names[i] = f.Name
	}
	return a
}

// AnswerOf returns an Answer that contains each of the given rows once, in order.
func AnswerOf(fields []plan.Field, rows *batch.Batch) *Answer {
	a := answerWith(fields)
	if rows.Len > 0 {
		a.cols, a.order = rows, upTo(rows.Len)
	}
	return a
}

// Len returns the number of rows.
func (a *Answer) Len() int {
	if a.result != nil {
		return a.result.Len()
	}
	return len(a.order)
}

// Close deletes the temporary file of an answer that has spilled. Its rows cannot be read
// afterwards.
func (a *Answer) Close() {
	if a.result != nil {
		a.result.Close()
	}
}

// Size estimates the memory used by the answer.
func (a *Answer) Size() int64 {
	if a.result != nil {
		return a.result.Size()
	}
	if a.cols == nil {
		return 0
	}
	return a.cols.Size() + 4*int64(len(a.order))
}

// RowsBytes returns the metered size of the result of Rows, which includes DatumBytes for each
// value.
func (a *Answer) RowsBytes() int64 {
	if a.result != nil {
		return a.result.RowsBytes() + DatumBytes*int64(a.Len())*int64(len(a.Types))
	}
	if a.cols == nil {
		return 0
	}
	return batch.GatheredBytes(a.cols.Cols, a.order) + DatumBytes*int64(len(a.order)*len(a.Types))
}

// DatumBytes is the metered overhead of a value that is held as a Datum rather than in a column.
const DatumBytes = 80

// Batch returns the visible columns of rows lo..hi-1 of the answer.
func (a *Answer) Batch(lo, hi int) *batch.Batch {
	if a.result != nil {
		return a.result.Rows(lo, hi).Project(a.Visible)
	}
	if a.cols == nil {
		return &batch.Batch{}
	}
	visible := &batch.Batch{Len: a.cols.Len, AppendOnly: true}
	for _, i := range a.Visible {
		visible.Cols = append(visible.Cols, a.cols.Cols[i])
	}
	return visible.Select(a.order[lo:hi])
}

// Fit returns the end of the leading rows among lo..hi-1 that take about most bytes, and an upper
// estimate of their size. It includes at least one row.
func (a *Answer) Fit(lo, hi int, most int64) (end int, bytes int64) {
	if a.result != nil {
		return a.result.Fit(lo, hi, most)
	}
	if bytes = batch.GatheredBytes(a.cols.Cols, a.order[lo:hi]); bytes <= most {
		return hi, bytes
	}
	for end, bytes = lo, 0; end < hi && bytes < most; end++ {
		bytes += batch.GatheredBytes(a.cols.Cols, a.order[end:end+1])
	}
	return end, bytes
}

// Rows converts the answer to row form.
func (a *Answer) Rows() *Rows {
	r := &Rows{
		Types: a.Types, Names: a.Names, Visible: a.Visible, Errors: a.Errors, Fault: a.Fault,
	}
	if n := a.Len(); a.result != nil && n > 0 {
		all := a.result.Rows(0, n)
		a = &Answer{cols: all, order: upTo(n)}
	}
	if len(a.order) > 0 {
		r.Rows = make([][]value.Datum, len(a.order))
	}
	for i, at := range a.order {
		r.Rows[i] = a.cols.Row(int(at))
	}
	return r
}

// smallLimit is the largest LIMIT or OFFSET for which rows are sorted without first consolidating
// duplicates.
const smallLimit = 1000

// collect applies ORDER BY, OFFSET and LIMIT to b and stores the result in a. If most rows are
// discarded, it copies the rest so that b can be freed.
func (a *Answer) collect(ctx *operator.Context, b *batch.Batch, sort *plan.Sort) error {
	if b == nil {
		return nil
	}
	ctx.CheckInterrupt()
	// A small top-n does not need duplicates consolidated, unless some rows cancel each other out.
	few := sort != nil && !sort.Ties && sort.Limit >= 0 && max(sort.Limit, sort.Offset) <= smallLimit
	if !few || slices.ContainsFunc(b.Weights, func(w int64) bool { return w <= 0 }) {
		b = b.Consolidate()
	}
	if err := a.pick(ctx, b, sort); err != nil {
		return err
	}
	if a.cols = b; len(a.order) < b.Len/2 {
		a.cols, a.order = b.Select(a.order), upTo(len(a.order))
	}
	return nil
}

// pick fills a.order with the indexes of the result rows.
func (a *Answer) pick(ctx *operator.Context, b *batch.Batch, sort *plan.Sort) error {
	if sort == nil {
		sort = &plan.Sort{Limit: -1}
	}
	skip, last := sort.Offset, int32(0) // last is the most recently selected row
	s := &sorter{ctx: ctx, b: b}
	for _, i := range s.ordered(sort, a.Visible) {
		copies := b.Weight(int(i))
		if sort.Limit != 0 { // skip in bulk, since a weight can be in the billions
			skipped := max(0, min(skip, copies))
			skip, copies = skip-skipped, copies-skipped
		}
		for range copies {
			if sort.Limit >= 0 && int64(len(a.order)) >= sort.Limit {
				tied := sort.Ties && sort.Limit > 0 && s.comparePeers(sort.Keys, int(last), int(i)) == 0
				if !tied {
					return nil
				}
			}
			if ctx.MaxRows > 0 && int64(len(a.order)) >= ctx.MaxRows {
				return ErrTooManyRows
			}
			a.order, last = append(a.order, i), i
		}
	}
	return nil
}
