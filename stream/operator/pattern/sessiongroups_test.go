package pattern

import (
	"math"
	"testing"

	"weir/stream/agg"
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/operator"
	"weir/stream/operator/group"
	"weir/stream/value"
)

func TestComparisonsWithTheExtremeOfASessionAreCharged(t *testing.T) {
	const rows, length = 20, 1000
	elem := value.Of(value.Int4)
	types := []value.Type{value.Of(value.Timestamp), value.ArrayOf(elem)}
	b := batch.NewBuilder(types, 0)
	b.Add([]value.Datum{value.NewTimestamp(0), value.NewArray(elem, make([]value.Datum, length))}, 1)
	for range rows {
		b.Add([]value.Datum{value.NewTimestamp(1), value.NewArray(elem, nil)}, 1)
	}
	call := agg.Call{Func: aggregates.Max, Arg: 1, Extra: -1, Filter: -1, Type: types[1]}
	op := NewSessionGroups(NewSession(1, nil, -1, 0, 10, false, types), []int{2},
		[]group.Call{{Call: call}})
	m := &fn.Meter{Left: math.MaxInt32, Detailed: true}
	ctx := &operator.Context{Env: fn.Env{Meter: m}, Cost: operator.Cost{MaxBytes: 1 << 20}}
	op.Step(ctx, []operator.Delta{{Rows: b.Batch()}})
	if want := int64(rows * length * fn.ElementCalls / 64); m.Units < want {
		t.Errorf("charged %d units, want at least %d", m.Units, want)
	}
}
