package verdict

import (
	"strings"
	"testing"

	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/protocol"
)

// Nodes bind queries under the newest rules, so the newest dialect must have them.
func TestANewVersionNeedsANewDialect(t *testing.T) {
	if dialects[verify.NewestDialect] != (protocol.Rules{}) {
		t.Error("add a dialect: see docs/design/proofs.md")
	}
}

func TestFileInANewerDialectIsNotCalledForged(t *testing.T) {
	vectors := golden(t)
	v := vectors.Evidence[0]
	e, err := verify.Decode(unhex(t, v.File))
	if err != nil {
		t.Fatal(err)
	}
	for _, e.Dialect = range []verify.Dialect{verify.NewestDialect + 1, verify.Dialect01} {
		file, err := verify.Build(e)
		if err == nil {
			_, err = VerifyWithRoot(file, vectors.root(t, v.Root), verify.Options{})
		}
		if refusal.CodeOf(err) != refusal.Version || !strings.Contains(err.Error(), "dialect") {
			t.Errorf("dialect %d: %v", e.Dialect, err)
		}
	}
}
