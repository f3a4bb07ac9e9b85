package typescript

import (
	"os/exec"
	"testing"

	"weir/testnet/liar"
)

func TestClientRefusesEveryLie(t *testing.T) {
	t.Parallel()
	client := exec.Command("node", "test/support/ask-liar.js")
	client.Dir = builtPackage(t)
	liar.Start(t).CheckProgram(t, client, liar.Query, liar.Current)
}

func TestRefusesTheSameMutantsAsGo(t *testing.T) {
	t.Parallel()
	verifier := exec.Command("node", "test/support/verdicts.js")
	verifier.Dir = builtPackage(t)
	liar.CheckMutants(t, verifier, false)
}
