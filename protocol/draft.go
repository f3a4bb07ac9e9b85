package protocol

import (
	"fmt"
	"strconv"
	"strings"
)

// draftMark precedes the draft number at the end of an upgrade's name.
const draftMark = "(draft "

// UpgradeName returns the name under which this release proposes an upgrade to version. A vote
// carries only a version number and a name, so the name identifies the draft, as in "spring (draft
// 1)". Otherwise validators with different drafts would all report that they support the version.
func UpgradeName(name string, version uint32) string {
	if DraftOf(version) == 0 || DraftIn(name) != 0 {
		return name
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s%d)", name, draftMark, DraftOf(version)))
}

// DraftIn returns the draft number in the name of an upgrade, or 0 for the frozen version.
func DraftIn(name string) uint32 {
	at := strings.LastIndex(name, draftMark)
	if at < 0 {
		return 0
	}
	digits, closed := strings.CutSuffix(name[at+len(draftMark):], ")")
	draft, err := strconv.ParseUint(digits, 10, 32)
	if !closed || err != nil {
		return 0
	}
	return uint32(draft)
}
