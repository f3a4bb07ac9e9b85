package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/cost"
)

// Parse splits a text into its statements and parses each. Empty statements are left out. The
// error is an *Error: 42601, 54000, 54001, 22021, or 0A000 for a relation of another database.
func Parse(text string) ([]Raw, error) {
	return ParseAs(text, protocol.Rules{}, cost.New(cost.MaxWork))
}

// plainSyntax is the syntax of stored checks and of the bodies of scalar functions. It is that of
// protocol version 2 in all later versions too, so it has neither SET STATEMENT nor Flink SQL.
var plainSyntax = protocol.For(2)

// StoredSyntax returns the rules under which a version parses stored definitions and the text of
// proofs. Versions 1 and 2 use those of version 3.
func StoredSyntax(rules protocol.Rules) protocol.Rules {
	if rules.Supports(feature.FlinkSQL) {
		return rules
	}
	return protocol.For(3)
}

// What parsing charges, in ticks: see package cost.
const (
	lexTicks     = 12  // a token is read
	grammarTicks = 18  // a token goes through the grammar and the cutters
	lexBytes     = 2   // bytes of text that count one tick each time they are read
	startTicks   = 160 // the grammar is started
)

// ParseAs is like Parse under the rules of a protocol version, and within a budget.
func ParseAs(text string, rules protocol.Rules, meter *cost.Meter) ([]Raw, error) {
	return parseWith(text, rules, rules, (*translator).statement, meter)
}

// FunctionBody is like ParseAs for the body of a scalar function, which has at most plainSyntax
// and TRY_CAST.
func FunctionBody(text string, rules protocol.Rules, meter *cost.Meter) ([]Raw, error) {
	syntax := plainSyntax.In(rules.Database())
	if !rules.Supports(feature.FlinkSQL) {
		syntax = rules
	}
	return parseWith(text, syntax, rules, nil, meter)
}

// parseWith parses a text of a syntax. literals selects the corrections of the lexer, and edit
// translates each statement if the syntax has Flink SQL.
func parseWith(
	text string, syntax, literals protocol.Rules, edit func(*translator) error, meter *cost.Meter,
) (out []Raw, err error) {
	if over := meter.Run(func() {
		var toks []token
		switch text, toks, err = lexAs(text, syntax, literals, meter); {
		case err != nil:
		case !syntax.Supports(feature.FlinkSQL):
			out, err = parseTranslated(text, toks, syntax, literals, nil, meter)
		default:
			out, err = parseTranslated(text, toks, syntax, literals, edit, meter)
		}
	}); over != nil {
		return nil, TooMuchWork(over)
	}
	return out, err
}

// lexAs returns a text without backticks and with the corrections of literals, and its tokens.
func lexAs(text string, syntax, literals protocol.Rules, meter *cost.Meter) (
	_ string, toks []token, err error,
) {
	if syntax.Supports(feature.FlinkSQL) && len(text) <= MaxTextBytes {
		if text, err = plainBackticks(text); err != nil {
			return "", nil, err
		}
	}
	toks, err = lexWithin(text, maxSize(syntax), meter)
	if IsLongName(err) && literals.Supports(feature.CutNames) {
		text, _ = CutNames(text, meter)
		toks, err = lexWithin(text, maxSize(syntax), meter)
	}
	if err != nil {
		return "", nil, err
	}
	return correct(text, toks, literals, meter)
}

// parseTranslated translates a text and parses the result.
func parseTranslated(
	text string, toks []token, syntax, literals protocol.Rules, edit func(*translator) error,
	meter *cost.Meter,
) ([]Raw, error) {
	t, err := translate(text, toks, literals, edit)
	if err != nil {
		return nil, err
	}
	if len(t.edits) > 0 {
		text = t.apply()
		if toks, err = lexWithin(text, anySize, meter); err != nil {
			return nil, t.relocate(text, err)
		}
	}
	out, err := parseAll(text, toks, syntax, literals, meter)
	for i := range out {
		if out[i].Notices = t.notices[i]; len(t.edits) > 0 {
			out[i].translation = t
		}
	}
	return out, t.relocate(text, err)
}

func parseAll(
	text string, toks []token, syntax, version protocol.Rules, meter *cost.Meter,
) ([]Raw, error) {
	r := reading{source: text, text: []byte(text), rules: syntax, meter: meter}
	r.tryCasts = version.Supports(feature.TryCast)
	var out []Raw
	for len(toks) > 0 {
		n := statementEnd(toks, syntax.Supports(feature.Routines))
		if n > 0 {
			raw, err := r.withSettings(toks[:n:n])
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
	rules  protocol.Rules
	meter  *cost.Meter

	tryCasts bool // see cutter
}

// over returns the reading of another text of the same length.
func (r *reading) over(text []byte) *reading {
	r.meter.Pay(len(text) / 8)
	out := *r
	out.source, out.text = string(text), text
	return &out
}

// withSettings parses one statement, which may begin with SET STATEMENT.
func (r *reading) withSettings(toks []token) (Raw, error) {
	if !r.rules.Supports(feature.SessionZones) {
		return r.parseQualified(toks)
	}
	settings, custom, toks, err := cutPrefix(r.source, toks, r.rules)
	if err != nil {
		return Raw{}, err
	}
	raw, err := r.parseQualified(toks)
	raw.Settings, raw.Custom = settings, custom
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
	if err := checkNesting(r.source, toks, r.rules); err != nil {
		return Raw{}, err
	}
	c := cutter{source: r.source, toks: toks, text: r.text[:end], rules: r.rules, meter: r.meter}
	c.tryCasts = r.tryCasts
	c.clauses.TryCast = r.tryCasts &&
		slices.ContainsFunc(toks, func(t token) bool { return t.is("try_cast") })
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
	if c.tryCasts || c.rules.Supports(feature.Qualify) {
		return c.spliced(text, offset, toks)
	}
	return c.plainTree(text, offset, toks)
}

func (c *cutter) plainTree(text string, offset int, toks []token) (ast.Stmt, error) {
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
		Message:  txt.Sprintf("%s at or near %q", msg, near),
		Position: position(source, t.start),
	}
}

// blank overwrites b with spaces, keeping its length.
func blank(b []byte) {
	for i := range b {
		b[i] = ' '
	}
}
