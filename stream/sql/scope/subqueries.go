package scope

import (
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Outer is what an expr.Outer stands for: a value of an enclosing query, as an expression over
// the rows of its space, or the answer of a subquery of the query in which it stands.
type Outer struct {
	Space *Space
	Expr  expr.Expr
	Name  string // of a column, for errors
	At    int
	Sub   *Subquery
}

// Subquery is a query in an expression. Its plan may read values of the queries around it.
type Subquery struct {
	Exists bool // whether node has a row; otherwise node's one column of its one row
	Node   plan.Node
	Type   value.Type
	// Full is the value of a comparison with a set by SQL's three-valued logic, over other
	// subqueries; where only truth counts, exists tells as much.
	Full expr.Expr
}

// outerColumn is a column of a query around the one that is bound.
func (b *Binder) outerColumn(sc *Scope, c Column, at int) (Scalar, error) {
	if sc.Space == nil {
		return Scalar{}, b.Unsupported(at, "a subquery here that reads the row around it is", "")
	}
	name := c.Name
	if c.Table != "" {
		name = c.Table + "." + c.Name
	}
	b.PaySearch(len(b.Outers))
	for id, o := range b.Outers {
		if o.Space == sc.Space && o.Sub == nil {
			if have, ok := o.Expr.(expr.Column); ok && have.Index == c.Index {
				return Scalar{Expr: expr.Outer{ID: id, T: c.Type}, At: at}, nil
			}
		}
	}
	e := b.Around(Outer{Space: sc.Space, Expr: ColumnAt(c.Index, c.Type), Name: name, At: at}, c.Type)
	return Scalar{Expr: e, At: at}, nil
}

// Around gives a value from around a query its number.
func (b *Binder) Around(o Outer, t value.Type) expr.Expr {
	b.Outers = append(b.Outers, o)
	return expr.Outer{ID: len(b.Outers) - 1, T: t}
}

// HasSubquery reports whether an expression has a subquery that is not joined yet.
func (b *Binder) HasSubquery(e expr.Expr) bool {
	found := false
	expr.Walk(e, func(e expr.Expr) bool {
		if o, ok := e.(expr.Outer); ok && b.Outers[o.ID].Sub != nil {
			found = true
		}
		return !found
	})
	return found
}

// ReadsOf returns the columns of a space that a plan reads from around it, in order, each once.
func (b *Binder) ReadsOf(s *Space, n plan.Node) []int {
	var out []int
	seen := map[int]bool{}
	b.EachOuter(n, func(id int) {
		if o := b.Outers[id]; o.Sub == nil && o.Space == s {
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

// EachOuter visits what a plan reads from around it.
func (b *Binder) EachOuter(n plan.Node, visit func(id int)) {
	if len(b.Outers) == 0 {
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
