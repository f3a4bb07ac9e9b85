package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
)

// RowSubquery binds (a, b) op (SELECT x, y ...), which compares with the single row of the
// subquery. The result is unknown if the subquery returns no row.
func (b *Binder) RowSubquery(
	row *ast.RowExpr, sub *ast.SubLink, op string, at int, c *expression.Context,
) (scope.Scalar, error) {
	l, err := b.RowFields(row, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	leave := b.EnterSubquery(c)
	n, err := b.subqueryNode(sub, c)
	leave()
	if err != nil {
		return scope.Scalar{}, err
	}
	if err := b.checkWidth(n, len(l), sub.Location()); err != nil {
		return scope.Scalar{}, err
	}
	node, t, err := b.AsRecord(n, at)
	if err != nil {
		return scope.Scalar{}, err
	}
	e := b.NewOuterRef(scope.OuterRef{At: at, Sub: &scope.Subquery{Node: node, Type: t}}, t)
	r := make([]scope.Scalar, len(l))
	for i := range r {
		r[i] = scope.Scalar{Expr: expr.NewField(e, i), At: at}
	}
	if err := b.SameWidth(l, r, at); err != nil {
		return scope.Scalar{}, err
	}
	return b.RowCompare(op, l, r, at)
}
