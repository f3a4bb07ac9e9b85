package operator

import (
	"math"
	"testing"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// seriesOver returns a Flatten that calls the given functions on the three columns of rows.
func seriesOver(t *testing.T, rows [][3]int64, names ...string) (*Flatten, *batch.Batch) {
	t.Helper()
	int8 := value.Of(value.Int8)
	spec := FlattenSpec{In: []value.Type{int8, int8, int8}, Ordinality: true, Outer: true}
	for _, name := range names {
		call := SetCall{Fn: fn.SetFunc(name + "(int8,int8,int8)"), Width: 1}
		for i := range 3 {
			p, err := expr.Compile(expr.Column{Index: i, T: int8})
			if err != nil {
				t.Fatal(err)
			}
			call.Args = append(call.Args, p)
		}
		spec.Calls, spec.Fields = append(spec.Calls, call), append(spec.Fields, int8)
	}
	spec.Fields = append(spec.Fields, int8)
	in := &batch.Batch{Len: len(rows)}
	for i := range 3 {
		in.Cols = append(in.Cols, value.NewVec(int8, len(rows)))
		for _, r := range rows {
			in.Cols[i].AppendInt(r[i])
		}
	}
	return NewFlatten(0, spec), in
}

func TestExpandGivesTheRowsOfStepInBoundedBatches(t *testing.T) {
	rows := [][3]int64{
		{1, 10_000, 1},
		{5, 1, 1},
		{5, 1, -2},
		{3, 3, 1},
		{1, 5, 0},
		{1, 9, 4},
		{math.MinInt64, math.MaxInt64, math.MaxInt64},
		{math.MaxInt64, math.MinInt64, math.MinInt64},
	}
	for _, names := range [][]string{{"generate_series"}, {"range"}, {"range", "generate_series"}} {
		f, in := seriesOver(t, rows, names...)
		want := f.Step(&Context{Errors: NewErrors()}, []Delta{{Rows: in}})
		ctx := &Context{Errors: NewErrors()}
		var parts []*batch.Batch
		f.Expand(ctx, in, func(b *batch.Batch) bool {
			if parts = append(parts, b); b.Len > expandRows {
				t.Errorf("%v: a batch of %d rows", names, b.Len)
			}
			return true
		})
		if got := (Delta{Rows: batch.Concat(f.Types(), parts...)}); got.String() != want.String() {
			t.Errorf("%v: Expand gives %d rows unlike the %d of Step",
				names, got.Len(), want.Len())
		}
		if errs := ctx.Errors.Rows(); errs == nil || errs.Len != 1 {
			t.Errorf("%v: the step of zero is not reported", names)
		}
	}
}

func TestExpandStopsAnEndlessSeries(t *testing.T) {
	f, in := seriesOver(t, [][3]int64{{math.MinInt64, math.MaxInt64, 1}}, "generate_series")
	ctx, rows := &Context{Errors: NewErrors()}, 0
	ctx.LimitByMemory()
	more := f.Expand(ctx, in, func(b *batch.Batch) bool {
		rows += b.Len
		return rows <= 2*fn.MaxSetRows
	})
	if more || rows <= 2*fn.MaxSetRows {
		t.Errorf("Expand returned %v after %d rows", more, rows)
	}
}
