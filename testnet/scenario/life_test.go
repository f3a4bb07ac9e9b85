package scenario

import (
	"errors"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"weir/internal/longtest"
)

// notAllowed is the exit status of scripts/network-life if network namespaces are unavailable.
const notAllowed = 75

// TestNetworkLife runs scripts/network-life. In it, a network of organisations, each in its own
// network namespace, admits a member, removes one, handles a double-signing validator and is
// upgraded, all under a write load. The script checks that no acknowledged row is lost.
func TestNetworkLife(t *testing.T) {
	longtest.Require(t, "runs six nodes for two minutes")
	if runtime.GOOS != "linux" {
		t.Skip("network namespaces are those of Linux")
	}
	t.Parallel() // the test mostly waits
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
