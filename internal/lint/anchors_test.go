package lint

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"unicode"
)

// TestAnchors checks that every link fragment names an existing heading.
func TestAnchors(t *testing.T) {
	faults, err := brokenAnchors(os.DirFS(repoRoot))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faults {
		t.Error(f)
	}
}

// TestPlantedAnchors checks the rule on valid links and two broken ones.
func TestPlantedAnchors(t *testing.T) {
	faults, err := brokenAnchors(fstest.MapFS{
		"a.md": {Data: []byte("# What is `x`, y?\n" +
			"[a](#what-is-x-y) [b](d/b.md#b_c) [c](#gone) [d](e.go#L5)")},
		"d/b.md": {Data: []byte("## B_c\n[a](../a.md#what) [b](https://a.test/x.md#b)")},
	})
	want := []string{
		"a.md links to a.md#gone, which is not there", "d/b.md links to a.md#what, which is not there",
	}
	if err != nil || !slices.Equal(faults, want) {
		t.Errorf("%q, %v, want %q", faults, err, want)
	}
}

var (
	anchorLink = regexp.MustCompile(`\]\(([^)#: ]*)#([^) ]+)\)`) // excludes absolute URLs
	heading    = regexp.MustCompile(`(?m)^#+ +(.+)$`)
)

// brokenAnchors returns the links to headings that do not exist.
func brokenAnchors(root fs.FS) (faults []string, err error) {
	headings := map[string][]string{}
	err = fs.WalkDir(root, ".", func(page string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == "node_modules" || page == "bin") {
			return fs.SkipDir
		}
		if err != nil || d.IsDir() || path.Ext(page) != ".md" {
			return err
		}
		text, err := fs.ReadFile(root, page)
		if err != nil {
			return err
		}
		for _, m := range anchorLink.FindAllStringSubmatch(string(text), -1) {
			target := page
			if m[1] != "" {
				target = path.Join(path.Dir(page), m[1])
			}
			if _, ok := headings[target]; !ok && path.Ext(target) == ".md" {
				headings[target] = anchors(root, target)
			}
			if path.Ext(target) == ".md" && !slices.Contains(headings[target], m[2]) {
				faults = append(faults, fmt.Sprintf("%s links to %s#%s, which is not there",
					page, target, m[2]))
			}
		}
		return nil
	})
	return faults, err
}

// anchors returns the fragment identifiers of a page's headings.
func anchors(root fs.FS, page string) (names []string) {
	text, _ := fs.ReadFile(root, page) // a missing page has no anchors
	for _, m := range heading.FindAllStringSubmatch(string(text), -1) {
		names = append(names, strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
				return unicode.ToLower(r)
			}
			return -1
		}, m[1]))
	}
	return names
}
