package bind

import (
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// outerRef describes the value that an expr.Outer represents. It is either an outer reference,
// given as an expression over the columns in the Space of an enclosing query, or, if Sub is set,
// the result of a subquery of the query that contains the expr.Outer.
type outerRef struct {
	space *space
	expr  expr.Expr
	name  string // column name, for error messages
	at    int
	sub   *subquery
}

// subquery is a query in an expression. If it is correlated, its plan contains outer references.
type subquery struct {
	exists bool // EXISTS; otherwise a scalar subquery, whose Node has one column
	node   plan.Node
	typ    value.Type
	// full is the three-valued result of an IN or ANY comparison, expressed with further subqueries.
	// Where NULL and false are equivalent, as in WHERE, the EXISTS test suffices.
	full expr.Expr
}

// outerColumn returns an outer reference to column c of the enclosing scope sc.
func (b *binder) outerColumn(sc *scope, c scopeColumn, at int) (scalar, error) {
	if sc.space == nil {
		return scalar{}, b.unsupported(at, "a correlated subquery in this context is",
			"Join the relation in FROM instead.")
	}
	c.use()
	name := c.name
	if c.table != "" {
		name = c.table + "." + c.name
	}
	b.PaySearch(len(b.outerRefs))
	ref := c.value()
	column, plain := ref.(expr.Column)
	for id, o := range b.outerRefs {
		if o.space == sc.space && o.sub == nil && plain {
			if have, ok := o.expr.(expr.Column); ok && have.Index == column.Index {
				return scalar{expr: expr.Outer{ID: id, T: c.typ}, at: at}, nil
			}
		}
	}
	e := b.newOuterRef(outerRef{space: sc.space, expr: ref, name: name, at: at}, c.typ)
	return scalar{expr: e, at: at}, nil
}

// newOuterRef registers o and returns the expr.Outer that represents it.
func (b *binder) newOuterRef(o outerRef, t value.Type) expr.Expr {
	b.outerRefs = append(b.outerRefs, o)
	return expr.Outer{ID: len(b.outerRefs) - 1, T: t}
}

// hasSubquery reports whether e contains a subquery that has not been turned into a join yet.
func (b *binder) hasSubquery(e expr.Expr) bool {
	found := false
	expr.Walk(e, func(e expr.Expr) bool {
		if o, ok := e.(expr.Outer); ok && b.outerRefs[o.ID].sub != nil {
			found = true
		}
		return !found
	})
	return found
}

// outerColumns returns the distinct columns of s that a plan reads through outer references, in
// order of first use.
func (b *binder) outerColumns(s *space, n plan.Node) []int {
	var out []int
	seen := map[int]bool{}
	b.eachOuter(n, func(id int) {
		if o := b.outerRefs[id]; o.sub == nil && o.space == s {
			b.PayExpr(o.expr)
			for _, c := range expr.Columns(o.expr) {
				if !seen[c] {
					seen[c] = true
					out = append(out, c)
				}
			}
		}
	})
	return out
}

// eachOuter calls visit with the ID of each expr.Outer in a plan.
func (b *binder) eachOuter(n plan.Node, visit func(id int)) {
	if len(b.outerRefs) == 0 {
		return
	}
	b.PayPlan(n)
	plan.Walk(n, func(n plan.Node) {
		for _, e := range n.Scalars() {
			for _, id := range expr.Outers(e) {
				visit(id)
			}
		}
	})
}
