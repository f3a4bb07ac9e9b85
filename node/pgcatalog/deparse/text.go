package deparse

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
)

// text is a text whose tokens can be replaced.
type text struct {
	source string
	toks   []parse.Token
	edits  map[int]edit // by their first tokens
}

// edit replaces the tokens up to last.
type edit struct {
	last int
	with string
}

// newText returns nil for a text that has no tokens or a bad one.
func newText(source string) *text {
	toks, err := parse.Tokens(source)
	if err != nil || len(toks) == 0 {
		return nil
	}
	return &text{source, toks, map[int]edit{}}
}

func (t *text) replace(first, last int, with string) { t.edits[first] = edit{last, with} }

// written returns some tokens as they are in the source.
func (t *text) written(first, last int) string {
	return t.source[t.toks[first].Start:t.toks[last].End]
}

// String is the text with its edits.
func (t *text) String() string {
	var b strings.Builder
	at := 0
	for i := 0; i < len(t.toks); i++ {
		if e, ok := t.edits[i]; ok {
			b.WriteString(t.source[at:t.toks[i].Start] + e.with)
			i, at = e.last, t.toks[e.last].End
		}
	}
	return b.String() + t.source[at:]
}

// is reports whether token i is a keyword or a sign.
func (t *text) is(i int, word string) bool {
	return i >= 0 && i < len(t.toks) && t.toks[i].Text == word &&
		(t.toks[i].Kind == parse.Word || t.toks[i].Kind == parse.Sign)
}

// names reports whether token i is an identifier of some name.
func (t *text) names(i int, name string) bool {
	return i >= 0 && i < len(t.toks) && t.toks[i].Text == name &&
		(t.toks[i].Kind == parse.Word || t.toks[i].Kind == parse.Quoted)
}

// find returns the first token from one on that matches, or -1.
func (t *text) find(from int, match func(i int) bool) int {
	for i := from; i < len(t.toks); i++ {
		if match(i) {
			return i
		}
	}
	return -1
}

// count is how often a name occurs from a token on.
func (t *text) count(from int, name string) (n int) {
	for i := from; i < len(t.toks); i++ {
		if t.names(i, name) {
			n++
		}
	}
	return n
}

// firstPart and lastPart return the ends of the dotted name that token i belongs to.
func (t *text) firstPart(i int) int {
	for t.is(i-1, ".") && i >= 2 {
		i -= 2
	}
	return i
}

func (t *text) lastPart(i int) int {
	for t.is(i+1, ".") && i+2 < len(t.toks) {
		i += 2
	}
	return i
}

// locate returns the tokens of the dotted name that ends with a word and is at or next to a byte
// offset. Locations in syntax trees are not exact. first is -1 if there is no such name.
func (t *text) locate(offset int, word string) (first, last int) {
	at, _ := slices.BinarySearchFunc(t.toks, offset, func(k parse.Token, offset int) int {
		return k.Start - offset
	})
	for _, i := range []int{at, at - 1, at + 1, at - 2} {
		if i < 0 || i >= len(t.toks) {
			continue
		}
		if last := t.lastPart(i); t.names(last, word) || word == "*" && t.is(last, word) {
			return t.firstPart(last), last
		}
	}
	return -1, -1
}

// renameObjects gives functions, types and sequences their present names, from a token on.
func (t *text) renameObjects(from int, bindings []catalog.Binding, cat *catalog.Catalog) {
	for i := from; i < len(t.toks); i++ {
		first, schema := t.firstPart(i), ""
		if first < i {
			schema = t.toks[i-2].Text
		}
		for _, b := range bindings {
			if with := t.objectAt(first, i, schema, &b, cat); with != "" {
				t.replace(first, i, with)
			}
		}
	}
}

// objectAt returns what to write for some tokens that name the object of a binding, and "" if they
// do not, or can stay.
func (t *text) objectAt(
	first, i int, schema string, b *catalog.Binding, cat *catalog.Catalog,
) string {
	r, named := cat.ByID(b.ID), t.names(i, b.Name) && schema == b.Schema
	switch f := cat.FunctionByID(b.ID); {
	case f != nil && named && t.is(i+1, "("):
		if !stillMeans(b, f.Name, cat.SchemaName(f.Schema), cat.FunctionLike(f) == f) {
			return functionName(f, cat)
		}
	case r == nil:
	case r.Kind == catalog.Enum && named && t.isType(first, i):
		visible := cat.TypeNamed(r.Name) == r
		if !stillMeans(b, r.Name, cat.SchemaName(r.Schema), visible) {
			return qualified(cat.SchemaName(r.Schema), r.Name, visible)
		}
	case r.Kind == catalog.Numbers && t.toks[i].Kind == parse.String && t.is(i-1, "("):
		parts := append([]string{""}, catalog.Dotted(t.toks[i].Text)...)
		if n := len(parts); n > 1 && parts[n-1] == b.Name && parts[n-2] == b.Schema {
			return "'" + strings.ReplaceAll(relationName(r, cat), "'", "''") + "'"
		}
	}
	return ""
}

// isType reports whether some tokens stand where a cast or a literal has its type.
func (t *text) isType(first, last int) bool {
	return t.is(first-1, "::") || t.is(first-1, "as") && t.is(last+1, ")") ||
		last+1 < len(t.toks) && t.toks[last+1].Kind == parse.String
}

// stillMeans reports whether a name as it was written finds an object of some name and schema.
func stillMeans(b *catalog.Binding, name, schema string, visible bool) bool {
	return b.Name == name && (b.Schema == schema || b.Schema == "" && visible)
}

func qualified(schema, name string, visible bool) string {
	if visible {
		return expr.QuoteIdent(name)
	}
	return expr.QuoteIdent(schema) + "." + expr.QuoteIdent(name)
}

func relationName(r *catalog.Relation, cat *catalog.Catalog) string {
	return qualified(cat.SchemaName(r.Schema), r.Name, cat.Visible(r))
}

func functionName(f *catalog.Function, cat *catalog.Catalog) string {
	return qualified(cat.SchemaName(f.Schema), f.Name, cat.FunctionLike(f) == f)
}
