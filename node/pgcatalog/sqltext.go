package pgcatalog

import (
	"strings"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/fn/volatile"
	"weir/stream/sql/scope"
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
		parts[i] = indexColumnText(def, c)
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
	text := expr.PrintSQL(scope.NameWholeRows(e, def), scope.QuotedNames(def))
	if text[0] != '(' {
		text = "(" + text + ")"
	}
	return word + text
}

// checkText returns the condition of a CHECK constraint. Its stored text is only for people.
func checkText(cat *catalog.Catalog, r *catalog.Relation, c catalog.Check) string {
	if len(checkColumns(c.Expr)) == 0 { // such as those that a dump adds
		return c.SQL
	}
	e, _, err := expr.DecodeExpr(c.Expr)
	invariant.Check(err == nil, "CHECK %q does not decode: %v", c.Name, err)
	return resolverOf(cat).print(scope.NameWholeRows(e, r), scope.QuotedNames(r))
}

// Literal formats a value as a typed SQL literal.
func Literal(d value.Datum, t value.Type) string {
	if d.IsNull() {
		return "NULL"
	}
	text := string(value.AppendText(nil, d))
	return "'" + strings.ReplaceAll(text, "'", "''") + "'::" + t.String()
}

// nameResolver maps the IDs of sequences and enum types to their SQL names.
type nameResolver struct {
	Sequence func(id uint32) string
	Enum     func(number int) string
}

func resolverOf(cat *catalog.Catalog) nameResolver {
	name := func(r *catalog.Relation) string {
		if r == nil {
			return ""
		}
		return displayName(cat, r, r.Name, cat.Visible(r))
	}
	return nameResolver{
		Sequence: func(id uint32) string { return name(cat.ByID(id)) },
		Enum:     func(number int) string { return name(cat.TypeNumbered(number)) },
	}
}

// print formats an expression, with the current names of the enums that it casts to.
func (n nameResolver) print(e expr.Expr, columns []string) string {
	return expr.PrintSQL(expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, ok := e.(*expr.Call); ok && c.Fn == texts.EnumLabel {
			name := expr.Const{D: value.NewText(n.Enum(c.T.EnumNumber())), T: value.Of(value.Text)}
			return &expr.Call{Fn: c.Fn, Args: []expr.Expr{c.Args[0], c.Args[1], name}, T: c.T}
		}
		return e
	}), columns)
}

// Default formats the default expression of a column as PostgreSQL does.
func Default(e expr.Expr, n nameResolver) string {
	if k, ok := e.(expr.Const); ok {
		return n.constant(k.D, k.T)
	}
	call, ok := e.(*expr.Call)
	if ok && len(call.Args) == 1 && expr.Draws(call.Args[0]) { // strip the cast to the column's type
		call, ok = call.Args[0].(*expr.Call)
	}
	if !ok || call.Fn != volatile.Next {
		return n.print(e, nil)
	}
	id, _ := call.Args[0].(expr.Const)
	return "nextval('" + quoted(n.Sequence(uint32(id.D.I))) + "'::regclass)"
}

// constant formats a constant. Booleans and non-negative numbers are unquoted. Other values are
// quoted and cast to their type, without the length, which the column determines.
func (n nameResolver) constant(d value.Datum, t value.Type) string {
	text := string(value.AppendText(nil, d))
	length, padded := t.Length()
	name := t.Loose().String()
	switch {
	case t.Kind == value.Bool:
		return map[bool]string{true: "true", false: "false"}[d.Bool()]
	case t.Kind >= value.Int2 && t.Kind <= value.Float8:
		if strings.Trim(text, "0123456789.") == "" {
			return text
		}
		name = value.Of(t.Kind).String()
	case t.EnumNumber() > 0:
		name = n.Enum(t.EnumNumber())
	case padded:
		name = "bpchar"
	case length > 0 || t == value.UnboundedVarchar():
		name = "character varying"
	}
	return "'" + quoted(text) + "'::" + name
}

func quoted(text string) string { return strings.ReplaceAll(text, "'", "''") }
