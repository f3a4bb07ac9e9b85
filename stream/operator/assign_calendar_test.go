package operator

import (
	"testing"
	"time"

	"weir/stream/fn/times"
	"weir/stream/value"
)

// Whatever the step and the clock change, panes partition time, and every window consists of whole
// panes and has an end of its own. Windows that count as fixed equal those of WindowShape.
func TestCalendarWindowsPartitionTime(t *testing.T) {
	minutes := func(n int64) value.IntervalValue { return value.IntervalValue{Micros: n * 60e6} }
	for zone, change := range map[string]string{
		"Europe/Berlin": "2024-03-31", "America/New_York": "2024-11-03", "Pacific/Apia": "2011-12-30",
		"Antarctica/Troll": "2024-03-31", "Pacific/Kwajalein": "1969-09-30", "-05:45": "1969-12-31",
		"Australia/Lord_Howe": "2024-04-07", "Asia/Pyongyang": "2018-05-04",
	} {
		at, _ := time.Parse(time.DateOnly, change)
		for _, step := range []int64{7, 30, 45, 60, 90, 120, 24 * 60, 36 * 60, 48 * 60} {
			for _, cumulative := range []bool{false, true} {
				checkPartition(t, at.UnixMicro(), times.Windows{
					Step: minutes(step), Size: minutes(3 * step), Offset: minutes(150),
					Cumulative: cumulative, Zone: zone,
				})
			}
		}
	}
}

func checkPartition(t *testing.T, near int64, w times.Windows) {
	grid, err := w.Grid()
	if err != nil {
		t.Fatal(err)
	}
	shape, fixed := WindowShape{Kind: Hop, Size: w.Size.Micros, Slide: w.Step.Micros}, false
	if shape.Offset, fixed = grid.Fixed(); w.Cumulative {
		shape.Kind = Cumulate
	}
	reach := value.MicrosPerDay + 3*w.Size.Micros
	startOf, covered := map[int64]int64{}, map[int64]int64{} // by the end of a window
	first, _ := grid.Containing(near - reach)
	at := first.From
	for at < near+reach {
		run, err := grid.Containing(at)
		if last, _ := grid.Containing(run.Until - 1); err != nil || run.From != at || last != run {
			t.Fatalf("%+v: the pane at %d is %+v, and at its end %+v: %v", w, at, run, last, err)
		}
		starts, ends := shape.windows(nil, nil, at)
		for i := range run.Len {
			start, end := run.At(i)
			if old, seen := startOf[end]; seen && old != start || start > at || end < run.Until ||
				fixed && (len(ends) != int(run.Len) || start != starts[i] || end != ends[i]) {
				t.Fatalf("%+v: window %d at %d is [%d, %d)", w, i, at, start, end)
			}
			startOf[end] = start
			covered[end] += run.Until - at
		}
		at = run.Until
	}
	for end, start := range startOf {
		if start >= first.From && end <= at && covered[end] != end-start {
			t.Errorf("%+v: [%d, %d) gets the rows of %d microseconds", w, start, end, covered[end])
		}
	}
}
