package pgcatalog

import (
	"strings"

	"weir/internal/invariant"
	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

// This file formats column defaults, column lists and index conditions as SQL text that CREATE
// TABLE accepts. Clients such as ORMs compare that text with their models, so it must match
// PostgreSQL's exactly.

// Columns formats a parenthesised list of a relation's columns.
func Columns(r *catalog.Relation, columns []int) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = texts.QuoteIdent(r.Columns[c].Name)
	}
	return "(" + strings.Join(names, ", ") + ")"
}

// IndexColumns formats the columns of an index with their sort options. Like PostgreSQL, it omits
// default options.
func IndexColumns(cat *catalog.Catalog, def *catalog.Relation, x *catalog.Index) string {
	parts := make([]string, len(x.Columns))
	for i, c := range x.Columns {
		parts[i] = indexColumnText(cat, def, x, c)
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
func Condition(cat *catalog.Catalog, def *catalog.Relation, x *catalog.Index, word string) string {
	where := def.Condition(x)
	if where == nil {
		return ""
	}
	e, _, err := expr.DecodeExpr(where)
	invariant.Check(err == nil, "the condition of index %q does not decode: %v", x.Name, err)
	text := bind.StoredSQL(cat, def, e, indexCalls(def, x)...)
	if text[0] != '(' {
		text = "(" + text + ")"
	}
	return word + text
}

// checkText returns the condition of a CHECK constraint. Its stored text is only for people.
func checkText(cat *catalog.Catalog, r *catalog.Relation, c catalog.Check) string {
	e, calls := checkCondition(cat, r, c)
	if !calls && len(checkColumns(c.Expr)) == 0 { // such as those that a dump adds
		return c.SQL
	}
	return bind.StoredSQL(cat, r, e)
}

// checkCondition returns the condition of a CHECK constraint for printing, and whether it has calls
// of user-defined functions.
func checkCondition(
	cat *catalog.Catalog, r *catalog.Relation, c catalog.Check,
) (_ expr.Expr, calls bool) {
	if e := bind.WrittenCheck(cat, r, c); e != nil {
		return e, true
	}
	e, _, err := expr.DecodeExpr(c.Expr)
	invariant.Check(err == nil, "CHECK %q does not decode: %v", c.Name, err)
	return e, false
}

// indexCalls returns the user-defined functions that an index calls.
func indexCalls(def *catalog.Relation, x *catalog.Index) []uint32 {
	if u := def.UniqueBy(x.ID); u != nil {
		return u.Calls
	}
	return nil
}

// enclosed puts a condition in parentheses, unless it is in a pair already.
func enclosed(text string) string {
	if out := "(" + text + ")"; doublyParenthesised(out) != out {
		return out
	}
	return text
}

// Literal formats a value as a typed SQL literal.
func Literal(d value.Datum, t value.Type) string {
	if d.IsNull() {
		return "NULL"
	}
	text := string(value.AppendText(nil, d))
	return sqlquote.Literal(text) + "::" + t.String()
}

// defaultText formats the default of a column of type t as PostgreSQL does.
func defaultText(cat *catalog.Catalog, e expr.Expr, t value.Type) string {
	if k, ok := e.(expr.Const); ok && !k.D.IsNull() {
		return constantText(cat, k.D, k.T)
	}
	if cast, ok := e.(*expr.Call); ok && cast.Fn == fn.CastID(value.Int8, t.Kind) &&
		sequenceOf(cast.Args[0]) != 0 {
		e = cast.Args[0] // the cast of a serial column is implicit
	}
	e = withoutTimeCasts(e)
	// A sequence is stored by its ID. It is printed like a column whose name is its literal.
	var literals []string
	e = expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		id := sequenceOf(e)
		if id == 0 || cat.ByID(id) == nil {
			return e
		}
		r, call := cat.ByID(id), *e.(*expr.Call)
		call.Args = append([]expr.Expr{expr.Column{Index: len(literals), T: call.T}}, call.Args[1:]...)
		name := displayName(cat, r, r.Name, cat.Visible(r))
		literals = append(literals, sqlquote.Literal(name)+"::regclass")
		return &call
	})
	return expr.PrintSQL(bind.NameComputations(cat, e), literals, bind.EnumsOf(cat))
}

// withoutTimeCasts removes the precision that assignment gives to the default of a time column.
func withoutTimeCasts(e expr.Expr) expr.Expr {
	if k := e.Type().Kind; k == value.Text || !e.Type().Declared() {
		return e
	}
	if args := expr.Children(e); len(args) == 1 && args[0].Type() == value.Of(e.Type().Kind) {
		return args[0]
	}
	return e
}

// constantText formats a constant. Booleans and non-negative numbers are unquoted. Other values are
// quoted and cast to their type, without the length, which the column determines.
func constantText(cat *catalog.Catalog, d value.Datum, t value.Type) string {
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
	case t.RowID() != 0:
		name = bind.TypeSQL(cat, t, 0)
	case t.EnumNumber() > 0:
		name, _ = bind.EnumsOf(cat)(t.EnumNumber())
	case bind.ElementOf(t).EnumNumber() > 0: // version 2 cannot name its type with a schema
		return sqlquote.Literal(text)
	case t == value.ArrayOf(value.SixDigits(t.Elem)) && t.Elem != value.Text:
		name = value.ArrayOf(value.Of(t.Elem)).String()
	case padded:
		name = "bpchar"
	case length > 0 || t == value.UnboundedVarchar():
		name = "character varying"
	}
	return sqlquote.Literal(text) + "::" + name
}
