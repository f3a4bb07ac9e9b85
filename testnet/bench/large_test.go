package bench

import (
	"runtime"
	"slices"
	"strings"
	"testing"
)

// TestLargeState runs a small benchmark, in which the twins and the restarted node must agree, and
// checks that invalid configurations are rejected.
func TestLargeState(t *testing.T) {
	cfg := LargeConfig{
		Dir: t.TempDir(), StateMiB: 2, Times: 3, Rate: 2000, Blocks: 3, Checkpoint: 4,
		Progress: func(int) {},
	}
	figures, err := LargeState(t.Context(), cfg)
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
	figures, err = LargeState(t.Context(), cfg)
	has := func(prefix string) bool {
		return slices.ContainsFunc(figures, func(f Figure) bool {
			return strings.HasPrefix(f.Name, prefix)
		})
	}
	if err != nil || !has("restart after filling: open") || has("recent keys") {
		t.Errorf("only the start: %v, %v", figures, err)
	}
	for edit, ok := range map[*LargeConfig]bool{
		{StateMiB: maxMiB / 2, Times: 2, Rate: maxRate}:   true,
		{StateMiB: maxMiB/2 + 1, Times: 2, Rate: maxRate}: false,
		{StateMiB: 1, Times: 1, Rate: maxRate + 1}:        false,
		{StateMiB: 1, Times: 1, Rate: minRate}:            true,
		{StateMiB: 1, Times: 1, Rate: minRate - 1}:        false,
		{StateMiB: 1, Rate: minRate}:                      false,
	} {
		if edit.Blocks, edit.Checkpoint = 1, 1; ok != (edit.Check() == nil) {
			t.Errorf("%+v: %v", edit, edit.Check())
		}
	}
}
