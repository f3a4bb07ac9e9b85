package split

import (
	"slices"
	"strings"

	"weir/stream/sql/parse"
)

// token is a lexical token together with its spelling.
type token struct {
	parse.Token
	written string
	spaced  bool // white space or a comment precedes it
}

// tokens is a fragment of a statement, with balanced brackets.
type tokens []token

func lex(text string) (tokens, error) {
	list, err := parse.Tokens(text)
	out, end := make(tokens, len(list)), 0
	for i, t := range list {
		out[i] = token{t, strings.TrimSpace(text[t.Start:t.End]), t.Start > end}
		end = t.Start + len(out[i].written)
	}
	return out, err
}

// replacedBy returns a token that prints as text in the place of t.
func (t token) replacedBy(text string) token { return token{written: text, spaced: t.spaced} }

// String returns the fragment without comments and line breaks.
func (ts tokens) String() string {
	var b strings.Builder
	for i, t := range ts {
		// A replacement has no Text, and must not run into a neighbouring word.
		if i > 0 && (t.spaced || t.Text == "" && ts.name(i-1) || ts[i-1].Text == "" && ts.name(i)) {
			b.WriteByte(' ')
		}
		b.WriteString(t.written)
	}
	return b.String()
}

// is reports whether token i exists and is one of the given keywords or signs.
func (ts tokens) is(i int, words ...string) bool {
	return i >= 0 && i < len(ts) && (ts[i].Kind == parse.Word || ts[i].Kind == parse.Sign) &&
		slices.Contains(words, ts[i].Text)
}

// has reports whether one of the keywords occurs at any depth.
func (ts tokens) has(words ...string) bool {
	for i := range ts {
		if ts.is(i, words...) {
			return true
		}
	}
	return false
}

// name reports whether token i is an identifier or a keyword.
func (ts tokens) name(i int) bool {
	return i >= 0 && i < len(ts) && (ts[i].Kind == parse.Word || ts[i].Kind == parse.Quoted)
}

func (ts tokens) mentions(name string) bool {
	for i, t := range ts {
		if ts.name(i) && t.Text == name {
			return true
		}
	}
	return false
}

// next returns the index after token i, or after the brackets that it opens.
func (ts tokens) next(i int) int {
	for depth := 0; i < len(ts); {
		if ts.is(i, "(", "[") {
			depth++
		} else if ts.is(i, ")", "]") {
			depth--
		}
		if i++; depth <= 0 {
			break
		}
	}
	return i
}

// inside returns the contents of the brackets that token i opens.
func (ts tokens) inside(i int) tokens { return ts[i+1 : ts.next(i)-1] }

func (ts tokens) parenthesised() bool { return ts.is(0, "(") && ts.next(0) == len(ts) }

func (ts tokens) subquery(i int) bool {
	return ts.is(i, "(") && ts.is(i+1, "select", "with", "values", "table")
}

// find returns the index of the first of the keywords outside brackets, or len(ts). It skips
// column labels, IS DISTINCT FROM and WITHIN GROUP.
func (ts tokens) find(words ...string) int {
	for i := 0; i < len(ts); i = ts.next(i) {
		if ts.is(i, words...) && (!ts.name(i) || !ts.is(i-1, "as", ".", "distinct", "within", "*") ||
			ts.is(i-1, "*") && !ts.is(i, "except")) {
			return i
		}
	}
	return len(ts)
}

// list splits the fragment at the commas outside brackets.
func (ts tokens) list() (items []tokens) {
	for len(ts) > 0 {
		n := ts.find(",")
		items, ts = append(items, ts[:n]), ts[min(n+1, len(ts)):]
	}
	return items
}

// nameEnd returns the index after the qualified name that starts at i, or i if none does.
func (ts tokens) nameEnd(i int) int {
	if !ts.name(i) || ts[i].Reserved && !ts.is(i, "left", "right") {
		return i
	}
	for ts.is(i+1, ".") && ts.name(i+2) {
		i += 2
	}
	return i + 1
}

func (ts tokens) column() bool { return len(ts) > 0 && ts.nameEnd(0) == len(ts) }

func (ts tokens) equal(other tokens) bool {
	return slices.EqualFunc(ts, other, func(a, b token) bool {
		names := tokens{a, b}
		return a.Text == b.Text &&
			(a.Kind == b.Kind || names.name(0) && names.name(1) && !a.Reserved && !b.Reserved)
	})
}

func quote(name string) string { return parse.QuoteIdent(name) }

func commas(items []string) string { return strings.Join(items, ", ") }

// clause returns a clause on a line of its own, or "" if its body is empty.
func clause(keyword, body string) string {
	if body == "" {
		return ""
	}
	return "\n  " + strings.TrimSpace(keyword+" "+body)
}

// selectList returns a SELECT clause, with one item per line if it is long.
func selectList(distinct string, items []string) string {
	const width = 88
	head := "\n  " + strings.TrimSpace("SELECT "+distinct)
	if len(commas(items)) > width {
		return head + "\n    " + strings.Join(items, ",\n    ")
	}
	return head + " " + commas(items)
}

func aliased(expression, name string) string {
	if expression == quote(name) {
		return expression
	}
	return expression + " AS " + quote(name)
}
