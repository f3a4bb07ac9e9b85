package engine

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

// TestLimitGivesTheFirstRows checks that top-n selection returns the same rows as a full sort,
// including with OFFSET and WITH TIES.
func TestLimitGivesTheFirstRows(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		n := rng.IntN(40)
		b := &batch.Batch{Len: n, Cols: []*value.Vec{
			value.NewVec(value.Of(value.Int8), n), value.NewVec(value.Of(value.Int8), n),
		}}
		for i := range n {
			b.Cols[0].AppendInt(rng.Int64N(8))
			b.Cols[1].AppendInt(int64(i))
		}
		sort := &plan.Sort{
			Keys:  []plan.SortKey{{Col: 0, Desc: rng.IntN(2) == 0}},
			Limit: rng.Int64N(int64(n) + 3), Offset: rng.Int64N(3), Ties: rng.IntN(2) == 0,
		}
		visible := []int{0, 1}
		s := &sorter{ctx: &operator.Context{}, b: b}
		want := s.ordered(&plan.Sort{Keys: sort.Keys, Limit: -1}, visible)
		got := s.ordered(sort, visible)
		end := min(int(sort.Offset+sort.Limit), n)
		for sort.Ties && 0 < end && end < n &&
			s.comparePeers(sort.Keys, int(want[end-1]), int(want[end])) == 0 {
			end++
		}
		if !slices.Equal(got, want[:end]) {
			t.Fatalf("%+v of %d rows: %v, want %v", sort, n, got, want[:end])
		}
	}
}

// Sorting compares the keys of documents and arrays, which must order as the values do.
func TestSorterOrdersAsValuesDo(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		types := []value.Type{valuetest.Type(t, "type")}
		rows := [][]value.Datum{valuetest.Row(t, types, "x"), valuetest.Row(t, types, "y")}
		s := &sorter{ctx: &operator.Context{}, b: batch.FromRows(types, rows, nil)}
		got, want := s.compareValues(0, 0, 1), value.CompareNulls(rows[0][0], rows[1][0], false)
		if got != want {
			t.Fatalf("%v and %v compare as %d, want %d", rows[0], rows[1], got, want)
		}
	})
}
