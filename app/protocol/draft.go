package protocol

import (
	"fmt"
	"strconv"
	"strings"
)

// draftMark precedes the number of a draft at the end of an upgrade's name.
const draftMark = "(draft "

// UpgradeName returns the name with which this release proposes an upgrade to a version. A vote
// carries only a version number and a name, so the name says which draft is meant: "spring (draft
// 1)". Otherwise validators with different drafts would all report that they support it.
func UpgradeName(name string, version uint32) string {
	if DraftOf(version) == 0 || DraftIn(name) != 0 {
		return name
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s%d)", name, draftMark, DraftOf(version)))
}

// DraftIn returns the draft that the name of an upgrade asks for, 0 for the frozen version.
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
