package machine_test

import (
	"encoding/binary"
	"testing"

	"weir/stream/batch"
	"weir/stream/circuit"
	"weir/stream/engine"
	"weir/stream/state"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// farEntries is a store whose keys, the byte ff followed by a number, collide with no row's key.
type farEntries struct{}

func farKey(i uint64) []byte { return binary.BigEndian.AppendUint64([]byte{0xFF}, i) }

func (farEntries) Read(wants []state.Want, visit func(want int, key, value []byte)) {
	for i, w := range wants {
		for n := range uint64(w.Entries) {
			visit(i, farKey(binary.BigEndian.Uint64(w.From[1:])+n), []byte{2})
		}
	}
}

// TestRowsIntoLargeState checks that a row costs eight units when it enters an operator that had
// more than circuit.LargeState entries at the last call of Weigh.
func TestRowsIntoLargeState(t *testing.T) {
	m := machine.New(engine.Limits{})
	err := m.Exec("CREATE TABLE t (k bigint PRIMARY KEY);" +
		"CREATE MATERIALIZED VIEW v AS SELECT DISTINCT k % 10 AS d FROM t")
	if err != nil {
		t.Fatal(err)
	}
	m.Eng.Operators(func(_ engine.StreamID, r *state.Runs) {
		r.Open(farEntries{}, func(yield func(state.Leaf) bool) {
			for i := uint64(0); i < circuit.LargeState; i += 250 {
				yield(state.Leaf{Key: farKey(i), Entries: 250, Cost: 250 * state.EntryCost})
			}
		})
	})
	var least int64
	for i, c := range []struct {
		weigh bool
		large int64
	}{
		{true, 0},  // exactly at the limit
		{false, 0}, // over the limit, but Weigh has not been called
		{true, circuit.LargeWork},
	} {
		if c.weigh {
			m.Eng.Weigh()
		}
		k := value.NewVec(value.Of(value.Int8), 1)
		k.AppendInt(int64(i))
		row := &batch.Batch{Cols: []*value.Vec{k}, Len: 1}
		res, err := m.Step(map[string]machine.Input{"t": {Rows: row}})
		if err != nil || len(res.Views) != 1 {
			t.Fatal(res, err)
		}
		got := res.Views[0].Meter
		if i == 0 {
			least = got.Rows
		}
		if got.Large != c.large || got.Rows != least+c.large {
			t.Errorf("step %d: %+v, want %d more than %d", i, got, c.large, least)
		}
	}
}
