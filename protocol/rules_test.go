package protocol

import (
	"strings"
	"testing"
)

// TestKnownVersions checks that each version is accepted only with its own draft, and that the
// error says what to do.
func TestKnownVersions(t *testing.T) {
	for v := First; v <= Newest; v++ {
		if err := Known(v, DraftOf(v)); err != nil {
			t.Errorf("version %d: %v", v, err)
		}
		if err := Known(v, DraftOf(v)+1); err == nil || !strings.Contains(err.Error(), "install") {
			t.Errorf("another draft of version %d: %v", v, err)
		}
	}
	for _, v := range []uint32{First - 1, Newest + 1} {
		if err := Known(v, 0); err == nil || !strings.Contains(err.Error(), "install") {
			t.Errorf("version %d: %v", v, err)
		}
	}
	if DraftOf(2) != 0 {
		t.Error("version 2 is not frozen")
	}
	if Draft != 0 && Known(Drafted, 0) == nil {
		t.Error("a frozen version passes for its draft")
	}
}

func TestUpgradeNameCarriesTheDraft(t *testing.T) {
	for version := First; version <= Newest; version++ {
		for _, name := range []string{"", "spring", "(draft x)", "draft 7", "(draft 7) of May"} {
			if got := DraftIn(UpgradeName(name, version)); got != DraftOf(version) {
				t.Errorf("version %d, %q: draft %d", version, name, got)
			}
		}
	}
	if got := UpgradeName("spring (draft 70)", Drafted); DraftIn(got) != 70 {
		t.Errorf("an explicit draft became %q", got)
	}
}

func TestOwnVersionAndTheOneBeforeAreWritable(t *testing.T) {
	for version, want := range map[uint32]bool{Drafted: true, Drafted - 1: true, Drafted - 2: false} {
		if got := For(version).Writable(); got != want {
			t.Errorf("version %d: %v", version, got)
		}
	}
}
