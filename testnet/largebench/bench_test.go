package largebench

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"weir/testnet/bench"
)

// TestMeasure runs a small measurement, in which twins and restarts must agree, and refuses what
// cannot be measured.
func TestMeasure(t *testing.T) {
	cfg := Config{
		Dir: t.TempDir(), StateMiB: 2, Times: 3, Rate: 2000, Blocks: 3, Checkpoint: 4,
		Progress: func(int) {},
	}
	figures, err := Measure(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, f := range figures {
		got[f.Name] = f.Value
	}
	if got["state"] < 5 || got["state"] > 7 || got["state in memory"] > 2 ||
		got["old keys read: chunks read"] < 100 {
		t.Errorf("%v", got)
	}
	cfg.Start, cfg.Uncached = true, runtime.GOOS == "linux"
	figures, err = Measure(t.Context(), cfg)
	has := func(prefix string) bool {
		return slices.ContainsFunc(figures, func(f bench.Figure) bool {
			return strings.HasPrefix(f.Name, prefix)
		})
	}
	if err != nil || !has("restart after filling: open") || has("recent keys") {
		t.Errorf("only the start: %v, %v", figures, err)
	}
	for edit, ok := range map[*Config]bool{
		{StateMiB: MaxMiB / 2, Times: 2, Rate: MaxRate}:   true,
		{StateMiB: MaxMiB/2 + 1, Times: 2, Rate: MaxRate}: false,
		{StateMiB: 1, Times: 1, Rate: MaxRate + 1}:        false,
		{StateMiB: 1, Times: 1, Rate: MinRate}:            true,
		{StateMiB: 1, Times: 1, Rate: MinRate - 1}:        false,
		{StateMiB: 1, Rate: MinRate}:                      false,
	} {
		if edit.Blocks, edit.Checkpoint = 1, 1; ok != (edit.Check() == nil) {
			t.Errorf("%+v: %v", edit, edit.Check())
		}
	}
}
