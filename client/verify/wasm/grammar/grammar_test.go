package main

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"weir/internal/longtest"
)

var (
	aStatement = regexp.MustCompile(`(?i)^[\s(]*(select|with|values|table|create|insert|update)\b`)
	inData     = regexp.MustCompile(`(?s)\n\n[^\n]+\n([^\n].*?)\n----\n`)
)

// textsOfTests returns the SQL texts found in all tests of the repository.
func textsOfTests(t *testing.T) (texts []string) {
	t.Helper()
	seen := map[string]bool{}
	add := func(text string) {
		if !seen[text] && aStatement.MatchString(text) {
			seen[text] = true
			texts = append(texts, text)
		}
	}
	err := filepath.WalkDir("../../../..", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		switch {
		case strings.HasSuffix(name, "_test.go"):
			f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			ast.Inspect(f, func(n ast.Node) bool {
				if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
					if text, err := strconv.Unquote(l.Value); err == nil {
						add(text)
					}
				}
				return true
			})
		case strings.Contains(filepath.ToSlash(name), "stream/sql/bind/testdata/"):
			b, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			for _, m := range inData.FindAllSubmatch(b, -1) {
				add(string(m[1]))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return texts
}

// TestTrees checks that the browser's parser and the original produce the same syntax tree for each
// text.
func TestTrees(t *testing.T) {
	longtest.Require(t, "compiles the SQL grammar a second time")
	texts := textsOfTests(t)
	var in bytes.Buffer
	for _, text := range texts {
		if err := json.NewEncoder(&in).Encode(text); err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	if err := write(dir); err != nil {
		t.Fatal(err)
	}
	trees := func(flags ...string) [][]byte {
		cmd := exec.Command("go", append(append([]string{"run"}, flags...), "./testdata/trees")...)
		cmd.Stdin, cmd.Stderr = bytes.NewReader(in.Bytes()), os.Stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatal(err)
		}
		return bytes.Split(out, []byte("\n"))
	}
	want := trees()
	got := trees("-modfile", filepath.Join(dir, "go.mod"),
		"-overlay", filepath.Join(dir, "overlay.json"))
	parsed := 0
	for i, text := range texts {
		if !bytes.Equal(got[i], want[i]) {
			t.Errorf("%s\n got %s\nwant %s", text, got[i], want[i])
		}
		if bytes.HasSuffix(want[i], []byte("} ")) {
			parsed++
		}
	}
	t.Logf("%d texts, %d of them queries", len(texts), parsed)
	if parsed < 800 {
		t.Errorf("only %d texts are queries", parsed)
	}
}
