package operator

import (
	"testing"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// TestDiscardedPassCountsNoLateRow abandons a pass that has left its change out, as a step over its
// budget does. The next attempt must count the same as on a node that has restarted meanwhile.
func TestDiscardedPassCountsNoLateRow(t *testing.T) {
	time, number := value.Of(value.Timestamp), value.Of(value.Int8)
	onTime, at := &plan.Scan{Relation: 1, Fields: []plan.Field{{Type: time}}}, expr.Column{T: time}
	f := &Frontier{}
	f.AddInput(&plan.LateInput{OnTime: onTime, Late: &plan.Scan{Relation: 2}, First: at, Last: at})
	f.AddFloor(func() int64 { return 0 })
	step := func(holds bool, late *batch.Batch) *Context {
		ctx := &Context{}
		f.Begin(nil, holds)
		f.Step(ctx, []Delta{{Marks: []int64{10}}, {Rows: late}})
		return ctx
	}
	step(false, nil)
	step(true, batch.FromRows([]value.Type{time, time, number, number}, [][]value.Datum{
		{value.NewTimestamp(5), value.NewTimestamp(10), value.NewInt8(0), value.NewInt8(1)},
	}, nil))
	f.queue.Accept()

	step(false, nil)
	f.Lose(1)
	f.queue.Discard()

	ctx := step(false, nil)
	if !f.Late() {
		t.Fatal("the change has not left the queue")
	}
	if f.EndPass(ctx); len(ctx.LeftOut) > 0 {
		t.Fatalf("counted as left out: %v", ctx.LeftOut)
	}
}
