package lint

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestLinks checks that every relative link in a Markdown page points to an existing file.
func TestLinks(t *testing.T) {
	faults, err := deadLinks(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faults {
		t.Error(f)
	}
}

var markdownLink = regexp.MustCompile(`\]\(([^)#:]+)(#[^)]*)?\)`) // relative links only

// deadLinks describes each link in the Markdown pages under root whose target does not exist.
func deadLinks(root string) (faults []string, err error) {
	err = fs.WalkDir(os.DirFS(root), ".", func(page string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == "node_modules" || page == "bin") {
			return fs.SkipDir
		}
		if err != nil || d.IsDir() || path.Ext(page) != ".md" {
			return err
		}
		text, err := os.ReadFile(filepath.Join(root, page))
		if err != nil {
			return err
		}
		for _, m := range markdownLink.FindAllStringSubmatch(string(text), -1) {
			target := path.Join(path.Dir(page), m[1])
			if _, err := os.Stat(filepath.Join(root, target)); err != nil {
				faults = append(faults, fmt.Sprintf("%s links to %s, which does not exist", page, target))
			}
		}
		return nil
	})
	return faults, err
}

// TestPlantedLinks checks that deadLinks reports broken links and no others.
func TestPlantedLinks(t *testing.T) {
	const page = "docs/sql/page.md"
	for _, c := range []struct {
		name, text string
		want       []string // prefixes of the expected faults
	}{
		{"file and directory", "[a](../../code/file) [b](../../code)", nil},
		{"anchors and URLs", "[a](page.md#x) [b](#y) [c](https://a.test)", nil},
		{"missing file", "[a](../../code/files)", []string{page + " links to code/files"}},
		{"missing page", "[a](gone.md#x)", []string{page + " links to docs/sql/gone.md"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			plant(t, root, "code/file", "")
			plant(t, root, page, c.text)
			faults, err := deadLinks(root)
			if err != nil {
				t.Fatal(err)
			}
			if !slices.EqualFunc(faults, c.want, strings.HasPrefix) {
				t.Errorf("faults = %q, want %q", faults, c.want)
			}
		})
	}
}
