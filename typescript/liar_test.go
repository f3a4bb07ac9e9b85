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

func TestClientRefusesTheLiesOfTheNewestVersion(t *testing.T) {
	t.Parallel()
	node := liar.StartNewest(t)
	client := exec.Command("node", "test/support/ask-liar.js")
	client.Dir = builtPackage(t)
	node.CheckProgram(t, client, liar.Query, liar.Agreed, liar.Call, liar.Rows, liar.Feed,
		liar.Group, liar.Approved)

	client = exec.Command("node", "test/support/ask-liar.js", "--untrusted")
	client.Dir = builtPackage(t)
	node.CheckProgram(t, client, liar.Call)

	client = exec.Command("node", "test/support/ask-liar.js")
	client.Dir = builtPackage(t)
	liar.StartSuccessor(t).CheckProgram(t, client, liar.Query, liar.Current)
}

func TestClientRefusesLiesAboutAttestedAnswers(t *testing.T) {
	t.Parallel()
	client := exec.Command("node", "test/support/ask-liar.js")
	client.Dir = builtPackage(t)
	liar.StartAttesting(t).CheckProgram(t, client, liar.Query, liar.Current, liar.Subject,
		liar.Agreed, liar.Approved, liar.SelfContained)
}

func TestRefusesTheSameMutantsAsGo(t *testing.T) {
	t.Parallel()
	verifier := exec.Command("node", "test/support/verdicts.js")
	verifier.Dir = builtPackage(t)
	liar.CheckMutants(t, verifier, false)
}
