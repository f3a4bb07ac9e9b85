package pgcatalog

import (
	"regexp"
	"strings"

	"weir/stream/catalog"
	"weir/stream/fn/texts"
	keys "weir/stream/index"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

var functionCall = regexp.MustCompile(`^\w+\(.*\)$`)

// indexColumnText formats a column of an index as CREATE INDEX needs it: an expression is in
// parentheses unless it is a function call.
func indexColumnText(
	cat *catalog.Catalog, def *catalog.Relation, x *catalog.Index, c catalog.IndexColumn,
) string {
	if c.Expr == "" {
		return texts.QuoteIdent(def.Columns[c.Column].Name)
	}
	text := indexExpression(cat, def, x, c)
	if functionCall.MatchString(text) && !strings.Contains(text, ")::") {
		return text
	}
	return "(" + text + ")"
}

func indexExpression(
	cat *catalog.Catalog, def *catalog.Relation, x *catalog.Index, c catalog.IndexColumn,
) string {
	return bind.StoredSQL(cat, def, keys.Expression(c), indexCalls(def, x)...)
}

// columnText formats column n of the index, without its sort order.
func (x *index) columnText(n int) string {
	if x.def == nil {
		return texts.QuoteIdent(x.of.Columns[x.columns[n]].Name)
	}
	return indexColumnText(x.cat, x.of, x.def, x.def.Columns[n])
}

// column returns the name and type of column n of the index.
func (x *index) column(n int) (string, value.Type) {
	if i := x.columns[n]; i >= 0 {
		return x.of.Columns[i].Name, x.of.Columns[i].Type
	}
	return x.def.Columns[n].Name, keys.Expression(x.def.Columns[n]).Type()
}

// expressions returns the value of pg_index.indexprs.
func (x *index) expressions() any {
	var list []string
	for n, i := range x.columns {
		if i < 0 {
			list = append(list, indexExpression(x.cat, x.of, x.def, x.def.Columns[n]))
		}
	}
	if list == nil {
		return nil
	}
	return strings.Join(list, ", ")
}
