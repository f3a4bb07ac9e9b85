package deparse

import (
	"slices"
	"strings"

	"weir/stream/fn/texts"
	"weir/stream/sql/parse"
)

// emitClause may end the query of a materialized view, but is not allowed in a subquery.
const emitClause = " EMIT ON WINDOW CLOSE"

// withColumnNames returns the query of a statement, with its output columns renamed to the view's
// current column names. got is the bound statement, or nil if it could not be bound.
func (v *view) withColumnNames(statement string, got *boundView) string {
	want := visibleColumns(v.def)
	query := Query(statement)
	if got == nil || slices.Equal(got.columns, want) {
		return query
	}
	if t := newText(query); t != nil && t.setAliases(got.columns, want) {
		named := v.bind(statement[:len(statement)-len(query)]+t.String(), nil)
		if got.equals(named) && slices.Equal(named.columns, want) {
			return t.String()
		}
	}
	for i := range want {
		want[i] = texts.QuoteIdent(want[i])
	}
	suffix := ""
	if n := len(query) - len(emitClause); n > 0 && strings.EqualFold(query[n:], emitClause) {
		query, suffix = query[:n], emitClause
	}
	return "SELECT * FROM (" + query + ") " + texts.QuoteIdent(v.def.Name) +
		" (" + strings.Join(want, ", ") + ")" + suffix
}

// setAliases renames the entries of the first select list, and reports whether it found exactly one
// entry for each name.
func (t *text) setAliases(have, want []string) bool {
	ends := t.selectListEnds()
	if len(ends) != len(want) || len(have) != len(want) {
		return false
	}
	for i, last := range ends {
		switch alias := texts.QuoteIdent(want[i]); {
		case have[i] == want[i]:
		case t.is(last-1, "as"):
			t.replace(last, last, alias)
		default:
			t.replace(last, last, t.original(last, last)+" AS "+alias)
		}
	}
	return true
}

// clauses lists the keywords that can follow a select list.
var clauses = []string{
	"from", "where", "group", "having", "window", "order", "limit", "offset", "fetch", "union",
	"intersect", "except",
}

// selectListEnds returns the last token of each entry of the first select list outside parentheses.
func (t *text) selectListEnds() (ends []int) {
	depth, inList := 0, false
	for i, k := range t.toks {
		switch {
		case t.is(i, "(") || t.is(i, "["):
			depth++
		case t.is(i, ")") || t.is(i, "]"):
			depth--
		case depth > 0:
		case t.is(i, "select"):
			inList = true
		case inList && t.is(i, ","):
			ends = append(ends, i-1)
		case inList && k.Kind == parse.Word && slices.Contains(clauses, k.Text) &&
			!t.is(i-1, "distinct") && !t.is(i-1, "within") && !t.is(i-1, "as"):
			return append(ends, i-1)
		}
	}
	if !inList {
		return nil
	}
	return append(ends, len(t.toks)-1)
}
