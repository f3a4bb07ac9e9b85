package operator

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/batch"
	"weir/stream/state"
	"weir/stream/value"
)

// TestSinkAddsInAnyOrder writes rows after, before and between the stored ones, sorted or unsorted,
// once or twice each. Whichever code path the sink takes, its delta must be their sum in key order.
func TestSinkAddsInAnyOrder(t *testing.T) {
	types := []value.Type{value.Of(value.Int8), value.Of(value.Int8)}
	rapid.Check(t, func(t *rapid.T) {
		sink, mem, all := NewSink([]int{0}, types), state.NewMem(), map[int64]bool{}
		sink.Reuse = rapid.Bool().Draw(t, "reuse")
		for range 4 {
			from := rapid.Int64Range(0, 3).Draw(t, "range") * 100
			keys := rapid.SliceOfN(rapid.Int64Range(from, from+99), 1, 6).Draw(t, "keys")
			in, want := batch.NewBuilder(types, len(keys)), map[int64]int64{}
			for _, k := range keys {
				in.Add([]value.Datum{value.NewInt8(k), value.NewInt8(-k)}, 1+k%3)
				want[k] += 1 + k%3
				all[k] = true
			}
			w := sink.Write(in.Batch(), mem.Relation(1), nil)
			mem.Apply(1, w.Changes) // panics unless the keys ascend
			if got := w.Delta.Cols[0].Ints; !slices.Equal(got, slices.Sorted(maps.Keys(want))) {
				t.Fatalf("the delta has keys %v", got)
			}
			for i, k := range w.Delta.Cols[0].Ints {
				if w.Delta.Weight(i) != want[k] || w.Delta.Cols[1].Ints[i] != -k {
					t.Fatalf("key %d has the weight %d, want %d", k, w.Delta.Weight(i), want[k])
				}
			}
		}
		n := 0
		mem.Relation(1).Scan(nil, nil, func(_, _ []byte) bool { n++; return true })
		if n != len(all) {
			t.Fatalf("%d rows are stored, want %d", n, len(all))
		}
	})
}

// TestSinkKeepsOnlyWhatItNeeds checks that returned changes stay valid unless the sink is allowed
// to reuse them, and that the memory of a large step is released by later small or empty steps.
func TestSinkKeepsOnlyWhatItNeeds(t *testing.T) {
	sink := NewSink(nil, []value.Type{value.Of(value.Int8)})
	write := func(from, n int) []state.Change {
		v := value.NewVec(value.Of(value.Int8), n)
		for i := range n {
			v.AppendInt(int64(from + i))
		}
		return sink.Write(batch.New([]*value.Vec{v}), state.Version{}, nil).Changes
	}
	first := write(0, 1)
	key := string(first[0].Key)
	if write(1, 1); string(first[0].Key) != key || sink.last.arena != nil {
		t.Error("memory was reused though Reuse is not set")
	}
	sink.Reuse = true
	if a, b := write(0, 10_000), write(10_000, 10_000); &a[0] != &b[0] {
		t.Error("memory was not reused")
	}
	if write(0, 10); cap(sink.last.changes) > 100 {
		t.Errorf("room for %d changes is kept for 10", cap(sink.last.changes))
	}
	if sink.Write(nil, state.Version{}, nil); sink.last.changes != nil {
		t.Error("memory is kept without rows")
	}
	if write(0, sinkKeeps/4); sink.last.changes != nil {
		t.Error("memory of a very large step is kept")
	}
}
