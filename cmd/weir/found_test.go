package main

import (
	"errors"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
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
	weir := buildWeir(t)
	out, err := exec.CommandContext(t.Context(), "../../scripts/found-network", weir).CombinedOutput()
	if e, ok := errors.AsType[*exec.ExitError](err); ok && e.ExitCode() == notAllowed {
		t.Skipf("%s", out)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, line := range []string{
		"delta is at block ", // delta shares an address with gamma
		"  1 | hello",        // over TLS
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

// linkWeir builds the program once, into the directory that TestMain removes.
var linkWeir = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "build", "-ldflags=-s -w", "-o", sharedDir, ".").CombinedOutput()
})

func buildWeir(t *testing.T) string {
	t.Helper()
	if out, err := linkWeir(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(sharedDir, "weir")
}

// TestMembersShareAMachine checks that their ports do not collide, that weir sql writes when the
// nodes require authentication, and that OpenSSL verifies each node with members.pem.
func TestMembersShareAMachine(t *testing.T) {
	longtest.Require(t, "runs three nodes")
	for _, program := range []string{"unshare", "ip", "psql", "python3"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	if out, err := exec.Command("unshare", "-rn", "true").CombinedOutput(); err != nil {
		t.Skipf("no network namespace, in which the default ports would be free: %s", out)
	}
	t.Parallel()
	script, err := filepath.Abs("testdata/one_machine.sh")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "-rn", script, buildWeir(t))
	cmd.Dir = t.TempDir()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	want := []string{"password authentication failed", "PGPASSWORD", "INSERT 0 1"}
	for _, org := range []string{"alpha", "beta", "gamma"} {
		want = append(want, org+" writes", "psql verifies "+org, "Python verifies "+org)
	}
	for _, line := range want {
		if !strings.Contains(string(out), line) {
			t.Errorf("the script does not print %q:\n%s", line, out)
		}
	}
}
