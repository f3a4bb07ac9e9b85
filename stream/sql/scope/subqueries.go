package scope

import (
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// OuterRef describes the value that an expr.Outer represents. It is either an outer reference,
// given as an expression over the columns in the Space of an enclosing query, or, if Sub is set,
// the result of a subquery of the query that contains the expr.Outer.
type OuterRef struct {
	Space *Space
	Expr  expr.Expr
	Name  string // column name, for error messages
	At    int
	Sub   *Subquery
}

// Subquery is a query in an expression. If it is correlated, its plan contains outer references.
type Subquery struct {
	Exists bool // EXISTS; otherwise a scalar subquery, whose Node has one column
	Node   plan.Node
	Type   value.Type
	// Full is the three-valued result of an IN or ANY comparison, expressed with further subqueries.
	// Where NULL and false are equivalent, as in WHERE, the EXISTS test suffices.
	Full expr.Expr
}

// outerColumn returns an outer reference to column c of the enclosing scope sc.
func (b *Binder) outerColumn(sc *Scope, c Column, at int) (Scalar, error) {
	if sc.Space == nil {
		return Scalar{}, b.Unsupported(at, "a correlated subquery in this context is", "")
	}
	name := c.Name
	if c.Table != "" {
		name = c.Table + "." + c.Name
	}
	b.PaySearch(len(b.OuterRefs))
	for id, o := range b.OuterRefs {
		if o.Space == sc.Space && o.Sub == nil {
			if have, ok := o.Expr.(expr.Column); ok && have.Index == c.Index {
				return Scalar{Expr: expr.Outer{ID: id, T: c.Type}, At: at}, nil
			}
		}
	}
	e := b.NewOuterRef(OuterRef{Space: sc.Space, Expr: ColumnAt(c.Index, c.Type), Name: name, At: at},
		c.Type)
	return Scalar{Expr: e, At: at}, nil
}

// NewOuterRef registers o and returns the expr.Outer that represents it.
func (b *Binder) NewOuterRef(o OuterRef, t value.Type) expr.Expr {
	b.OuterRefs = append(b.OuterRefs, o)
	return expr.Outer{ID: len(b.OuterRefs) - 1, T: t}
}

// HasSubquery reports whether e contains a subquery that has not been turned into a join yet.
func (b *Binder) HasSubquery(e expr.Expr) bool {
	found := false
	expr.Walk(e, func(e expr.Expr) bool {
		if o, ok := e.(expr.Outer); ok && b.OuterRefs[o.ID].Sub != nil {
			found = true
		}
		return !found
	})
	return found
}

// OuterColumns returns the distinct columns of s that a plan reads through outer references, in
// order of first use.
func (b *Binder) OuterColumns(s *Space, n plan.Node) []int {
	var out []int
	seen := map[int]bool{}
	b.EachOuter(n, func(id int) {
		if o := b.OuterRefs[id]; o.Sub == nil && o.Space == s {
			b.PayExpr(o.Expr)
			for _, c := range expr.Columns(o.Expr) {
				if !seen[c] {
					seen[c] = true
					out = append(out, c)
				}
			}
		}
	})
	return out
}

// EachOuter calls visit with the ID of each expr.Outer in a plan.
func (b *Binder) EachOuter(n plan.Node, visit func(id int)) {
	if len(b.OuterRefs) == 0 {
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
