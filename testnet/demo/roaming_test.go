package demo

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/client/verdict"
	"weir/internal/longtest"
	"weir/testnet"
)

// TestRoaming runs the demo, which checks its own results, and looks in its output for the lines
// that the guide quotes.
func TestRoaming(t *testing.T) {
	longtest.Require(t, "builds weir and runs a network of processes")
	weir := filepath.Join(t.TempDir(), "weir")
	build := exec.Command("go", "build", "-o", weir, "weir/cmd/weir")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ports, err := testnet.RandomPorts(validators)
	must(t, err)
	var out bytes.Buffer
	must(t, Roaming(t.Context(), Options{
		Out: io.MultiWriter(&out, t.Output()), BasePort: ports.PG,
		Homes: func(n *testnet.Network, appState []byte) error {
			return errors.Join(n.Install(weir), testnet.MakeHomes(n, appState))
		},
		Verify: func(file, genesis []byte) (*Proven, error) {
			return verdict.Verify(file, verdict.Options{Genesis: genesis})
		},
	}))
	page, err := os.ReadFile("../../docs/guides/private-databases.md")
	must(t, err)
	_, quoted, found := strings.Cut(string(page), "$ weir demo roaming\n")
	quoted, _, _ = strings.Cut(quoted, "```")
	if !found {
		t.Fatal("the guide does not show the demo")
	}
	for line := range strings.Lines(quoted) {
		if line != "...\n" && !strings.Contains(out.String(), line) {
			t.Errorf("the output lacks %q", line)
		}
	}
}
