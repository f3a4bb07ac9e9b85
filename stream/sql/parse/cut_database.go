package parse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"
)

// Database is the name of the one database that there is, as names of three parts have it.
const Database = "weir"

// longName is a dotted name in tokens [first, end) of which the grammar would keep only the first
// part, if it names a relation.
type longName struct {
	first, end int
	parts      []string
	more       bool   // a star or a subscript follows
	standIn    string // a name that stands nowhere else in the statement
}

// named parses one statement, and sees to it that database.schema.relation means that
// relation: the grammar would take the database for its name. The database is cut off, and every
// other one is refused. Which names are those of relations only the grammar knows, so it is asked
// with a plain name in the place of each.
func (r *reading) named(toks []token) (Raw, error) {
	source, names := r.source, longNames(toks)
	if len(names) == 0 {
		return r.statement(toks)
	}
	r.meter.PaySearch(len(names) * len(toks) / 4) // each is cut out of the tokens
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
		whole := len(n.parts) == 3 && !n.more
		if !relations[n.standIn] { // of a column, or a function: the binder sees all of its parts
			whole = len(n.parts) == 4 || len(n.parts) == 3 && n.more
		} else if !whole {
			return Raw{}, syntaxAt(source, toks[n.first], "improper qualified name")
		}
		switch {
		case whole && n.parts[0] == Database:
			blank(text[toks[n.first].start:toks[n.first+1].end])
			kept = slices.Delete(kept, n.first, n.first+2)
		case relations[n.standIn]:
			return Raw{}, &Error{
				SQLState: stateUnsupported,
				Message: fmt.Sprintf("cross-database references are not implemented: %q",
					strings.Join(n.parts, ".")),
				Position: position(source, toks[n.first].start),
			}
		}
	}
	return r.over(text).statement(kept)
}

// longNames finds the dotted names that have three parts or more, a star or subscript counted.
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

// relationsAmong returns the stand-ins of those names that the grammar takes for relations; ok is
// false if it cannot read the statement.
func (r *reading) relationsAmong(toks []token, names []longName) (_ map[string]bool, ok bool) {
	next := unusedNames(toks)
	text, plain := []byte(r.source), slices.Clone(toks)
	for i := len(names) - 1; i >= 0; i-- {
		n := &names[i]
		if n.standIn = next(); n.standIn == "" {
			return nil, false
		}
		t := &plain[n.first]
		blank(text[t.start:toks[n.end-1].end])
		copy(text[t.start:], n.standIn)
		*t = token{
			kind: parser.IDENT, start: t.start, end: t.start + len(n.standIn), str: n.standIn,
		}
		plain = slices.Delete(plain, n.first+1, n.end)
	}
	raw, err := r.over(text).statement(plain)
	if err != nil {
		return nil, false
	}
	found := map[string]bool{}
	if toks[0].is("drop") { // has lists of names instead of relations
		for _, n := range names {
			found[n.standIn] = true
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

// unusedNames gives names of one character for private use, three bytes, that no token has; "" when
// there are no more.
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
