package parse

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/cost"
)

// Database is the name of the shared database.
const Database = "weir"

// AnyDatabase is an argument of Rules.In that accepts every name. It suits the bodies of stored
// functions, which were checked when they were defined.
const AnyDatabase = "*"

// Classify is like Parse, but accepts the name of any database. It is for clients that only need
// the kind of a statement. They must send the original text, since Raw.Text lacks that name.
func Classify(text string) ([]Raw, error) {
	return ParseAs(text, protocol.Rules{}.In(AnyDatabase), cost.New(cost.MaxWork))
}

// isOwnDatabase reports whether a name is that of the database whose rules these are.
func isOwnDatabase(rules protocol.Rules, name string) bool {
	return name == cmp.Or(rules.Database(), Database) || rules.Database() == AnyDatabase
}

// crossDatabase is the error for a relation of another database, whose name begins at an offset.
func crossDatabase(rules protocol.Rules, source string, at int, parts ...string) error {
	e := &Error{
		SQLState: stateUnsupported, Position: position(source, at),
		Message: txt.Sprintf("cross-database references are not implemented: %q",
			strings.Join(parts, ".")),
	}
	if own := rules.Database(); own != "" {
		e.Hint = txt.Sprintf("This is the database %q. A link copies a relation of another.", own)
	}
	return e
}

// longName is a dotted name in tokens [first, end). If it names a relation, the grammar would keep
// only its first part.
type longName struct {
	first, end  int
	parts       []string
	more        bool   // a star or a subscript follows
	placeholder string // a placeholder name that occurs nowhere else in the statement
}

// parseQualified parses one statement so that database.schema.relation refers to that relation. The
// grammar would take the database for the relation's name, so the own database is removed, and
// any other is rejected. Only the grammar knows which names are those of relations, so the
// statement is first parsed with a placeholder for each long name.
func (r *reading) parseQualified(toks []token) (Raw, error) {
	source, names := r.source, longNames(toks)
	if len(names) == 0 || r.rules.Has(legacy.ThreePartNamesMisread) {
		return r.statement(toks)
	}
	r.meter.PaySearch(len(names) * len(toks) / 4) // each name is deleted from the tokens
	if err := checkNesting(source, toks, r.rules); err != nil {
		return Raw{}, err
	}
	relations, ok := r.relationsAmong(toks, names)
	if !ok {
		if _, err := r.statement(toks); err != nil {
			return Raw{}, err
		}
		return Raw{}, syntaxAt(source, toks[names[0].first], "syntax error")
	}
	text, kept := []byte(source), slices.Clone(toks)
	for _, n := range slices.Backward(names) {
		hasDatabase := len(n.parts) == 3 && !n.more
		switch {
		case !relations[n.placeholder]: // a column, of which the binder sees all parts
			hasDatabase = len(n.parts) == 4 || len(n.parts) == 3 && n.more
		case r.rules.Supports(feature.PrivateDatabases) && namesColumn(toks, n.first):
			if hasDatabase = len(n.parts) > 3; !hasDatabase {
				continue
			}
		case !hasDatabase:
			return Raw{}, syntaxAt(source, toks[n.first], "improper qualified name")
		}
		switch {
		case hasDatabase && isOwnDatabase(r.rules, n.parts[0]):
			blank(text[toks[n.first].start:toks[n.first+1].end])
			kept = slices.Delete(kept, n.first, n.first+2)
		case relations[n.placeholder]:
			return Raw{}, crossDatabase(r.rules, source, toks[n.first].start, n.parts...)
		}
	}
	return r.over(text).statement(kept)
}

// namesColumn reports whether token i follows COMMENT ON COLUMN or OWNED BY.
func namesColumn(toks []token, i int) bool {
	return i >= 2 && (toks[i-2].is("on") && toks[i-1].is("column") ||
		toks[i-2].is("owned") && toks[i-1].is("by"))
}

// longNames finds the dotted names with at least three parts, counting a trailing star or subscript
// as a part.
func longNames(toks []token) []longName {
	var out []longName
	for i := 0; i < len(toks); i++ {
		if !toks[i].word() || i > 0 && toks[i-1].punct('.') {
			continue
		}
		n := longName{first: i, end: i + 1, parts: []string{toks[i].str}}
		for n.end+1 < len(toks) && toks[n.end].punct('.') && toks[n.end+1].word() {
			n.parts = append(n.parts, toks[n.end+1].str)
			n.end += 2
		}
		if n.end < len(toks) {
			n.more = toks[n.end].punct('.') || toks[n.end].punct('[')
		}
		if len(n.parts) > 2 || len(n.parts) == 2 && n.more {
			out = append(out, n)
		}
		i = n.end - 1
	}
	return out
}

// relationsAmong returns the placeholders of those names that the grammar parses as relations, and
// from version 5 on as any object outside of a column reference. ok is false if the statement does
// not parse.
func (r *reading) relationsAmong(toks []token, names []longName) (_ map[string]bool, ok bool) {
	next := unusedNames(toks)
	text, plain := []byte(r.source), slices.Clone(toks)
	for i := len(names) - 1; i >= 0; i-- {
		n := &names[i]
		if n.placeholder = next(); n.placeholder == "" {
			return nil, false
		}
		t := &plain[n.first]
		blank(text[t.start:toks[n.end-1].end])
		copy(text[t.start:], n.placeholder)
		*t = token{
			kind: parser.IDENT, start: t.start, end: t.start + len(n.placeholder), str: n.placeholder,
		}
		plain = slices.Delete(plain, n.first+1, n.end)
	}
	raw, err := r.over(text).statement(plain)
	if err != nil {
		return nil, false
	}
	found := map[string]bool{}
	if toks[0].is("drop") { // DROP has lists of names instead of RangeVars
		for _, n := range names {
			arrayType := n.more && toks[n.end].punct('[') && r.rules.Supports(feature.UserTypes)
			found[n.placeholder] = !arrayType
		}
		return found, true
	}
	plainNames := map[string]bool{}
	for _, n := range names {
		plainNames[n.placeholder] = !n.more && r.rules.Supports(feature.PrivateDatabases)
	}
	if raw.Tree != nil {
		Visit(raw.Tree, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.RangeVar:
				found[n.RelName] = true
			case *ast.ColumnRef, *ast.A_Const:
				return false
			case *ast.String: // the name of a function or a type, or the object of a COMMENT
				found[n.SVal] = found[n.SVal] || plainNames[n.SVal]
			}
			return true
		})
	}
	return found, true
}

// unusedNames returns a generator of names that occur in no token. Each is a single private-use
// character of three bytes. The generator returns "" when they are exhausted.
func unusedNames(toks []token) func() string {
	used := map[rune]bool{}
	for _, t := range toks {
		for _, r := range t.str {
			used[r] = true
		}
	}
	r := rune(0xE000)
	return func() string {
		for ; r <= 0xF8FF; r++ {
			if !used[r] {
				r++
				return string(r - 1)
			}
		}
		return ""
	}
}
