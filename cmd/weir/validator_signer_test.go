package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"weir/internal/longtest"
)

func TestProtectedKeys(t *testing.T) {
	longtest.Require(t, "runs nodes, a gateway and signers")
	t.Parallel() // it mostly waits
	weir := buildWeir(t)
	// Founding and joining with tmkms and SoftHSM, and the failover of docs/operations/signer.md.
	t.Run("remote signer", func(t *testing.T) {
		runKeyScript(t, weir, "remote_signer.sh", "tmkms", "softhsm2-util", "pkcs11-tool", "jq")
	})
	// Each kind of writer reports a signing command that fails, and loses nothing.
	t.Run("signing command", func(t *testing.T) {
		runKeyScript(t, weir, "signing_command.sh", "openssl")
	})
}

func runKeyScript(t *testing.T, weir, name string, needs ...string) {
	for _, program := range append(needs, "ip", "curl") {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%v: run scripts/peers --all", err)
		}
	}
	if out, err := exec.Command("unshare", "-rn", "true").CombinedOutput(); err != nil {
		t.Skipf("no network namespace, in which the ports would be free: %v %s", err, out)
	}
	script, err := filepath.Abs("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "-rn", script, weir)
	cmd.Dir = t.TempDir()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
