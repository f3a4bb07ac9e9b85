package release

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"weir/node"
)

// TestChangelogBeginsWithThisVersion checks that the changelog has an entry for the current
// version. Only an entry that is marked as unreleased may precede it.
func TestChangelogBeginsWithThisVersion(t *testing.T) {
	b, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	_, entries, _ := strings.Cut(string(b), "\n## ")
	if heading, _, _ := strings.Cut(entries, "\n"); strings.HasSuffix(heading, "(unreleased)") {
		_, entries, _ = strings.Cut(entries, "\n## ")
	}
	if fields := strings.Fields(entries); len(fields) == 0 || fields[0] != node.Version {
		t.Errorf("the changelog begins with %.40q, and node.Version is %s", entries, node.Version)
	}
}

// TestInstallingNamesThisVersion checks that the installation commands name the files of the
// current release.
func TestInstallingNamesThisVersion(t *testing.T) {
	b, err := os.ReadFile("../../docs/start/installing.md")
	if err != nil {
		t.Fatal(err)
	}
	file := regexp.MustCompile(`weir[-_:](\d+\.\d+\.\d+)`)
	for _, m := range file.FindAllStringSubmatch(string(b), -1) {
		if m[1] != node.Version {
			t.Errorf("the page names %s, and node.Version is %s", m[0], node.Version)
		}
	}
}
