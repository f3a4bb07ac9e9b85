package session

import (
	"fmt"
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// This file takes the text of a valid write apart, and writes rows and keys as SQL, for
// bulk_narrow.go. Syntax trees do not record where a clause ends, so it works on tokens.

// fragment is a run of terms in a text. A term is a token, or a group in parentheses or brackets,
// whose Text is the opening sign.
type fragment struct {
	text  string
	terms []parse.Token
}

// tokensOf returns a text without groups. One beyond the limits of the lexer is a single term, so
// that it is never dropped from a statement.
func tokensOf(text string) fragment {
	tokens, err := parse.Tokens(text)
	if err != nil {
		tokens = []parse.Token{{End: len(text), Kind: parse.String}}
	}
	return fragment{text, tokens}
}

func fragmentOf(text string) fragment {
	f, depth := fragment{text: text}, 0
	for _, t := range tokensOf(text).terms {
		if depth == 0 {
			f.terms = append(f.terms, t)
		}
		if t.Kind == parse.Sign && (t.Text == "(" || t.Text == "[") {
			depth++
		} else if t.Kind == parse.Sign && (t.Text == ")" || t.Text == "]") {
			depth--
		}
		f.terms[len(f.terms)-1].End = t.End
	}
	return f
}

func (f fragment) len() int                  { return len(f.terms) }
func (f fragment) slice(lo, hi int) fragment { return fragment{f.text, f.terms[lo:hi]} }
func (f fragment) from(lo int) fragment      { return f.slice(min(lo, f.len()), f.len()) }

func (f fragment) String() string {
	return f.with()
}

// is reports whether term i is one of some keywords or signs, and not a label or a field.
func (f fragment) is(i int, words ...string) bool {
	if i < 0 || i >= f.len() || !slices.Contains(words, f.terms[i].Text) {
		return false
	}
	t := f.terms[i]
	return t.Kind == parse.Sign ||
		t.Kind == parse.Word && !f.is(i-1, ".") && !(t.Reserved && f.is(i-1, "as"))
}

// find returns the index of the first of some keywords or signs from term lo on, or the length.
func (f fragment) find(lo int, words ...string) int {
	for i := lo; i < f.len(); i++ {
		if f.is(i, words...) && !(f.is(i, "from") && f.is(i-1, "distinct")) {
			return i
		}
	}
	return f.len()
}

// inside returns the contents of the group that is term i.
func (f fragment) inside(i int) fragment {
	return fragmentOf(f.text[f.terms[i].Start+1 : f.terms[i].End-1])
}

// isQuery reports whether the fragment is a query that may read relations.
func (f fragment) isQuery() bool {
	return f.is(0, "select", "with", "table") ||
		f.is(0, "(") && f.is(1, "union", "intersect", "except", "order", "limit") &&
			f.inside(0).isQuery()
}

// edit replaces the terms from lo up to hi.
type edit struct {
	lo, hi int
	text   string
}

// with returns the text of the fragment after some edits, which must ascend.
func (f fragment) with(edits ...edit) string {
	if f.len() == 0 {
		return ""
	} else if len(edits) == 0 {
		return f.text[f.terms[0].Start:f.terms[f.len()-1].End]
	}
	var b strings.Builder
	at := f.terms[0].Start
	for _, e := range edits {
		b.WriteString(f.text[at:f.terms[e.lo].Start] + e.text)
		at = f.terms[e.hi-1].End
	}
	return b.String() + f.text[at:f.terms[f.len()-1].End]
}

// mapQueries replaces each outermost subquery by the result of do. ordered is set for the argument
// of ARRAY.
func (f fragment) mapQueries(do func(query fragment, ordered bool) string) string {
	var edits []edit
	for i, t := range f.terms {
		if !f.is(i, "(", "[") {
			continue
		}
		in, text := f.inside(i), ""
		if in.isQuery() {
			text = do(in, f.is(i-1, "array"))
		} else {
			text = in.mapQueries(do)
		}
		if text != in.String() {
			edits = append(edits, edit{i, i + 1, t.Text + text + f.text[t.End-1:t.End]})
		}
	}
	return f.with(edits...)
}

// conjuncts splits a condition at AND.
func (f fragment) conjuncts() (out []fragment) {
	if f.len() == 1 && f.is(0, "(") && !f.inside(0).isQuery() {
		return f.inside(0).conjuncts()
	}
	start, cases, between := 0, 0, false
	for i := range f.terms {
		switch {
		case f.is(i, "case"):
			cases++
		case f.is(i, "end"):
			cases--
		case cases > 0:
		case f.is(i, "or"):
			return []fragment{f}
		case f.is(i, "between"):
			between = true
		case f.is(i, "and") && between:
			between = false
		case f.is(i, "and"):
			out, start = append(out, f.slice(start, i)), i+1
		}
	}
	if start < f.len() {
		out = append(out, f.from(start))
	}
	return out
}

// fromItems returns an edit without text for each item of a FROM list.
func (f fragment) fromItems() (out []edit) {
	for lo := 0; lo < f.len(); {
		hi := f.find(lo+1, ",", "on", "using", "join", "inner", "cross", "left", "right", "full",
			"natural")
		out, lo = append(out, edit{lo: lo, hi: hi}), f.find(hi, ",", "join")+1
	}
	return out
}

// alias returns the name by which a statement refers to an item of FROM or to its target.
func (f fragment) alias() string {
	last := f.len() - 1
	if last > 0 && f.is(last, "(", "*") {
		last--
	}
	return f.terms[last].Text
}

// namesIn returns the tokens of a text that can be names.
func namesIn(text string) (out []string) {
	for _, t := range tokensOf(text).terms {
		if t.Kind == parse.Word || t.Kind == parse.Quoted {
			out = append(out, t.Text)
		}
	}
	return out
}

// wholeRows counts the places where a text may use an alias other than for a single column.
func wholeRows(text, alias string) (n int) {
	f := tokensOf(text)
	for i, t := range f.terms {
		if t.Text == alias && (!f.is(i+1, ".") || f.is(i+2, "*")) {
			n++
		}
	}
	return n
}

// arrayLiteral returns a constant array of the type t.
func arrayLiteral(list []value.Datum, t string) string {
	texts := make([]value.Datum, len(list))
	for i, d := range list {
		if !d.IsNull() {
			texts[i] = value.NewText(value.Format(d))
		}
	}
	array := value.NewArray(value.Of(value.Text), texts)
	return sqlquote.Literal(value.Format(array)) + "::" + t + "[]"
}

// constantQuery returns a query for the given rows, in their order. It has an array for each
// column, because VALUES would need several tokens for each value.
func constantQuery(cat *catalog.Catalog, fields []plan.Field, rows [][]value.Datum) string {
	var names, casts, parts []string
	for i, f := range fields {
		names = append(names, fmt.Sprintf("weir_%d", i+1))
		casts = append(casts, names[i]+"::"+typeText(f.Type, cat)+" AS "+texts.QuoteIdent(f.Name))
	}
	for lo := 0; lo == 0 || lo < len(rows); lo += value.MaxArrayLen {
		arrays := make([]string, len(fields))
		for c := range fields {
			arrays[c] = arrayLiteral(columnOf(rows[lo:min(lo+value.MaxArrayLen, len(rows))], c), "text")
		}
		parts = append(parts, fmt.Sprintf("SELECT %[1]s, %[2]d + weir_n AS weir_place "+
			"FROM unnest(%[3]s) WITH ORDINALITY AS weir_part (%[1]s, weir_n)",
			strings.Join(names, ", "), lo, strings.Join(arrays, ", ")))
	}
	return "SELECT " + strings.Join(casts, ", ") + " FROM (" + strings.Join(parts, " UNION ALL ") +
		") AS weir_rows ORDER BY weir_rows.weir_place"
}

func columnOf(rows [][]value.Datum, column int) []value.Datum {
	out := make([]value.Datum, len(rows))
	for i, r := range rows {
		out[i] = r[column]
	}
	return out
}

// keyList writes a condition that holds for exactly some keys of a table, and from which the
// planner derives their ranges. A join with VALUES would not do: it is applied after the other
// conditions, and then narrows no scan if one of those can fail.
type keyList struct {
	cat   *catalog.Catalog
	def   *catalog.Relation
	alias string
}

// keysPerTerm is the number of keys that are compared one by one, behind a test of their bounds.
// That keeps the work for each row near the square root of the number of keys.
const keysPerTerm = 128

// columns returns the names of the key's columns.
func (k keyList) columns() (out []string) {
	for _, c := range k.def.Key {
		out = append(out, texts.QuoteIdent(k.alias)+"."+texts.QuoteIdent(k.def.Columns[c].Name))
	}
	return out
}

// condition returns the condition for the keys with which the rows begin.
func (k keyList) condition(rows [][]value.Datum) string {
	width := len(k.def.Key)
	compare := func(a, b []value.Datum) int {
		return slices.CompareFunc(a[:width], b[:width], func(x, y value.Datum) int {
			return value.CompareNulls(x, y, false)
		})
	}
	rows = slices.SortedFunc(slices.Values(rows), compare)
	rows = slices.CompactFunc(rows, func(a, b []value.Datum) bool { return compare(a, b) == 0 })
	if len(rows) == 0 { // the constant false would not narrow the scan
		return k.columns()[0] + " = ANY (" + arrayLiteral(nil, k.typeOf(0)) + ")"
	}
	return k.among(rows, 0)
}

// among returns the condition on the columns from the cth on, for sorted keys that agree in the
// earlier ones.
func (k keyList) among(keys [][]value.Datum, c int) string {
	name, last := k.columns()[c], c == len(k.def.Key)-1
	var terms []string
	for len(keys) > 0 {
		n, term := min(len(keys), keysPerTerm), ""
		switch run := consecutive(keys, c); {
		case last && run >= n && run > 1:
			terms, keys = append(terms, k.between(c, keys[:run])), keys[run:]
			continue
		case last:
			term = name + " = ANY (" + arrayLiteral(columnOf(keys[:n], c), k.typeOf(c)) + ")"
		default:
			term, n = k.byPrefix(keys, c)
		}
		t := k.def.Columns[k.def.Key[c]].Type
		if _, padded := t.Length(); !padded && !t.Read() && t.EnumNumber() == 0 &&
			t.Kind != value.Array && t.Kind != value.Record { // the others are not sorted in their SQL order
			term = k.between(c, keys[:n]) + " AND " + term
		}
		terms, keys = append(terms, term), keys[n:]
	}
	return "(" + strings.Join(terms, " OR ") + ")"
}

// byPrefix returns the condition for the first n keys, which have up to keysPerTerm values in their
// cth column.
func (k keyList) byPrefix(keys [][]value.Datum, c int) (_ string, n int) {
	var terms []string
	for n < len(keys) && len(terms) < keysPerTerm {
		first := n
		for n < len(keys) && value.CompareNulls(keys[first][c], keys[n][c], false) == 0 {
			n++
		}
		terms = append(terms,
			k.columns()[c]+" = "+k.literal(keys[first], c)+" AND "+k.among(keys[first:n], c+1))
	}
	return "(" + strings.Join(terms, " OR ") + ")", n
}

// consecutive returns how many of the first keys have consecutive integers in their cth column.
func consecutive(keys [][]value.Datum, c int) int {
	n := 1
	for keys[0][c].Kind.IsInteger() && n < len(keys) && keys[n][c].I-1 == keys[n-1][c].I {
		n++
	}
	return n
}

func (k keyList) between(c int, keys [][]value.Datum) string {
	name, lo, hi := k.columns()[c], k.literal(keys[0], c), k.literal(keys[len(keys)-1], c)
	if lo == hi {
		return name + " = " + lo
	}
	return name + " >= " + lo + " AND " + name + " <= " + hi
}

func (k keyList) literal(key []value.Datum, c int) string {
	return sqlquote.Literal(value.Format(key[c])) + "::" + k.typeOf(c)
}

func (k keyList) typeOf(c int) string { return typeText(k.def.Columns[k.def.Key[c]].Type, k.cat) }
