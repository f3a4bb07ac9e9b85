package plancache

import (
	"reflect"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/node/pgcatalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// template is a plan cache entry. It represents the queries that differ only in the values that
// their WHERE clause compares columns with.
type template struct {
	before, after int    // bytes of text before and after the statement
	canonical     string // the Canonical text of the first such query
	terms         []term // the conjuncts of WHERE, in written order
	limitParams   []int  // parameters of LIMIT and OFFSET, whose values are part of a plan
	writes        bool   // it is not a query
	plans         []*cachedPlan
	lastUsed      uint64
}

// term is one conjunct of a WHERE clause.
type term struct {
	column, function string // empty if the term has no variable value
	param            bool
	index            int // index of the literal or parameter
}

var comparisons = map[string]string{
	"=": "eq(", "<>": "ne(", "<": "lt(", "<=": "le(", ">": "gt(", ">=": "ge(",
}

// templateOf returns the template of the only statement of a text. It returns nil unless every
// literal and parameter is either compared with a column in a term or is the row count of LIMIT or
// OFFSET.
func templateOf(raw *sql.Raw, text string, literals []literal) *template {
	q, ok := raw.Tree.(*ast.SelectStmt)
	if !ok || q.WhereClause == nil || q.WithClause != nil || q.HavingClause != nil ||
		q.FromClause == nil || len(q.FromClause.Items) != 1 {
		return nil
	}
	if _, named := q.FromClause.Items[0].(*ast.RangeVar); !named ||
		!reflect.ValueOf(raw.Clauses).IsZero() || pgcatalog.Needed(text) ||
		!strings.HasPrefix(text[min(raw.Offset, len(text)):], raw.Text) {
		return nil
	}
	r := templateBuilder{template: &template{
		before: raw.Offset, after: len(text) - raw.Offset - len(raw.Text), canonical: raw.Canonical,
	}, literals: literals}
	for _, count := range []ast.Node{q.LimitCount, q.LimitOffset} {
		if p, ok := count.(*ast.ParamRef); ok {
			r.limitParams, r.dollars = append(r.limitParams, p.Number-1), r.dollars+1
		}
	}
	if !r.condition(q.WhereClause) || r.seen != len(literals) ||
		r.dollars != strings.Count(raw.Text, "$") {
		return nil
	}
	return r.template
}

// templateBuilder collects the terms of a template from a syntax tree.
type templateBuilder struct {
	*template
	literals []literal
	seen     int // number of literals matched so far
	dollars  int // number of $ characters accounted for
}

func (r *templateBuilder) condition(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ParenExpr:
		return r.condition(n.Expr)
	case *ast.BoolExpr:
		if n.Boolop == ast.AND_EXPR {
			for _, one := range n.Args.Items {
				if !r.condition(one) {
					return false
				}
			}
			return true
		}
	case *ast.A_Expr:
		if t, ok := r.comparison(n); ok {
			r.terms = append(r.terms, t)
			return true
		}
	}
	r.terms = append(r.terms, term{})
	return isSingleTerm(n)
}

// isSingleTerm reports whether a condition tests a single column, and therefore remains one
// conjunct of the bound filter.
func isSingleTerm(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.NullTest:
		return nameOf(n.Arg) != ""
	case *ast.A_Expr:
		_, constant := n.Rexpr.(*ast.A_Const)
		return n.Kind == ast.AEXPR_OP && constant && nameOf(n.Lexpr) != ""
	}
	return nameOf(n) != ""
}

func (r *templateBuilder) comparison(e *ast.A_Expr) (t term, ok bool) {
	if e.Kind != ast.AEXPR_OP || len(e.Name.Items) != 1 {
		return t, false
	}
	t.column, t.function = nameOf(e.Lexpr), comparisons[word(e.Name.Items[0])]
	if t.column == "" || t.function == "" {
		return t, false
	}
	switch v := e.Rexpr.(type) {
	case *ast.ParamRef:
		t.param, t.index, r.dollars = true, v.Number-1, r.dollars+1
		return t, true
	case *ast.A_Const:
		if r.seen < len(r.literals) && r.literals[r.seen].matches(v) {
			r.dollars += strings.Count(r.literals[r.seen].S, "$")
			t.index, r.seen = r.seen, r.seen+1
			return t, true
		}
	}
	return t, false
}

// matches reports whether the parser read the same constant at the literal's position.
func (l literal) matches(c *ast.A_Const) bool {
	if c.Location() != l.at {
		return false
	}
	switch v := c.Val.(type) {
	case *ast.Integer:
		return l.Datum == value.NewInt(value.Int4, int64(v.IVal))
	case *ast.Float: // the grammar parses integers beyond int4 as floats
		return l.Kind == value.Int8 && v.FVal == strconv.FormatInt(l.I, 10)
	case *ast.String:
		return l.Datum == value.NewText(v.SVal)
	}
	return false
}

// nameOf returns the name of a column reference, or "" for any other node.
func nameOf(n ast.Node) string {
	if c, ok := n.(*ast.ColumnRef); ok && c.Fields != nil && len(c.Fields.Items) > 0 {
		return word(c.Fields.Items[len(c.Fields.Items)-1])
	}
	return ""
}

func word(n ast.Node) string {
	if s, ok := n.(*ast.String); ok {
		return s.SVal
	}
	return ""
}
