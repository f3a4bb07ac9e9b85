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

// shape is what queries have in common that differ only in the values that WHERE compares with.
type shape struct {
	before, behind int    // bytes of the text around the statement
	words          string // Canonical of the first such text
	terms          []term // of WHERE, in written order
	counts         []int  // the parameters of LIMIT and OFFSET: other values need other plans
	plans          []*kept
	used           uint64
}

// term is one condition of WHERE.
type term struct {
	column, function string // "": it has no value that varies
	param            bool
	index            int // among the literals, or the parameters
}

var comparisons = map[string]string{
	"=": "eq(", "<>": "ne(", "<": "lt(", "<=": "le(", ">": "gt(", ">=": "ge(",
}

// shapeOf is the shape of the only statement of a text; nil unless each of the literals, and each
// parameter, is what a term compares a column with, or a count of rows.
func shapeOf(raw *sql.Raw, text string, literals []literal) *shape {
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
	r := reader{shape: &shape{
		before: raw.Offset, behind: len(text) - raw.Offset - len(raw.Text), words: raw.Canonical,
	}, literals: literals}
	for _, count := range []ast.Node{q.LimitCount, q.LimitOffset} {
		if p, ok := count.(*ast.ParamRef); ok {
			r.counts, r.dollars = append(r.counts, p.Number-1), r.dollars+1
		}
	}
	if !r.condition(q.WhereClause) || r.seen != len(literals) ||
		r.dollars != strings.Count(raw.Text, "$") {
		return nil
	}
	return r.shape
}

// reader finds the terms of a shape.
type reader struct {
	*shape
	literals []literal
	seen     int // of the literals
	dollars  int // signs $ that are accounted for
}

func (r *reader) condition(n ast.Node) bool {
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
	return fixed(n)
}

// fixed reports whether a condition is about one column, and so stays one term of the filter.
func fixed(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.NullTest:
		return nameOf(n.Arg) != ""
	case *ast.A_Expr:
		_, constant := n.Rexpr.(*ast.A_Const)
		return n.Kind == ast.AEXPR_OP && constant && nameOf(n.Lexpr) != ""
	}
	return nameOf(n) != ""
}

func (r *reader) comparison(e *ast.A_Expr) (t term, ok bool) {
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
		if r.seen < len(r.literals) && r.literals[r.seen].is(v) {
			r.dollars += strings.Count(r.literals[r.seen].S, "$")
			t.index, r.seen = r.seen, r.seen+1
			return t, true
		}
	}
	return t, false
}

// is reports whether the grammar has read the same at the place of a literal.
func (l literal) is(c *ast.A_Const) bool {
	if c.Location() != l.at {
		return false
	}
	switch v := c.Val.(type) {
	case *ast.Integer:
		return l.Datum == value.NewInt(value.Int4, int64(v.IVal))
	case *ast.Float: // what is too large for an integer
		return l.Kind == value.Int8 && v.FVal == strconv.FormatInt(l.I, 10)
	case *ast.String:
		return l.Datum == value.NewText(v.SVal)
	}
	return false
}

// nameOf is the name of a column, "" for anything else.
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
