package tx

import (
	"strconv"
	"strings"
)

// MaxPlacedWriter is the maximum length, in bytes, of the name of a writer that records positions
// in a system table. It leaves space for "@" and a relation id within the limit on names.
const MaxPlacedWriter = 53

// LaneFor returns the writer name of the lane in which writer changes its system table rows about a
// relation. Each relation has a separate lane, so that a writer can load several concurrently.
func LaneFor(writer string, relation uint32) string {
	return writer + "@" + strconv.FormatUint(uint64(relation), 10)
}

// CutLane is the inverse of LaneFor. ok is false for a name of any other form.
func CutLane(name string) (writer string, relation uint32, ok bool) {
	at := strings.LastIndexByte(name, '@')
	if at < 0 {
		return "", 0, false
	}
	id, err := strconv.ParseUint(name[at+1:], 10, 32)
	if err != nil || LaneFor(name[:at], uint32(id)) != name {
		return "", 0, false
	}
	return name[:at], uint32(id), true
}
