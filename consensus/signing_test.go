package consensus

import (
	"os"
	"strings"
	"testing"
)

// A validator that rejoins has lost the log of what it signed before.
func TestSigningStateIsNotResetFromAnEmptyLog(t *testing.T) {
	homes, err := InitNetwork(memoryDir(t), 4, freePorts(t, 4), []byte(`{}`), "empty")
	if err != nil {
		t.Fatal(err)
	}
	n := startAll(t, homes[:1], []*chainApp{{}})[0] // without a peer, it stays in block sync
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(n.node.Config().PrivValidatorStateFile(), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := RepairSigning(homes[0].Dir); err == nil || !strings.Contains(err.Error(), "is empty") {
		t.Errorf("got %v", err)
	}
}
