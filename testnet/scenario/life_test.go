package scenario

import (
	"errors"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"weir/internal/longtest"
)

// notAllowed is how scripts/network-life ends where a machine gives no network namespaces.
const notAllowed = 75

// TestNetworkLife runs the script in which a network of organisations, each in a network namespace
// of its own, lives through a newcomer, a removal, a validator that signs twice and an upgrade,
// while rows are written. The script checks that no acknowledged row is lost.
func TestNetworkLife(t *testing.T) {
	longtest.Require(t, "runs six nodes for two minutes")
	if runtime.GOOS != "linux" {
		t.Skip("network namespaces are those of Linux")
	}
	t.Parallel() // it waits most of the time
	out, err := exec.CommandContext(t.Context(), "../../scripts/network-life", today(t),
		today(t)).CombinedOutput()
	if e, ok := errors.AsType[*exec.ExitError](err); ok && e.ExitCode() == notAllowed {
		t.Skipf("%s", out)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if !strings.Contains(string(out), "\n== done") {
		t.Errorf("the script has not come to its end:\n%s", out)
	}
}
