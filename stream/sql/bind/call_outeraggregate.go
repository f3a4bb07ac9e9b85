package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/sql/parse"
)

// outerAggregate binds an aggregate whose arguments contain outer references and no columns of the
// current query. As in PostgreSQL, it belongs to the innermost query that it refers to, and is
// itself an outer reference in the current query. ok is false for other aggregates.
func (b *binder) outerAggregate(
	f *ast.FuncCall, name string, c *exprContext,
) (s scalar, ok bool, err error) {
	if len(b.enclosing) == 0 || b.rules.Has(legacy.OuterAggregateIsLocal) || hasSubLink(f) {
		return s, false, nil
	}
	call, err := b.aggregateCall(f, name, &exprContext{
		scope: c.scope, clause: "an aggregate", inAggregate: true,
	})
	if err != nil {
		return s, false, nil //nolint:nilerr // the caller binds it again and reports the error
	}
	return b.bindInOwner(f, name, &call, c)
}

// bindInOwner binds an aggregate again in the enclosing query to which it belongs, if there is one.
func (b *binder) bindInOwner(
	f *ast.FuncCall, name string, call *aggCall, c *exprContext,
) (s scalar, ok bool, err error) {
	i := b.ownerOf(call, c.scope.space)
	if i < 0 {
		return s, false, nil
	}
	enclosing, owner := b.enclosing, b.enclosing[i]
	b.enclosing = enclosing[:i]
	s, err = b.aggregate(f, name, owner)
	b.enclosing = enclosing
	if err != nil {
		return s, true, err
	}
	at := f.Location()
	e := b.newOuterRef(outerRef{space: owner.scope.space, expr: s.expr, name: name, at: at},
		s.typ())
	return scalar{expr: e, at: at}, true, nil
}

// ownerOf returns the index in Enclosing of the innermost query whose columns a call or its
// subqueries refer to. It returns -1 if they refer to columns of the current query, or to none.
func (b *binder) ownerOf(call *aggCall, current *space) int {
	owner, local := -1, false
	var visit func(e expr.Expr) bool
	visitOuter := func(id int) { visit(expr.Outer{ID: id}) }
	visit = func(e expr.Expr) bool {
		switch e := e.(type) {
		case expr.Column:
			local = true
		case expr.Outer:
			switch o := b.outerRefs[e.ID]; {
			case o.sub != nil && b.rules.Has(legacy.AggregateLevelIgnoresSubqueries):
			case o.sub != nil:
				b.eachOuter(o.sub.node, visitOuter)
			case o.space == current && !b.rules.Has(legacy.AggregateLevelIgnoresSubqueries):
				b.PayExpr(o.expr)
				expr.Walk(o.expr, visit)
			default:
				owner = max(owner, b.enclosingWith(o.space))
			}
		}
		return true
	}
	call.each(func(e *expr.Expr) { expr.Walk(*e, visit) })
	if local {
		return -1
	}
	return owner
}

// enclosingWith returns the last index in Enclosing of a query with the given columns, or -1.
func (b *binder) enclosingWith(space *space) int {
	i := len(b.enclosing) - 1
	for i >= 0 && b.enclosing[i].scope.space != space {
		i--
	}
	return i
}

func hasSubLink(tree ast.Node) bool {
	found := false
	parse.Visit(tree, func(n ast.Node) bool {
		_, sub := n.(*ast.SubLink)
		found = found || sub
		return !found
	})
	return found
}
