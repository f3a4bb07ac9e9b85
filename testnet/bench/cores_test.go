package bench

import (
	"slices"
	"testing"

	"weir/node/home"
)

// TestCores runs each kind of workload, which fails unless the app hash is the same on one core and
// on several.
func TestCores(t *testing.T) {
	cfg := CoresConfig{Cores: 4, Events: 20_000, Workloads: []string{"all", "table"}, Each: home.Each}
	figures, err := Cores(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{
		"all: speed-up on 4 cores", "all: views, work", "table: trees, critical path",
		"table: serial share", "table: computed speed-up on 32 cores",
	} {
		if !slices.ContainsFunc(figures, func(f Figure) bool { return f.Name == name && f.Value > 0 }) {
			t.Errorf("there is no %q in %v", name, figures)
		}
	}
}
