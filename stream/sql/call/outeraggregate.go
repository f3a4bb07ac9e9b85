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
	i := b.ownerOf(&call)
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

// ownerOf returns the index in Enclosing of the innermost query whose columns a call refers to. It
// returns -1 if the call refers to columns of the current query, or to no columns.
func (b *Binder) ownerOf(call *expression.AggCall) int {
	owner, local := -1, false
	call.Each(func(e *expr.Expr) {
		expr.Walk(*e, func(e expr.Expr) bool {
			switch e := e.(type) {
			case expr.Column:
				local = true
			case expr.Outer:
				for i, p := range b.Enclosing {
					if o := b.OuterRefs[e.ID]; o.Sub == nil && o.Space == p.Scope.Space {
						owner = max(owner, i)
					}
				}
			}
			return true
		})
	})
	if local {
		return -1
	}
	return owner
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
