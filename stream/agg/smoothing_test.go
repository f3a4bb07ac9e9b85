package agg

import (
	"testing"

	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

func TestMaxSeriesRows(t *testing.T) {
	x := value.NewFloat(value.Float8, 0.5)
	column := value.FromDatums(value.Of(value.Float8), x)
	for rows, want := range map[int64]*value.Error{
		aggregates.MaxSeriesRows: nil, aggregates.MaxSeriesRows + 1: aggregates.ErrSeriesRows,
	} {
		_, err := smooth(Call{Func: aggregates.EWMA}, []*value.Vec{column, column}, []int64{rows})
		_, naive := aggregates.EWMA.Def().Naive(aggregates.Call{},
			[]aggregates.Input{{Arg: x, Extra: x, Weight: rows}})
		if err != want || naive != want {
			t.Errorf("%d rows give %v, and %v in the reference; want %v", rows, err, naive, want)
		}
	}
}
