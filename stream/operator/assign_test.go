package operator

import (
	"math"
	"testing"
)

func TestWatermarkDoesNotEnumerateWindows(t *testing.T) {
	for _, kind := range []WindowKind{Hop, Cumulate} {
		w := WindowShape{Kind: kind, Size: 3000, Slide: 3, Offset: 7}
		for _, at := range []int64{-3001, -1, 0, 6, 7, 8, 3006} {
			starts, ends := w.windows(nil, nil, at)
			start, end, n := w.first(at)
			if start != starts[0] || end != ends[0] || n != int64(len(ends)) {
				t.Errorf("%+v at %d: the first of %d windows is [%d, %d)", w, at, n, start, end)
			}
		}
		if n := testing.AllocsPerRun(1, func() { w.Mark(7) }); n > 0 {
			t.Errorf("%+v: %v allocations", w, n)
		}
	}
}

func TestNumberOfWindowsDoesNotOverflow(t *testing.T) {
	for _, w := range []WindowShape{
		{Kind: Hop, Size: 1 << 62, Slide: 1}, {Kind: Cumulate, Size: math.MaxInt64, Slide: 7},
	} {
		if n := w.most(make([]int64, 4)); n < math.MaxInt32 {
			t.Errorf("%+v: at most %d windows", w, n)
		}
	}
}
