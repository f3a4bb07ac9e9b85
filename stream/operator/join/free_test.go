package join

import (
	"testing"

	"weir/internal/cputime"
	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/value"
	"weir/stream/window"
)

// TestABucketGoesInParts checks that a day's worth of rows that expires at once is freed over
// several steps, which bounds what each block writes, and that rows waiting to be freed no longer
// join.
func TestABucketGoesInParts(t *testing.T) {
	const rows, part, day = 1_000_000, 300_000, int64(86_400_000_000)
	types := []value.Type{value.Of(value.Int8), value.Of(value.Timestamp)}
	j := NewJoin(JoinSpec{
		Left: types, Right: types, LeftKeys: []int{0}, RightKeys: []int{0},
		Band: &Band{Left: 1, Right: 1, Low: 0, High: day, Marked: true},
	})
	ids, times := value.NewVecLen(types[0], rows), value.NewVecLen(types[1], rows)
	for i := range rows {
		ids.Ints[i], times.Ints[i] = int64(i), int64(i)
	}
	left := &batch.Batch{Cols: []*value.Vec{ids, times}, Len: rows}
	at := func(mark int64) []int64 { return []int64{window.None, mark} }
	freeing := int64(0)
	ctx := &operator.Context{Errors: operator.NewErrors(), Freeing: &freeing}
	j.Step(ctx, []operator.Delta{{Rows: left, Marks: at(0)}, {Marks: at(0)}})
	j.left.rows.Accept()
	for want := rows; want > 0; {
		freeing = part - 1 // reserve one entry for the row that this step writes
		before, start := j.left.rows.Accepted(), cputime.Now()
		one := batch.FromRows(types, [][]value.Datum{
			{value.NewInt8(rows - 1), value.NewTimestamp(3 * day)},
		}, nil)
		out := j.Step(ctx, []operator.Delta{{Marks: at(3 * day)}, {Rows: one, Marks: at(3 * day)}})
		if out.Rows != nil {
			t.Fatalf("a row that waits to be forgotten joins: %v", out)
		}
		j.left.rows.Accept()
		gone := 0
		j.left.rows.Accepted().Changes(before, func(_, value []byte) { gone++ })
		t.Logf("%d entries go in %v", gone, cputime.Now()-start)
		if want -= gone; gone == 0 || gone > part || j.left.rows.Accepted().Len() != want {
			t.Fatalf("%d entries went, %d are left", gone, j.left.rows.Accepted().Len())
		}
	}
}
