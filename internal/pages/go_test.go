package pages

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const apiPage = "docs/reference/go-api.md"

var (
	goBlock     = regexp.MustCompile("(?ms)^```go\n(.*?)^```$")
	exampleLink = regexp.MustCompile(`\]\(([^)]+example_test\.go)\)`)
	codeSpan    = regexp.MustCompile("`([^`]+)`")
)

// fragmentContext declares what the examples that are not whole programs take for granted.
const fragmentContext = `package fragment

import (
	"context"

	"weir/client"
	"weir/client/route"
	"weir/client/verdict"
)

var (
	ctx                 context.Context
	nodes, north, south *client.Client
	signer              *client.Signer
	config              client.WriterConfig
	genesis             []byte
	_                   route.Routing
	_                   verdict.Options
)
`

// TestGoExamplesCompile compiles the Go blocks of the manual, and the example files that it links
// to, in a module of their own. They can therefore use only what a user's program can.
func TestGoExamplesCompile(t *testing.T) {
	watchSources(t)
	module := t.TempDir()
	blocks, files := 0, 0
	for _, page := range manualPages(t) {
		text := readFile(t, page)
		for i, m := range goBlock.FindAllStringSubmatch(text, -1) {
			blocks++
			dir := fmt.Sprintf("%s-%d", strings.TrimSuffix(page, ".md"), i+1)
			writeFile(t, filepath.Join(module, dir, "block.go"), asGoFile(t, page, m[1]))
		}
		for _, m := range exampleLink.FindAllStringSubmatch(text, -1) {
			files++
			file := path.Join(path.Dir(page), m[1])
			writeFile(t, filepath.Join(module, path.Dir(file), "example.go"), readFile(t, file))
		}
	}
	if blocks == 0 || files == 0 {
		t.Fatalf("found %d Go blocks and %d example files", blocks, files)
	}
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	// Unlike a replace directive, a workspace reuses the compiled packages of the checkout.
	t.Setenv("GOWORK", "off")
	runGo(t, module, "mod", "init", "example.org/manual")
	t.Setenv("GOWORK", filepath.Join(module, "go.work"))
	runGo(t, module, "work", "init", ".", checkout)
	runGo(t, module, "build", "./...")
}

// asGoFile returns a Go block as a file. A fragment becomes the body of a function.
func asGoFile(t *testing.T, page, block string) string {
	if strings.HasPrefix(block, "package ") {
		return block
	}
	function, err := parser.ParseExpr("func() {\n" + block + "}")
	if err != nil {
		t.Fatalf("%s: %v", page, err)
	}
	var uses strings.Builder // the reader's own code would use the variables
	for _, statement := range function.(*ast.FuncLit).Body.List {
		if assign, ok := statement.(*ast.AssignStmt); ok && assign.Tok == token.DEFINE {
			for _, variable := range assign.Lhs {
				if name := variable.(*ast.Ident).Name; name != "_" {
					fmt.Fprintf(&uses, "_ = %s\n", name)
				}
			}
		}
	}
	return fragmentContext + "func _() error {\n" + block + uses.String() + "return nil\n}\n"
}

// TestPublicNamesExist looks up each name in the table of public names.
func TestPublicNamesExist(t *testing.T) {
	watchSources(t)
	_, table, _ := strings.Cut(readFile(t, apiPage), "| package | names |\n|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	names := codeSpan.FindAllStringSubmatch(table, -1)
	if len(names) == 0 {
		t.Fatalf("%s has no table of names", apiPage)
	}
	packages := importer.ForCompiler(token.NewFileSet(), "gc", func(p string) (io.ReadCloser, error) {
		return os.Open(runGo(t, ".", "list", "-export", "-f", "{{.Export}}", p))
	})
	var pkg *types.Package
	for _, m := range names {
		if strings.Contains(m[1], "/") {
			var err error
			if pkg, err = packages.Import(m[1]); err != nil {
				t.Fatal(err)
			}
			continue
		}
		name, member, isMember := strings.Cut(m[1], ".")
		object := pkg.Scope().Lookup(name)
		if object != nil && isMember {
			object, _, _ = types.LookupFieldOrMethod(object.Type(), true, pkg, member)
		}
		if object == nil || !object.Exported() {
			t.Errorf("%s offers %s, which %s does not export", apiPage, m[1], pkg.Path())
		}
	}
}

// manualPages returns the paths of the pages that users read, relative to the repository root.
func manualPages(t *testing.T) []string {
	pages := []string{"README.md"}
	for _, dir := range []string{"docs", "examples"} {
		err := fs.WalkDir(os.DirFS("../.."), dir, func(page string, _ fs.DirEntry, err error) error {
			if path.Ext(page) == ".md" {
				pages = append(pages, page)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return pages
}

func readFile(t *testing.T, name string) string {
	text, err := os.ReadFile(path.Join("../..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func writeFile(t *testing.T, name, text string) {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// runGo runs the go command in dir, and returns its output.
func runGo(t *testing.T, dir string, args ...string) string {
	var errOut strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Stderr = dir, &errOut
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, &errOut)
	}
	return strings.TrimSpace(string(out))
}
