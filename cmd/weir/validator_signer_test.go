package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"weir/internal/longtest"
)

// TestRemoteSigner founds and joins a network with tmkms and SoftHSM, and fails over to a standby
// as docs/operations/signer.md describes.
func TestRemoteSigner(t *testing.T) {
	longtest.Require(t, "runs four nodes and tmkms")
	runKeyScript(t, "remote_signer.sh", "tmkms", "softhsm2-util", "pkcs11-tool", "jq")
}

// TestSigningCommand checks that each kind of writer reports a signing command that fails, and
// loses nothing.
func TestSigningCommand(t *testing.T) {
	longtest.Require(t, "runs a node, a light node and a gateway")
	runKeyScript(t, "signing_command.sh", "openssl")
}

func runKeyScript(t *testing.T, name string, needs ...string) {
	for _, program := range append(needs, "ip", "curl") {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%v: run scripts/peers --all", err)
		}
	}
	if out, err := exec.Command("unshare", "-rn", "true").CombinedOutput(); err != nil {
		t.Skipf("no network namespace, in which the ports would be free: %v %s", err, out)
	}
	t.Parallel() // it mostly waits
	script, err := filepath.Abs("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "-rn", script, buildWeir(t))
	cmd.Dir = t.TempDir()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
