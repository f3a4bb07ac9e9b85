package deparse

import (
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql/parse"
)

// text is tokenised SQL in which ranges of tokens can be replaced.
type text struct {
	source string
	toks   []parse.Token
	edits  map[int]edit // keyed by the index of the first token
}

// edit replaces the tokens up to and including last.
type edit struct {
	last int
	with string
}

// newText tokenises source. It returns nil if there are no tokens or one is invalid.
func newText(source string) *text {
	toks, err := parse.Tokens(source)
	if err != nil || len(toks) == 0 {
		return nil
	}
	return &text{source, toks, map[int]edit{}}
}

func (t *text) replace(first, last int, with string) { t.edits[first] = edit{last, with} }

// original returns the source text of a range of tokens.
func (t *text) original(first, last int) string {
	return t.source[t.toks[first].Start:t.toks[last].End]
}

// String returns the text with its edits applied.
func (t *text) String() string {
	last := len(t.toks) - 1
	return t.source[:t.toks[0].Start] + t.edited(0, last) + t.source[t.toks[last].End:]
}

// edited is like original, but applies the edits.
func (t *text) edited(first, last int) string {
	var b strings.Builder
	at := t.toks[first].Start
	for i := first; i <= last; i++ {
		if e, ok := t.edits[i]; ok {
			b.WriteString(t.source[at:t.toks[i].Start] + e.with)
			i, at = e.last, t.toks[e.last].End
		}
	}
	return b.String() + t.source[at:t.toks[last].End]
}

// is reports whether token i is the given keyword or punctuation.
func (t *text) is(i int, word string) bool {
	return i >= 0 && i < len(t.toks) && t.toks[i].Text == word &&
		(t.toks[i].Kind == parse.Word || t.toks[i].Kind == parse.Sign)
}

// names reports whether token i is an identifier with the given name.
func (t *text) names(i int, name string) bool {
	return i >= 0 && i < len(t.toks) && t.toks[i].Text == name &&
		(t.toks[i].Kind == parse.Word || t.toks[i].Kind == parse.Quoted)
}

// find returns the index of the first matching token at or after from, or -1.
func (t *text) find(from int, match func(i int) bool) int {
	for i := from; i < len(t.toks); i++ {
		if match(i) {
			return i
		}
	}
	return -1
}

// count returns how often a name occurs at or after token from.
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

// locate returns the token range of the dotted name that ends with word and is at or next to a byte
// offset. It must search because the locations in syntax trees are not exact. first is -1 if there
// is no such name.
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

// renameObjects substitutes the current names of functions, models, types and sequences, starting
// at token from.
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

// objectAt returns the replacement for the tokens from first to i if they name the object of a
// binding. It returns "" if they do not, or if they need no change.
func (t *text) objectAt(
	first, i int, schema string, b *catalog.Binding, cat *catalog.Catalog,
) string {
	r, named := cat.ByID(b.ID), t.names(i, b.Name) && schema == b.Schema
	switch f := cat.FunctionByID(b.ID); {
	case f != nil && named && (f.IsModel() && t.isModel(first, i) || !f.IsModel() && t.is(i+1, "(")):
		if !stillResolves(b, f.Name, cat.SchemaName(f.Schema), cat.FunctionLike(f) == f) {
			return functionName(f, cat)
		}
	case r == nil:
	case (r.Kind == catalog.Enum || b.Class == catalog.ClassType) && named && t.isType(first, i):
		visible := cat.TypeNamed(r.Name) == r || r.Kind != catalog.Enum && cat.Visible(r)
		if !stillResolves(b, r.Name, cat.SchemaName(r.Schema), visible) {
			return qualified(cat.SchemaName(r.Schema), r.Name, visible)
		}
	case r.Kind == catalog.Numbers && t.toks[i].Kind == parse.String && t.is(i-1, "("):
		parts := append([]string{""}, catalog.Dotted(t.toks[i].Text)...)
		if n := len(parts); n > 1 && parts[n-1] == b.Name && parts[n-2] == b.Schema {
			return sqlquote.Literal(relationName(r, cat))
		}
	}
	return ""
}

// isModel reports whether a range of tokens is the argument of a call that names a model.
func (t *text) isModel(first, last int) bool {
	if !t.is(last+1, ",") && !t.is(last+1, ")") {
		return false
	}
	open, argument := first-1, 0
	for depth := 0; open > 0 && (depth > 0 || !t.is(open, "(")); open-- {
		switch {
		case t.is(open, ")"):
			depth++
		case t.is(open, "("):
			depth--
		case depth == 0 && t.is(open, ","):
			argument++
		}
	}
	if open < 1 {
		return false
	}
	switch t.toks[open-1].Text {
	case "predict", "predict_all", "predict_why":
		return first == open+1
	case "ml_predict", "ml_evaluate":
		return t.is(first-1, "model") || t.is(first-1, "=>") && t.is(first-2, "model") ||
			argument == 1 && t.is(first-1, ",")
	}
	return false
}

// isType reports whether a range of tokens is in the type position of a cast or a typed literal.
func (t *text) isType(first, last int) bool {
	return t.is(first-1, "::") || t.is(first-1, "as") && (t.is(last+1, ")") || t.is(last+1, "[")) ||
		last+1 < len(t.toks) && t.toks[last+1].Kind == parse.String
}

// stillResolves reports whether the name as originally written still resolves to an object with the
// given name and schema.
func stillResolves(b *catalog.Binding, name, schema string, visible bool) bool {
	return b.Name == name && (b.Schema == schema || b.Schema == "" && visible)
}

func qualified(schema, name string, visible bool) string {
	if visible {
		return texts.QuoteIdent(name)
	}
	return texts.QuoteIdent(schema) + "." + texts.QuoteIdent(name)
}

func relationName(r *catalog.Relation, cat *catalog.Catalog) string {
	return qualified(cat.SchemaName(r.Schema), r.Name, cat.Visible(r))
}

func functionName(f *catalog.Function, cat *catalog.Catalog) string {
	return qualified(cat.SchemaName(f.Schema), f.Name, cat.FunctionLike(f) == f)
}
