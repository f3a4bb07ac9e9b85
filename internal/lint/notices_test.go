package lint

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

// noticesPage has the table of all notices and warnings. Each code span in the first column of a
// row is a message, in which anyText stands for any text.
const (
	noticesPage  = "docs/sql/notices.md"
	computedFile = "internal/lint/notices_computed_test.go"
	anyText      = "…"
	// minLetters keeps a pattern from matching messages that it does not describe.
	minLetters = 8
)

// noticeFolders have the code that SQL statements reach. The notices in legacy files are those of
// older protocol versions, which the manual does not describe.
var noticeFolders = []string{"app", "light", "node", "stream"}

func TestEveryNoticeIsInTheManual(t *testing.T) {
	for _, fault := range noticeFaults(t, os.DirFS(repoRoot), computedNotices) {
		t.Error(fault)
	}
}

func noticeFaults(t *testing.T, root fs.FS, computed map[string][]string) (faults []string) {
	page, err := fs.ReadFile(root, noticesPage)
	if err != nil {
		t.Fatal(err)
	}
	rows := noticeRows(string(page))
	stale := maps.Clone(computed)
	for _, n := range sourceNotices(t, root) {
		messages := []string{n.message}
		if letters(n.message) < minLetters {
			texts, known := computed[n.function]
			if delete(stale, n.function); !known {
				faults = append(faults, fmt.Sprintf("%s: the message of this notice is computed. Add to "+
					"%s, with nil if it only passes notices on:\n\t%q: {\"TEXT\"},",
					n.at, computedFile, n.function))
			}
			messages = texts
		}
		for _, message := range messages {
			if !useRows(rows, message) {
				faults = append(faults, fmt.Sprintf("%s: if this notice says that a result is incomplete "+
					"or different, make it an error. Otherwise add to %s:\n\t| `%s` | WHEN |",
					n.at, noticesPage, message))
			}
		}
	}
	for _, r := range rows {
		if !r.used {
			faults = append(faults, fmt.Sprintf("%s:%d: delete `%s`, which no code sends, and its row "+
				"if that has no other message", noticesPage, r.line, r.text))
		} else if letters(r.text) < minLetters {
			faults = append(faults, fmt.Sprintf("%s:%d: `%s` is too general", noticesPage, r.line, r.text))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(stale)) {
		faults = append(faults, fmt.Sprintf("delete %q from %s, and its rows", key, computedFile))
	}
	return faults
}

type noticeRow struct {
	line    int
	text    string
	pattern *regexp.Regexp
	used    bool
}

// useRows marks the rows that describe a message, and reports whether there are any.
func useRows(rows []*noticeRow, message string) (listed bool) {
	for _, r := range rows {
		if r.pattern.MatchString(message) {
			listed, r.used = true, true
		}
	}
	return listed
}

var codeSpan = regexp.MustCompile("`([^`]+)`")

func noticeRows(page string) (rows []*noticeRow) {
	for i, line := range strings.Split(page, "\n") {
		if !strings.HasPrefix(line, "| `") {
			continue
		}
		for _, m := range codeSpan.FindAllStringSubmatch(strings.Split(line, " | ")[0], -1) {
			pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(m[1]), anyText, ".*") + "$"
			rows = append(rows, &noticeRow{line: i + 1, text: m[1], pattern: regexp.MustCompile(pattern)})
		}
	}
	return rows
}

var notLetters = regexp.MustCompile(`[^A-Za-z]`)

func letters(s string) int { return len(notLetters.ReplaceAllString(s, "")) }

// sourceNotice is a place that makes a notice.
type sourceNotice struct {
	at       string // file and line
	function string // file and name of the declaration
	message  string
}

// noticeScan finds the notices of one package.
type noticeScan struct {
	fset *token.FileSet
	// senders are the functions that make a notice of a parameter, with the parameter's index.
	senders map[string]int
	found   []sourceNotice
	// variable is the last one that was assigned a notice, after its declaration.
	variable string
}

func sourceNotices(t *testing.T, root fs.FS) (out []sourceNotice) {
	fset, packages := token.NewFileSet(), map[string][]*ast.File{}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		top, _, _ := strings.Cut(name, "/")
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir() && (!slices.Contains(noticeFolders, top) || d.Name() == "testdata"):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") ||
			strings.HasPrefix(d.Name(), "legacy"):
			return nil
		}
		text, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		f, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		packages[path.Dir(name)] = append(packages[path.Dir(name)], f)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		s := &noticeScan{fset: fset, senders: map[string]int{}}
		for known := -1; known < len(s.senders); { // a sender can call another
			known, s.found = len(s.senders), nil
			for _, f := range packages[dir] {
				ast.PreorderStack(f, nil, s.visit)
			}
		}
		out = append(out, s.found...)
	}
	return out
}

func (s *noticeScan) visit(n ast.Node, stack []ast.Node) bool {
	switch n := n.(type) {
	case *ast.CompositeLit:
		if message := keyedValue(n, "Message"); message != nil && isNotice(n, stack) {
			s.add(message, stack)
			if to, ok := stack[len(stack)-1].(*ast.AssignStmt); ok {
				s.variable = s.declaration(stack) + " " + lastName(to.Lhs[0])
			}
		}
	case *ast.CallExpr:
		i, sends := s.senders[s.fset.File(n.Pos()).Name()+" "+lastName(n.Fun)]
		if !sends {
			i, sends = s.senders[lastName(n.Fun)]
		}
		if sends && i < len(n.Args) {
			s.add(n.Args[i], stack)
		}
		if slices.ContainsFunc(n.Args, func(e ast.Expr) bool { return messageOf(e) == "WARNING" }) {
			s.add(n, stack)
		}
	case *ast.AssignStmt:
		field, _ := n.Lhs[0].(*ast.SelectorExpr)
		switch {
		case field == nil:
		case field.Sel.Name == "Severity" && !isErrorSeverity(n.Rhs[0]): // an error becomes a notice
			s.add(field, stack)
		case field.Sel.Name == "Message" && n.Tok == token.ASSIGN &&
			s.variable == s.declaration(stack)+" "+lastName(field.X):
			s.add(n.Rhs[0], stack)
		}
	case *ast.ValueSpec:
		if n.Names[0].Name == "relationLosses" { // the table of the warnings of pg_dump
			for _, row := range n.Values[0].(*ast.CompositeLit).Elts {
				s.add(row.(*ast.CompositeLit).Elts[1], stack)
			}
		}
	}
	return true
}

// isNotice reports whether a literal has a type named Notice, has a severity below that of errors,
// or is passed to a method named Notice.
func isNotice(lit *ast.CompositeLit, stack []ast.Node) bool {
	typ := lit.Type
	if list, ok := stack[len(stack)-1].(*ast.CompositeLit); ok && typ == nil {
		typ = list.Type
	}
	call, _ := stack[len(stack)-2].(*ast.CallExpr)
	severity := keyedValue(lit, "Severity")
	return lastName(typ) == "Notice" || severity != nil && !isErrorSeverity(severity) ||
		call != nil && lastName(call.Fun) == "Notice"
}

func isErrorSeverity(e ast.Expr) bool {
	return slices.Contains([]string{"ERROR", "FATAL"}, messageOf(e))
}

// add records a message, or else the enclosing function as a sender.
func (s *noticeScan) add(message ast.Expr, stack []ast.Node) {
	at, text := s.fset.Position(message.Pos()), messageOf(message)
	for i, n := range slices.Backward(stack) {
		name, typ := "", (*ast.FuncType)(nil)
		if f, ok := n.(*ast.FuncDecl); ok {
			name, typ = f.Name.Name, f.Type
		} else if f, ok := n.(*ast.FuncLit); ok {
			if to, ok := stack[i-1].(*ast.AssignStmt); ok {
				name, typ = at.Filename+" "+lastName(to.Lhs[0]), f.Type
			}
		}
		if k := messageParameter(typ); k >= 0 && letters(text) < minLetters {
			s.senders[name] = k
			return
		}
	}
	s.found = append(s.found,
		sourceNotice{fmt.Sprintf("%s:%d", at.Filename, at.Line), s.declaration(stack), text})
}

// declaration returns the file and the name of the enclosing function.
func (s *noticeScan) declaration(stack []ast.Node) string {
	name := s.fset.File(stack[0].Pos()).Name()
	if f, ok := stack[1].(*ast.FuncDecl); ok {
		name += " " + f.Name.Name
	}
	return name
}

// messageParameter returns the index of the string parameter that is named message, or -1.
func messageParameter(f *ast.FuncType) int {
	if f == nil {
		return -1
	}
	i := 0
	for _, field := range f.Params.List {
		for _, name := range field.Names {
			if name.Name == "message" && lastName(field.Type) == "string" {
				return i
			}
			i++
		}
	}
	return -1
}

var (
	formatVerb = regexp.MustCompile(`%[a-z]`)
	variable   = regexp.MustCompile(`["']?(` + anyText + `)+["']?`)
)

// messageOf returns the text of an expression, with anyText for what is not constant.
func messageOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value)
		return text
	case *ast.BinaryExpr:
		return variable.ReplaceAllString(messageOf(e.X)+messageOf(e.Y), anyText)
	case *ast.CallExpr:
		if lastName(e.Fun) == "Sprintf" {
			return formatVerb.ReplaceAllString(messageOf(e.Args[0]), anyText)
		}
	}
	return anyText
}

func keyedValue(lit *ast.CompositeLit, key string) ast.Expr {
	for _, e := range lit.Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok && lastName(pair.Key) == key {
			return pair.Value
		}
	}
	return nil
}

// lastName returns an identifier without its qualifier, also that of the elements of a slice type.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return lastName(e.X)
	case *ast.ArrayType:
		return lastName(e.Elt)
	}
	return ""
}

func TestPlantedNotices(t *testing.T) {
	root := fstest.MapFS{
		noticesPage: {Data: []byte("| `…, skipping` | a |\n| `nobody sends this` | b |\n")},
		"app/a.go": {Data: []byte(`package app
func notice(state, message string) { send(tx.Notice{Message: message}) }
func a() {
	notice("00000", "table \"" + name + "\" exists, skipping")
	notice("01000", fmt.Sprintf("view %q lacks rows", name))
	send(&Error{Severity: "WARNING", Message: "the node is stale"})
	send(&Error{Severity: "FATAL", Message: "this is an error"})
	send([]tx.Notice{{Message: why()}})
}`)},
	}
	got := noticeFaults(t, root, map[string][]string{"app/b.go gone": nil})
	want := []string{
		"| `view … lacks rows` |", "| `the node is stale` |", `"app/a.go a": {"TEXT"}`,
		noticesPage + ":2: delete `nobody sends this`", `delete "app/b.go gone"`,
	}
	if !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("faults = %q, want %q", got, want)
	}
}
