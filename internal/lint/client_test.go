package lint

import (
	"slices"
	"strings"
	"testing"
)

// serverSide lists the packages that a program must not link by importing a client package.
var serverSide = []string{"app/...", "consensus/...", "node/...", "light/...", "edge/..."}

// appFormats are the exceptions: packages under app that define formats, not the state machine.
var appFormats = []string{
	"app/headertree", "app/leaf", "app/logproof", "app/logrows", "app/zstd", "protocol", "app/tx",
	"app/units", "app/blind", "app/outcome", "app/attestation", "app/rules",
}

// TestClientImportsNoServerCode complements TestLayers, which checks only direct imports and would
// accept a client package that is listed after the node in layers.txt.
func TestClientImportsNoServerCode(t *testing.T) {
	pkgs, err := scan(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	for _, chain := range upwardImports(pkgs) {
		t.Errorf("a client package depends on server code: %s", chain)
	}
}

// upwardImports returns import chains that lead from a client package to server code.
func upwardImports(pkgs []pkg) (chains []string) {
	imports := map[string][]string{}
	for _, p := range pkgs {
		imports[p.path] = p.imports
	}
	visited := map[string]bool{}
	var visit func(path, chain string)
	visit = func(path, chain string) {
		if covers(serverSide, path) && !slices.Contains(appFormats, path) {
			chains = append(chains, chain)
			return
		}
		if visited[path] {
			return
		}
		visited[path] = true
		for _, imp := range imports[path] {
			if own, ok := strings.CutPrefix(imp, module); ok {
				visit(own, chain+" -> "+own)
			}
		}
	}
	for _, p := range pkgs {
		if covers([]string{"client/..."}, p.path) {
			visit(p.path, p.path)
		}
	}
	return chains
}

func TestPlantedUpwardImports(t *testing.T) {
	got := upwardImports([]pkg{
		{"app/tx", []string{module + "app/execute"}},
		{"client", []string{"fmt", module + "app/tx", module + "app/units"}},
		{"client/load", []string{module + "node/pgwire"}},
	})
	want := []string{"client -> app/tx -> app/execute", "client/load -> node/pgwire"}
	if !slices.Equal(got, want) {
		t.Errorf("chains = %q, want %q", got, want)
	}
}
