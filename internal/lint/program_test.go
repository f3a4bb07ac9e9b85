package lint

import (
	"slices"
	"strings"
	"testing"
)

// notInWeir lists the packages that inject faults or simulate nodes. Validators run the program
// weir, so those belong to weir-bench and to tests.
var notInWeir = []string{"testnet/chaos/...", "consensus/simulator/..."}

func TestWeirLinksNoFaultInjection(t *testing.T) {
	pkgs, err := scan(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	for _, chain := range importChains(pkgs, "cmd/weir", notInWeir) {
		t.Errorf("weir must not link this package: %s", chain)
	}
	for _, pattern := range notInWeir {
		if !slices.ContainsFunc(pkgs, func(p pkg) bool { return covers([]string{pattern}, p.path) }) {
			t.Errorf("%s names no package", pattern)
		}
	}
}

// importChains returns one chain of imports from a package to each package that patterns cover.
func importChains(pkgs []pkg, from string, patterns []string) (chains []string) {
	imports := map[string][]string{}
	for _, p := range pkgs {
		imports[p.path] = p.imports
	}
	visited := map[string]bool{}
	var visit func(path, chain string)
	visit = func(path, chain string) {
		if visited[path] {
			return
		}
		if visited[path] = true; covers(patterns, path) {
			chains = append(chains, chain)
		}
		for _, imp := range imports[path] {
			if own, ok := strings.CutPrefix(imp, module); ok {
				visit(own, chain+" -> "+own)
			}
		}
	}
	visit(from, from)
	return chains
}

func TestPlantedFaultInjection(t *testing.T) {
	got := importChains([]pkg{
		{"cmd/weir", []string{"fmt", module + "testnet"}},
		{"cmd/weir-bench", []string{module + "consensus/simulator"}},
		{"testnet", []string{module + "consensus", module + "testnet/chaos"}},
	}, "cmd/weir", notInWeir)
	if want := []string{"cmd/weir -> testnet -> testnet/chaos"}; !slices.Equal(got, want) {
		t.Errorf("chains = %q, want %q", got, want)
	}
}
