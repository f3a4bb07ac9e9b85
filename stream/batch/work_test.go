package batch

import (
	"testing"

	"weir/stream/value"
)

// TestWideRowsAreMoreWork checks that a row costs one more unit for each full KiB of its texts
// combined, regardless of how rows are split into batches.
func TestWideRowsAreMoreWork(t *testing.T) {
	b := &Batch{Cols: []*value.Vec{
		value.NewVec(value.Of(value.Int8), 0), value.NewVec(value.Of(value.Text), 0),
		value.NewVec(value.Of(value.Bytea), 0),
	}}
	want := int64(0)
	for i, sizes := range [][2]int{
		{0, 0}, {1023, 0}, {1000, 24}, {1000, 23}, {60_000, 0}, {500, 5_000},
	} {
		b.Cols[0].AppendInt(int64(i))
		b.Cols[1].AppendBytes(make([]byte, sizes[0]))
		b.Cols[2].AppendBytes(make([]byte, sizes[1]))
		b.Len++
		want += 1 + int64(sizes[0]+sizes[1])/1024
	}
	if got := b.Work(); got != want {
		t.Errorf("%d, want %d", got, want)
	}
	for cut := range b.Len {
		if got := b.Slice(0, cut).Work() + b.Slice(cut, b.Len).Work(); got != want {
			t.Errorf("cut at %d: %d, want %d", cut, got, want)
		}
	}
}

// TestOneWideRowAmongShortOnes puts a row at and below the limit in every position, since Extra
// first examines groups of rows.
func TestOneWideRowAmongShortOnes(t *testing.T) {
	const rows = 300
	for wide := range rows {
		for extra, size := range []int{WorkBytes - 1, WorkBytes} {
			c := value.NewVec(value.Of(value.Text), 0)
			for i := range rows {
				if i == wide {
					c.AppendBytes(make([]byte, size))
				} else {
					c.AppendBytes(make([]byte, i%3))
				}
			}
			if got := (&Batch{Cols: []*value.Vec{c}, Len: rows}).Work(); got != int64(rows+extra) {
				t.Fatalf("%d bytes in row %d: work %d", size, wide, got)
			}
		}
	}
}
