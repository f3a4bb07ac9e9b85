package parse

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// Database is the name of the only database, as used in three-part names.
const Database = "weir"

// longName is a dotted name in tokens [first, end). If it names a relation, the grammar would keep
// only its first part.
type longName struct {
	first, end  int
	parts       []string
	more        bool   // a star or a subscript follows
	placeholder string // a placeholder name that occurs nowhere else in the statement
}

// parseQualified parses one statement so that database.schema.relation refers to that relation. The
// grammar would take the database for the relation's name, so the prefix Database is removed, and
// any other database is rejected. Only the grammar knows which names are those of relations, so the
// statement is first parsed with a placeholder for each long name.
func (r *reading) parseQualified(toks []token) (Raw, error) {
	source, names := r.source, longNames(toks)
	if len(names) == 0 || r.rules.Has(legacy.ThreePartNamesMisread) {
		return r.statement(toks)
	}
	r.meter.PaySearch(len(names) * len(toks) / 4) // each name is deleted from the tokens
	if err := checkNesting(source, toks); err != nil {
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
		if !relations[n.placeholder] { // a column or function, of which the binder sees all parts
			hasDatabase = len(n.parts) == 4 || len(n.parts) == 3 && n.more
		} else if !hasDatabase {
			return Raw{}, syntaxAt(source, toks[n.first], "improper qualified name")
		}
		switch {
		case hasDatabase && n.parts[0] == Database:
			blank(text[toks[n.first].start:toks[n.first+1].end])
			kept = slices.Delete(kept, n.first, n.first+2)
		case relations[n.placeholder]:
			return Raw{}, &Error{
				SQLState: stateUnsupported,
				Message: txt.Sprintf("cross-database references are not implemented: %q",
					strings.Join(n.parts, ".")),
				Position: position(source, toks[n.first].start),
			}
		}
	}
	return r.over(text).statement(kept)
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

// relationsAmong returns the placeholders of those names that the grammar parses as relations. ok
// is false if the statement does not parse.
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
	if raw.Tree != nil {
		Visit(raw.Tree, func(n ast.Node) bool {
			if r, ok := n.(*ast.RangeVar); ok {
				found[r.RelName] = true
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
