package windowfunc

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/value"
)

// TestLeftOutRowsChangeNothing checks that pruning leaves output, state and work the same as
// processing all rows.
func TestLeftOutRowsChangeNothing(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	types := []value.Type{value.Of(value.Int8), value.Of(value.Int8), value.Of(value.Int8)}
	walked := [2]int{}
	step := func(top *TopN, b *batch.Batch, all int) string {
		ctx := &operator.Context{MaxRows: 1 << 30, Env: fn.Env{Meter: fn.NewMeter(1, 1<<40)}}
		l := top.lay(ctx, b)
		if all == 1 {
			l = top.spec.lay(ctx, b, nil)
		}
		walked[all] += len(l.order)
		out := top.walk(ctx, l)
		said := fmt.Sprint(out.Weights, *ctx.Env.Meter, ctx.Entries, ctx.Bytes)
		for i := range out.Len {
			said += fmt.Sprint(out.Row(i))
		}
		top.rows.Version().Each(func(k, v []byte) { said += fmt.Sprintf(" %x:%x", k, v) })
		return said
	}
	for range 1500 {
		spec := TopNSpec{
			Order: Order{
				Types: types, Partition: []int{0}, Keys: []OrderKey{{Col: 1, Desc: r.IntN(2) == 0}},
				Visible: []int{0, 1, 2},
			},
			Kind: RankKind(r.IntN(3)), Limit: r.Int64N(5), Offset: r.Int64N(3), Numbered: r.IntN(2) == 0,
			AppendOnly: true, Timed: -1,
		}
		some, all := NewTopN(spec), NewTopN(spec)
		for range 4 {
			b := batch.NewBuilder(types, 0)
			for range 1 + r.IntN(30) {
				b.Add([]value.Datum{
					value.NewInt8(r.Int64N(3)), value.NewInt8(r.Int64N(7)), value.NewInt8(r.Int64N(3)),
				}, 1+r.Int64N(2))
			}
			rows := b.Batch()
			if got, want := step(some, rows, 0), step(all, rows, 1); got != want {
				t.Fatalf("%+v:\n%s\nwant\n%s", spec, got, want)
			}
		}
	}
	if 4*walked[0] > 3*walked[1] {
		t.Errorf("%d of %d rows were walked", walked[0], walked[1])
	}
}
