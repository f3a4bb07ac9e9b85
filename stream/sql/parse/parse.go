package parse

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/cost"
)

// Parse splits a text into its statements and parses each. Empty statements are left out. The
// error is an *Error: 42601, 54000, 54001, 22021, or 0A000 for a relation of another database.
func Parse(text string) ([]Raw, error) {
	return ParseAs(text, Newest, cost.New(cost.MaxWork))
}

// Dialect is the syntax of some protocol versions.
type Dialect uint8

// The dialects.
const (
	Newest       Dialect = iota
	NoSettings           // version 2: without SET STATEMENT and the syntax of Flink
	Former               // version 1: what the grammar misreads stays so, and the text is shorter
	Untranslated         // NoSettings with the corrections of Newest, for the bodies of functions
)

// What parsing charges, in ticks: see package cost.
const (
	lexTicks     = 12  // a token is read
	grammarTicks = 18  // a token goes through the grammar and the cutters
	lexBytes     = 2   // bytes of text that count one tick each time they are read
	startTicks   = 160 // the grammar is started
)

// ParseAs is Parse of a dialect, within a budget.
func ParseAs(text string, d Dialect, meter *cost.Meter) ([]Raw, error) {
	return parseWith(text, d, (*translator).statement, meter)
}

// parseWith is ParseAs with the given rules for translating the syntax of Flink.
func parseWith(
	text string, d Dialect, rules func(*translator) error, meter *cost.Meter,
) (out []Raw, err error) {
	if over := meter.Run(func() {
		if d == Newest {
			out, err = parseNewest(text, rules, meter)
		} else {
			out, err = parseFrozen(text, d, meter)
		}
	}); over != nil {
		return nil, TooMuchWork(over)
	}
	return out, err
}

// parseFrozen parses a text as validators of protocol version 1 or 2 do.
func parseFrozen(text string, d Dialect, meter *cost.Meter) ([]Raw, error) {
	limit := frozenSize
	if d == Former {
		limit = formerSize
	}
	toks, err := lexWithin(text, limit, meter)
	if err == nil && d == Untranslated {
		text, toks, err = correct(text, toks, meter)
	} else if err == nil && d == NoSettings {
		text, toks, err = plainEscapes(text, toks, letterEscape, meter)
	}
	if err != nil {
		return nil, err
	}
	return parseAll(text, toks, d, meter)
}

// parseNewest translates a text and parses the result.
func parseNewest(text string, rules func(*translator) error, meter *cost.Meter) ([]Raw, error) {
	text, toks, err := lexNewest(text, meter)
	if err != nil {
		return nil, err
	}
	t, err := translate(text, toks, rules)
	if err != nil {
		return nil, err
	}
	if len(t.edits) > 0 {
		text = t.apply()
		if toks, err = lexWithin(text, anySize, meter); err != nil {
			return nil, t.relocate(text, err)
		}
	}
	out, err := parseAll(text, toks, Newest, meter)
	for i := range out {
		if out[i].Notices = t.notices[i]; len(t.edits) > 0 {
			out[i].translation = t
		}
	}
	return out, t.relocate(text, err)
}

func parseAll(text string, toks []token, d Dialect, meter *cost.Meter) (out []Raw, err error) {
	r := reading{
		source: text, text: []byte(text), former: d == Former, newest: d == Newest, meter: meter,
	}
	for len(toks) > 0 {
		n := 0
		for n < len(toks) && !toks[n].punct(';') {
			n++
		}
		if n > 0 {
			raw, err := r.in(d, toks[:n:n])
			if err != nil {
				return nil, err
			}
			out = append(out, raw)
			r.done = toks[n-1].end
		}
		toks = toks[min(n+1, len(toks)):]
	}
	return out, nil
}

// TooMuchWork is the refusal of a statement whose planning has exhausted its budget.
func TooMuchWork(e error) *Error {
	return &Error{
		SQLState: stateTooComplex, Message: e.Error(),
		Hint: "Split the statement, or keep its parts in materialized views.",
	}
}

// reading is a text whose statements are being parsed.
type reading struct {
	source string
	text   []byte // a copy of source, in which cutters overwrite what the grammar must not see
	done   int    // where the last statement ended; the grammar does not read the text before
	former bool   // version 1 of the rules: see ParseAs
	newest bool   // the dialect Newest
	meter  *cost.Meter
}

// over returns the reading of another text of the same length.
func (r *reading) over(text []byte) *reading {
	r.meter.Pay(len(text) / 8)
	return &reading{source: string(text), text: text, done: r.done, newest: r.newest, meter: r.meter}
}

// in parses one statement of a dialect.
func (r *reading) in(d Dialect, toks []token) (Raw, error) {
	switch d {
	case Former:
		return r.statement(toks)
	case NoSettings, Untranslated:
		return r.parseQualified(toks)
	}
	settings, toks, err := cutSettings(r.source, toks)
	if err != nil {
		return Raw{}, err
	}
	raw, err := r.parseQualified(toks)
	raw.Settings = settings
	return raw, err
}

// statement parses the statement that toks are.
func (r *reading) statement(toks []token) (Raw, error) {
	start, end := toks[0].start, toks[len(toks)-1].end
	r.meter.Pay(grammarTicks * len(toks))
	raw := Raw{
		Text:      r.source[start:end],
		Offset:    start,
		Canonical: canonical(toks),
		source:    r.source,
	}
	if err := checkNesting(r.source, toks); err != nil {
		return Raw{}, err
	}
	c := cutter{
		source: r.source, toks: toks, text: r.text[:end], former: r.former, newest: r.newest,
		meter: r.meter,
	}
	blank(c.text[r.done:start])
	if err := c.cutAll(); err != nil {
		return Raw{}, err
	}
	raw.Clauses = c.clauses
	if c.clauses.Whole() {
		return raw, nil
	}
	tree, err := c.tree(string(c.text[r.done:]), r.done, c.toks)
	if err != nil {
		return Raw{}, err
	}
	raw.Tree = tree
	c.locate(tree, c.toks)
	raw.merged = c.merge(r.done)
	return raw, nil
}

// tree returns the syntax tree of a text that stands at an offset of the source.
func (c *cutter) tree(text string, offset int, toks []token) (ast.Stmt, error) {
	c.meter.Pay(startTicks + len(text)/lexBytes)
	payGrammar(toks, offset, c.meter)
	tree, err := grammar(c.source, text, offset, toks)
	if err == nil {
		err = c.checkDepth(tree, toks)
	}
	if err != nil {
		return nil, err
	}
	if offset > 0 {
		shift(tree, offset)
	}
	return tree, nil
}

// shift moves the locations that the grammar has set.
func shift(tree ast.Node, by int) {
	seen := map[ast.Node]bool{}
	Visit(tree, func(n ast.Node) bool {
		if n.Location() > 0 && !seen[n] {
			seen[n] = true
			n.SetLocation(n.Location() + by)
		}
		return true
	})
}

// grammar runs PostgreSQL's grammar over text, which holds one statement whose tokens are toks.
// A fault inside the grammar's code is a refusal of the statement, not of the process.
func grammar(source, text string, offset int, toks []token) (tree ast.Stmt, err error) {
	defer func() {
		if recover() != nil {
			tree, err = nil, &Error{
				SQLState: stateSyntax,
				Message:  "the statement cannot be parsed",
				Position: position(source, toks[0].start),
			}
		}
	}()
	trees, perr := parser.ParseSQL(text)
	if perr != nil {
		return nil, grammarError(source, perr.Error(), offset, toks)
	}
	if len(trees) != 1 || trees[0] == nil {
		return nil, grammarError(source, "syntax error", offset, toks)
	}
	return trees[0], nil
}

// grammarError says where the grammar stopped: it reports how far it had read, which is the end
// of the first token that it could not use.
func grammarError(source, msg string, offset int, toks []token) error {
	end := toks[len(toks)-1].end + 1
	if place, ok := strings.CutPrefix(msg, "parse error at position "); ok {
		at, what, _ := strings.Cut(place, ": ")
		if n, err := strconv.Atoi(at); err == nil {
			msg, end = what, offset+n
		}
	}
	msg = strings.TrimSuffix(msg, ".")
	for _, t := range toks {
		if t.end < end {
			continue
		}
		if t.start >= end { // stopped in cut text: the token before is the nearest
			break
		}
		return syntaxAt(source, t, msg)
	}
	if end <= toks[len(toks)-1].end {
		return &Error{SQLState: syntaxState(msg), Message: msg, Position: position(source, end)}
	}
	return &Error{
		SQLState: syntaxState(msg),
		Message:  msg + " at end of input",
		Position: position(source, toks[len(toks)-1].end),
	}
}

// syntaxState is the SQLSTATE of what the grammar refuses: it judges the ends of frames too.
func syntaxState(msg string) string {
	if strings.HasPrefix(msg, "frame ") {
		return stateWindowing
	}
	return stateSyntax
}

// syntaxAt is a syntax error at a token.
func syntaxAt(source string, t token, msg string) error {
	near := source[t.start:t.end]
	const longest = 40
	if r := []rune(near); len(r) > longest {
		near = string(r[:longest]) + "..."
	}
	return &Error{
		SQLState: syntaxState(msg),
		Message:  fmt.Sprintf("%s at or near %q", msg, near),
		Position: position(source, t.start),
	}
}

// blank overwrites b with spaces, keeping its length.
func blank(b []byte) {
	for i := range b {
		b[i] = ' '
	}
}
