package call

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
)

// outerAggregate binds an aggregate whose arguments contain outer references and no columns of the
// current query. As in PostgreSQL, it belongs to the innermost query that it refers to, and is
// itself an outer reference in the current query. ok is false for other aggregates.
func (b *Binder) outerAggregate(
	f *ast.FuncCall, name string, c *expression.Context,
) (s scope.Scalar, ok bool, err error) {
	if len(b.Enclosing) == 0 || b.Options.Former || hasSubLink(f) {
		return s, false, nil
	}
	call, err := b.aggregateCall(f, name, &expression.Context{
		Scope: c.Scope, Clause: "an aggregate", InAggregate: true,
	})
	if err != nil {
		return s, false, nil //nolint:nilerr // the caller binds it again and reports the error
	}
	return b.bindInOwner(f, name, &call, c)
}

// bindInOwner binds an aggregate again in the enclosing query to which it belongs, if there is one.
func (b *Binder) bindInOwner(
	f *ast.FuncCall, name string, call *expression.AggCall, c *expression.Context,
) (s scope.Scalar, ok bool, err error) {
	i := b.ownerOf(call, c.Scope.Space)
	if i < 0 {
		return s, false, nil
	}
	enclosing, owner := b.Enclosing, b.Enclosing[i]
	b.Enclosing = enclosing[:i]
	s, err = b.aggregate(f, name, owner)
	b.Enclosing = enclosing
	if err != nil {
		return s, true, err
	}
	at := f.Location()
	e := b.NewOuterRef(scope.OuterRef{Space: owner.Scope.Space, Expr: s.Expr, Name: name, At: at},
		s.Type())
	return scope.Scalar{Expr: e, At: at}, true, nil
}

// ownerOf returns the index in Enclosing of the innermost query whose columns a call or its
// subqueries refer to. It returns -1 if they refer to columns of the current query, or to none.
func (b *Binder) ownerOf(call *expression.AggCall, current *scope.Space) int {
	owner, local := -1, false
	var visit func(e expr.Expr) bool
	visitOuter := func(id int) { visit(expr.Outer{ID: id}) }
	visit = func(e expr.Expr) bool {
		switch e := e.(type) {
		case expr.Column:
			local = true
		case expr.Outer:
			switch o := b.OuterRefs[e.ID]; {
			case o.Sub != nil && b.Options.ExactValues:
				b.EachOuter(o.Sub.Node, visitOuter)
			case o.Sub != nil:
			case o.Space == current && b.Options.ExactValues:
				b.PayExpr(o.Expr)
				expr.Walk(o.Expr, visit)
			default:
				owner = max(owner, b.enclosingWith(o.Space))
			}
		}
		return true
	}
	call.Each(func(e *expr.Expr) { expr.Walk(*e, visit) })
	if local {
		return -1
	}
	return owner
}

// enclosingWith returns the last index in Enclosing of a query with the given columns, or -1.
func (b *Binder) enclosingWith(space *scope.Space) int {
	i := len(b.Enclosing) - 1
	for i >= 0 && b.Enclosing[i].Scope.Space != space {
		i--
	}
	return i
}

func hasSubLink(f *ast.FuncCall) bool {
	found := false
	parse.Visit(f, func(n ast.Node) bool {
		_, sub := n.(*ast.SubLink)
		found = found || sub
		return !found
	})
	return found
}
