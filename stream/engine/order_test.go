package engine

import (
	"math/rand/v2"
	"slices"
	"testing"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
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
		want := ordered(&operator.Context{}, b, &plan.Sort{Keys: sort.Keys, Limit: -1}, visible)
		got := ordered(&operator.Context{}, b, sort, visible)
		end := min(int(sort.Offset+sort.Limit), n)
		for sort.Ties && 0 < end && end < n &&
			comparePeers(b, sort.Keys, int(want[end-1]), int(want[end])) == 0 {
			end++
		}
		if !slices.Equal(got, want[:end]) {
			t.Fatalf("%+v of %d rows: %v, want %v", sort, n, got, want[:end])
		}
	}
}
