package apptest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"weir/cmd/internal/project"
	"weir/stream/sql/parse"
)

// place is a line of a file.
type place struct {
	file string
	line int
}

func (p place) errorf(format string, args ...any) *Failure {
	return &Failure{File: p.file, Line: p.line, Message: fmt.Sprintf(format, args...)}
}

// item is a statement without its semicolon, or a comment of one line without its dashes.
type item struct {
	place
	text    string
	comment bool
	tokens  []parse.Token // of a statement; nil if it is too large for the lexer's limits
}

// scan divides a file into its statements and the comments between them.
func scan(f project.File) (items []item, _ *Failure) {
	statements, rest, open := parse.Split(f.Text)
	if rest != "" {
		statements = append(statements, rest)
	}
	at, line := 0, 1
	advance := func(to int) { line, at = line+strings.Count(f.Text[at:to], "\n"), to }
	between := func() {
		end := at + comments(f.Text[at:], func(offset int, text string) {
			where := place{f.Path, line + strings.Count(f.Text[at:at+offset], "\n")}
			items = append(items, item{place: where, text: text, comment: true})
		})
		advance(end)
	}
	for i, s := range statements {
		// Split returns a statement with the comments before it, and skips empty ones.
		s = s[comments(s, nil):]
		between()
		it := item{place: place{f.Path, line}, text: s}
		var err error
		it.tokens, err = parse.Tokens(s)
		if last := rest != "" && i == len(statements)-1; last && open {
			return nil, it.errorf("a quotation or comment in this statement is not closed")
		} else if last && err != nil {
			return nil, it.failed(err)
		}
		items = append(items, it)
		advance(at + len(s))
	}
	between()
	return items, nil
}

// comments returns the length of the spaces, semicolons and closed comments at the start of a text.
// It passes each comment of one line to visit, if that is not nil.
func comments(text string, visit func(offset int, text string)) (at int) {
	for at < len(text) {
		switch rest := text[at:]; {
		case strings.HasPrefix(rest, "--"):
			line, _, _ := strings.Cut(rest, "\n")
			if visit != nil {
				visit(at, strings.TrimSpace(line[2:]))
			}
			at += len(line)
		case strings.HasPrefix(rest, "/*") && blockComment(rest) > 0:
			at += blockComment(rest)
		case strings.IndexByte(" \t\n\f\v;", rest[0]) >= 0:
			at++
		default:
			return at
		}
	}
	return at
}

// blockComment returns the length of the comment that begins a text, or 0 if it is not closed.
func blockComment(text string) int {
	for i, depth := 0, 0; i+1 < len(text); i++ {
		switch text[i : i+2] {
		case "/*":
			depth, i = depth+1, i+1
		case "*/":
			if depth, i = depth-1, i+1; depth == 0 {
				return i + 1
			}
		}
	}
	return 0
}

// words reports whether a statement has the given unquoted words from token i on.
func (it *item) words(i int, words ...string) bool {
	for k, w := range words {
		if i < 0 || i+k >= len(it.tokens) {
			return false
		}
		if t := it.tokens[i+k]; t.Text != w || t.Kind != parse.Word && t.Kind != parse.Sign {
			return false
		}
	}
	return true
}

// find returns the first token at which the words stand outside of parentheses, or -1.
func (it *item) find(words ...string) int {
	for i, depth := 0, 0; i < len(it.tokens); i++ {
		switch {
		case depth == 0 && it.words(i, words...):
			return i
		case it.words(i, "("):
			depth++
		case it.words(i, ")"):
			depth--
		}
	}
	return -1
}

// verb returns the first word of a statement, after any SET STATEMENT ... FOR, and its token.
func (it *item) verb() (string, int) {
	i := 0
	if it.words(0, "set", "statement") {
		i = it.find("for") + 1
	}
	if i >= len(it.tokens) {
		return "", i
	}
	return it.tokens[i].Text, i
}

// step is a statement with what it should give, or else the directive as, connect, at or advance.
type step struct {
	item
	directive string // its argument is in text

	expects  bool
	rows     [][]string // in the form of formatCell
	sqlState string
	message  string // a part of the expected error's message
}

// test is one test of a file.
type test struct {
	place
	name  string
	steps []step
}

// suite is a file of tests.
type suite struct {
	setup []step
	tests []test
}

var (
	directive = regexp.MustCompile(`^(?i)(test|as|connect|at|advance|expect|error)\s*:\s*(.*)$`)
	sqlState  = regexp.MustCompile(`^([0-9A-Z]{5})(?:\s+(.*))?$`)
)

// matchDirective returns the submatches of a directive, or nil. Older files have comments that
// begin with "connect:", so that is one only before a single word.
func matchDirective(comment string) []string {
	m := directive.FindStringSubmatch(comment)
	if m != nil && strings.EqualFold(m[1], "connect") && len(strings.Fields(m[2])) > 1 {
		return nil
	}
	return m
}

// parseSuite reads a file of tests.
func parseSuite(f project.File) (*suite, *Failure) {
	items, fail := scan(f)
	if fail != nil {
		return nil, fail
	}
	s := &suite{}
	steps, rowLine := &s.setup, 0 // rowLine is where the next expected row would be
	for _, it := range items {
		m := matchDirective(it.text)
		switch {
		case !it.comment:
			*steps, rowLine, fail = append(*steps, step{item: it}), 0, checkNoDirective(it)
		case m == nil && it.line == rowLine && it.text != "":
			rowLine, fail = rowLine+1, (*steps)[len(*steps)-1].addRow(it.place, it.text)
		case m == nil:
		case strings.EqualFold(m[1], "test"):
			s.tests = append(s.tests, test{place: it.place, name: m[2]})
			steps, rowLine = &s.tests[len(s.tests)-1].steps, 0
		default:
			if rowLine = 0; strings.EqualFold(m[1], "expect") {
				rowLine = it.line + 1
			}
			fail = addDirective(steps, it.place, strings.ToLower(m[1]), m[2])
		}
		if fail != nil {
			return nil, fail
		}
	}
	return s, s.check(f.Path)
}

func addDirective(steps *[]step, at place, name, argument string) *Failure {
	if name != "expect" && name != "error" {
		if argument == "" {
			return at.errorf("-- %s: needs a value", name)
		}
		*steps = append(*steps, step{item: item{place: at, text: argument}, directive: name})
		return nil
	}
	var last *step
	if n := len(*steps); n > 0 {
		last = &(*steps)[n-1]
	}
	if last == nil || last.directive != "" || last.expects || last.sqlState != "" {
		return at.errorf("-- %s: must follow the statement that it checks, which can have only one", name)
	}
	if last.expects = name == "expect"; last.expects {
		if argument == "" {
			return nil
		}
		return last.addRow(at, argument)
	}
	m := sqlState.FindStringSubmatch(argument)
	if m == nil {
		return at.errorf("-- error: needs an SQLSTATE such as 23505, and then any part of the message")
	}
	last.sqlState, last.message = m[1], m[2]
	return nil
}

func (s *step) addRow(at place, text string) *Failure {
	row, ok := parseRow(text)
	if !ok {
		return at.errorf(`a value that begins with " must be one quoted string, such as "a \"b\""`)
	}
	s.rows = append(s.rows, row)
	return nil
}

// checkNoDirective rejects a statement that contains a directive, which would have no effect.
func checkNoDirective(it item) (fail *Failure) {
	for _, t := range it.tokens {
		comments(it.text[t.End:], func(offset int, text string) {
			if m := matchDirective(text); m != nil && fail == nil {
				at := place{it.file, it.line + strings.Count(it.text[:t.End+offset], "\n")}
				fail = at.errorf("-- %s: is inside of a statement; is a semicolon missing?", m[1])
			}
		})
	}
	return fail
}

// check rejects tests that could not fail, or not be told apart.
func (s *suite) check(file string) *Failure {
	if len(s.tests) == 0 {
		return place{file, 1}.errorf("the file has no test: begin each with -- test: NAME")
	}
	lines := map[string]int{}
	for _, t := range s.tests {
		switch {
		case t.name == "":
			return t.errorf("-- test: needs a name")
		case lines[t.name] != 0:
			return t.errorf("the test at line %d has the same name", lines[t.name])
		case !slices.ContainsFunc(t.steps, func(s step) bool { return s.directive == "" }):
			return t.errorf("the test has no statement")
		}
		lines[t.name] = t.line
	}
	return nil
}
