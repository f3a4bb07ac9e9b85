package pgcatalog

import (
	"strings"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// FORMER PACKAGE written writes expressions of the catalog as PostgreSQL's clients read them:
// defaults of columns. Programs compare these texts with those of their models, so each is
// PostgreSQL's own.
//
// In: bound expressions, and the names of sequences. Out: text that CREATE TABLE takes.

// Columns writes columns of a relation in parentheses.
func Columns(r *catalog.Relation, columns []int) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = expr.QuoteIdent(r.Columns[c].Name)
	}
	return "(" + strings.Join(names, ", ") + ")"
}

// IndexColumns writes the columns of an index and their order as PostgreSQL does: what goes
// without saying is left out.
func IndexColumns(def *catalog.Relation, x *catalog.Index) string {
	parts := make([]string, len(x.Columns))
	for i, c := range x.Columns {
		parts[i] = expr.QuoteIdent(def.Columns[c.Column].Name)
		if c.Desc {
			parts[i] += " DESC"
		}
		switch {
		case c.NullsFirst && !c.Desc:
			parts[i] += " NULLS FIRST"
		case !c.NullsFirst && c.Desc:
			parts[i] += " NULLS LAST"
		}
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// Condition writes the condition of an index behind a word, "" if it has none.
func Condition(def *catalog.Relation, x *catalog.Index, word string) string {
	where := def.Condition(x)
	if where == nil {
		return ""
	}
	e, _, err := expr.DecodeExpr(where)
	invariant.Check(err == nil, "the condition of index %q does not decode: %v", x.Name, err)
	names := make([]string, len(def.Columns))
	for i, c := range def.Columns {
		names[i] = c.Name
	}
	text := expr.Print(e, names)
	if text[0] != '(' {
		text = "(" + text + ")"
	}
	return word + text
}

// Literal writes a value so that it stands in SQL text for itself.
func Literal(d value.Datum, t value.Type) string {
	if d.IsNull() {
		return "NULL"
	}
	text := string(value.AppendText(nil, d))
	return "'" + strings.ReplaceAll(text, "'", "''") + "'::" + t.String()
}
