package changes

import (
	"slices"
	"strings"
	"testing"

	"weir/protocol"
)

func TestNotesAreTheItemsUnderTheirHeading(t *testing.T) {
	const file = "# Notes\n\n- None.\n\n## Version 2\n\n- One\n  - line.\n- Two.\n\n" +
		"## Version 3\n\n## Version 30\n- Three.\n"
	want := map[uint32][]string{1: nil, 2: {"One - line.", "Two."}, 3: nil, 30: {"Three."}}
	for _, text := range []string{file, strings.ReplaceAll(file, "\n", "\r\n")} {
		for version, notes := range want {
			if got := notesIn(text, version); !slices.Equal(got, notes) {
				t.Errorf("version %d of %q: got %q, want %q", version, text, got, notes)
			}
		}
	}
}

func TestEveryFrozenUpgradeHasPlainNotes(t *testing.T) {
	for version := protocol.First + 1; version <= protocol.Drafted; version++ {
		notes := Notes(version)
		if len(notes) == 0 && version <= protocol.Stable {
			t.Errorf("version %d has no notes", version)
		}
		for _, note := range notes {
			markup := strings.Contains(note, "](") || strings.ContainsAny(note, "`\n")
			if markup || !strings.HasSuffix(note, ".") {
				t.Errorf("version %d: %q is not plain sentences", version, note)
			}
		}
	}
}
