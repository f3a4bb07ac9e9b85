package main

import (
	"errors"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"weir/internal/longtest"
)

// notAllowed is the exit status of scripts/found-network if network namespaces are unavailable.
const notAllowed = 75

// TestFoundNetwork runs the script in which four organisations found a network, each in its own
// network namespace.
func TestFoundNetwork(t *testing.T) {
	longtest.Require(t, "runs five nodes for a minute")
	if runtime.GOOS != "linux" {
		t.Skip("network namespaces are those of Linux")
	}
	t.Parallel() // it mostly waits
	weir := filepath.Join(t.TempDir(), "weir")
	if out, err := exec.Command("go", "build", "-o", weir, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	out, err := exec.CommandContext(t.Context(), "../../scripts/found-network", weir).CombinedOutput()
	if e, ok := errors.AsType[*exec.ExitError](err); ok && e.ExitCode() == notAllowed {
		t.Skipf("%s", out)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, line := range []string{
		"delta is at block 1", // delta shares an address with gamma
		"  1 | hello",         // over TLS
		"none of those that you trust",
		"reader is at block ",
		"a peer has another genesis file",
		"== done",
	} {
		if !strings.Contains(string(out), line) {
			t.Errorf("the script does not say %q:\n%s", line, out)
		}
	}
}
