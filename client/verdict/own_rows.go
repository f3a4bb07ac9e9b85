package verdict

import (
	"fmt"
	"regexp"
	"strings"

	"weir/stream/sql/parse"
)

const identifierPattern = `(?:[\w$]+|"(?:[^"]|"")*")`

// ownRows matches one of the WITH queries by which a node selects the rows of a restricted role.
var ownRows = regexp.MustCompile(fmt.Sprintf(
	`(%[1]s) AS \(SELECT \* FROM (%[1]s) WHERE %[1]s = '(?:[^']|'')*'\)`, identifierPattern))

// SelectsOwnRows reports whether proven is the query that was asked, with the WITH queries added
// by which a node selects the rows of a restricted role. The node chooses their keys, so a client
// that accepts such a proof must show its text.
func SelectsOwnRows(proven, asked string) bool {
	var added []string
	for _, m := range ownRows.FindAllStringSubmatch(proven, -1) {
		if m[1] != m[2] {
			return false
		}
		added = append(added, m[0])
		if text, ok := parse.With(asked, strings.Join(added, ", ")); ok && text == proven {
			return true
		}
	}
	return false
}
