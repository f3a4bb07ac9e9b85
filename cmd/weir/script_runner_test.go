package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// runScript runs a script of testdata, with any arguments, in a network namespace of its own.
func runScript(t *testing.T, command string, needs ...string) {
	for _, program := range append(needs, "ip", "curl") {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%v: run scripts/peers --all", err)
		}
	}
	if out, err := exec.Command("unshare", "-rn", "true").CombinedOutput(); err != nil {
		t.Skipf("no network namespace, in which the ports would be free: %v %s", err, out)
	}
	name, argument, _ := strings.Cut(command, " ")
	script, err := filepath.Abs("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "-rn", script, buildWeir(t), argument)
	cmd.Dir = t.TempDir()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
