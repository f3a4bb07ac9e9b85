package main

import (
	"testing"

	"weir/internal/longtest"
)

func TestProtectedKeys(t *testing.T) {
	longtest.Require(t, "runs nodes, a gateway and signers")
	t.Parallel() // it mostly waits
	// Founding and joining with tmkms and SoftHSM, and the failover of docs/operations/signer.md.
	t.Run("remote signer", func(t *testing.T) {
		runScript(t, "remote_signer.sh", "tmkms", "softhsm2-util", "pkcs11-tool", "jq")
	})
	// Each kind of writer reports a signing command that fails, and loses nothing.
	t.Run("signing command", func(t *testing.T) {
		runScript(t, "signing_command.sh", "openssl")
	})
}
