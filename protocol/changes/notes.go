package changes

import (
	_ "embed"
	"fmt"
	"strings"
)

//go:embed notes.md
var notesFile string

// Notes returns what an operator must know before a network moves to a version. Each note is one
// line of plain text. The first version has none, and a draft may have none.
func Notes(version uint32) []string {
	return notesIn(strings.ReplaceAll(notesFile, "`", ""), version)
}

// notesIn returns the items of the list under the heading of a version.
func notesIn(file string, version uint32) []string {
	file = strings.ReplaceAll(file, "\r\n", "\n")
	//weir:superlinear both texts are part of the program
	_, section, _ := strings.Cut(file, fmt.Sprintf("\n## Version %d\n", version))
	section, _, _ = strings.Cut(section, "\n## ")
	var notes []string
	for _, item := range strings.Split("\n"+section, "\n- ")[1:] {
		notes = append(notes, strings.Join(strings.Fields(item), " "))
	}
	return notes
}
