package lint

import (
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// TestPropertiesHaveFixedSeeds checks that go test draws the same cases on every machine.
func TestPropertiesHaveFixedSeeds(t *testing.T) {
	const rapid, fixed = `"pgregory.net/rapid"`, `"weir/internal/fixedseed"`
	importers := map[string]map[string]bool{rapid: {}, fixed: {}}
	err := filepath.WalkDir(repoRoot, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		f, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, spec := range f.Imports {
			if dirs := importers[spec.Path.Value]; dirs != nil {
				dirs[filepath.Dir(path)] = true
			}
		}
		return nil
	})
	if err != nil || len(importers[rapid]) == 0 {
		t.Fatal("no property tests found: ", err)
	}
	for dir := range importers[rapid] {
		if !importers[fixed][dir] {
			t.Errorf("%s uses rapid: add import _ %s to one of its tests", dir, fixed)
		}
	}
}
