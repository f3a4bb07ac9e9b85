package pgcatalog

import (
	"strings"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// This file formats column defaults, column lists and index conditions as SQL text that CREATE
// TABLE accepts. Clients such as ORMs compare that text with their models, so it must match
// PostgreSQL's exactly.

// Columns formats a parenthesised list of a relation's columns.
func Columns(r *catalog.Relation, columns []int) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = expr.QuoteIdent(r.Columns[c].Name)
	}
	return "(" + strings.Join(names, ", ") + ")"
}

// IndexColumns formats the columns of an index with their sort options. Like PostgreSQL, it omits
// default options.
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

// Condition formats the predicate of a partial index, preceded by word. It returns "" if the index
// has none.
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

// Literal formats a value as a typed SQL literal.
func Literal(d value.Datum, t value.Type) string {
	if d.IsNull() {
		return "NULL"
	}
	text := string(value.AppendText(nil, d))
	return "'" + strings.ReplaceAll(text, "'", "''") + "'::" + t.String()
}
