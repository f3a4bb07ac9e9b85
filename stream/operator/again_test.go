package operator

import (
	"math"
	"testing"

	"weir/stream/fn"
)

// TestRowsThatAreReadAgainAreWork checks that rereading eight rows, or one row of a KiB, costs one
// unit, and that the step is aborted at the row that exceeds the budget. Nothing is charged if
// calls are not metered.
func TestRowsThatAreReadAgainAreWork(t *testing.T) {
	again := func(rows, bytes int, m *fn.Meter) (stopped bool) {
		defer func() { _, stopped = recover().(TooManyRows) }()
		ctx := Context{Env: fn.Env{Meter: m}, TooMuch: 3}
		for range rows {
			ctx.Again(bytes)
		}
		return false
	}
	for _, c := range []struct{ rows, bytes int }{{24, 0}, {24, 127}, {12, 128}, {3, 1023}} {
		if again(c.rows-1, c.bytes, fn.NewMeter(1, math.MaxInt64)) {
			t.Errorf("%d rows of %d bytes are too much", c.rows-1, c.bytes)
		}
		if !again(c.rows, c.bytes, fn.NewMeter(1, math.MaxInt64)) {
			t.Errorf("%d rows of %d bytes are not too much", c.rows, c.bytes)
		}
	}
	if again(1000, 1000, nil) {
		t.Error("rows count where calls do not")
	}
}
