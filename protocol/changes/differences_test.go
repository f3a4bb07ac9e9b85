package changes

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// difference is a constant of package feature or legacy, with the parts of its comment.
type difference struct {
	subject    string // the comment of its const block
	name       string
	version    uint32
	text       string
	fix        string
	viewsKeep  bool
	oldObjects string
}

// versionValue matches the value of a constant, such as 4 or fixedIn4.
var versionValue = regexp.MustCompile(`^(?:fixedIn)?(\d+)$`)

// readDifferences returns the constants of package feature or legacy, in the order of the source.
func readDifferences(t *testing.T, pkg string) []difference {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join("..", pkg, "*.go"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("package %s has no files (%v)", pkg, err)
	}
	var all []difference
	for _, path := range paths {
		// legacy.go declares the type of the constants.
		if filepath.Base(path) == "legacy.go" || strings.HasSuffix(path, "_test.go") {
			continue
		}
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		found, err := parseDifferences(string(source))
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		all = append(all, found...)
	}
	return all
}

func parseDifferences(source string) ([]difference, error) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	var all []difference
	for _, decl := range file.Decls {
		block, ok := decl.(*ast.GenDecl)
		if !ok || block.Tok != token.CONST {
			continue
		}
		for _, spec := range block.Specs {
			d, err := parseConstant(block, spec.(*ast.ValueSpec))
			if err != nil {
				return nil, err
			}
			all = append(all, d)
		}
	}
	return all, nil
}

func parseConstant(block *ast.GenDecl, spec *ast.ValueSpec) (difference, error) {
	d := difference{subject: oneLine(block.Doc), name: spec.Names[0].Name}
	comment := oneLine(spec.Doc)
	if !block.Lparen.IsValid() { // the comment of a single constant belongs to its declaration
		d.subject, comment = d.name+".", d.subject
	}
	var value []string
	if len(spec.Values) == 1 {
		value = versionValue.FindStringSubmatch(types.ExprString(spec.Values[0]))
	}
	if value == nil {
		return d, fmt.Errorf("the value of %s is not a version", d.name)
	}
	version, err := strconv.ParseUint(value[1], 10, 32)
	if err != nil {
		return d, err
	}
	d.version = uint32(version)

	comment, named := strings.CutPrefix(comment, d.name+": ")
	if !named || d.subject == "" {
		return d, fmt.Errorf("%s needs a comment that begins with its name, in a block with one", d.name)
	}
	comment, _, _ = strings.Cut(comment, " Test: ")
	comment, d.oldObjects, _ = strings.Cut(comment, " Old objects: ")
	comment, d.viewsKeep = strings.CutSuffix(comment, " Old views keep it.")
	d.text, d.fix, _ = strings.Cut(comment, " Fix: ")
	if misplacedPart.MatchString(d.text + d.fix + d.oldObjects) {
		return d, fmt.Errorf("a part of the comment of %s is misspelt or out of order", d.name)
	}
	return d, nil
}

var misplacedPart = regexp.MustCompile(`Fix:|Old views|Old objects`)

func oneLine(comment *ast.CommentGroup) string {
	return strings.Join(strings.Fields(comment.Text()), " ")
}

func TestCommentsAreSplitIntoTheirParts(t *testing.T) {
	got, err := parseDifferences(`package p
// Sums.
const (
	// A: it is
	// wrong. Fix: 22003. Old views keep it. Old objects: Drop them.
	// Test: app.TestA
	A = fixedIn3
	// B: it fails.
	B = fixedIn12
)
// C: it exists.
const C Since = 5`)
	want := []difference{
		{"Sums.", "A", 3, "it is wrong.", "22003.", true, "Drop them."},
		{subject: "Sums.", name: "B", version: 12, text: "it fails."},
		{subject: "C.", name: "C", version: 5, text: "it exists."},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

func TestMalformedConstantsAreReported(t *testing.T) {
	for _, source := range []string{
		"const A = fixedIn3",
		"// B: it fails.\nconst A = fixedIn3",
		"// A: it fails.\nconst A = B",
		"const (\n// A: it fails.\nA = fixedIn3\n)",
		"// A: it fails. Old views keep it. Fix: 22003.\nconst A = fixedIn3",
		"// A: it fails. Old objects: Drop them. Old views keep it.\nconst A = fixedIn3",
	} {
		if _, err := parseDifferences("package p\n" + source); err == nil {
			t.Errorf("%q is accepted", source)
		}
	}
}
