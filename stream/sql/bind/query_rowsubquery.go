package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
)

// rowSubquery binds (a, b) op (SELECT x, y ...), which compares with the single row of the
// subquery. The result is unknown if the subquery returns no row.
func (b *binder) rowSubquery(
	row *ast.RowExpr, sub *ast.SubLink, op string, at int, c *exprContext,
) (scalar, error) {
	l, err := b.rowFields(row, c)
	if err != nil {
		return scalar{}, err
	}
	leave := b.enterSubquery(c)
	n, err := b.subqueryNode(sub, c)
	leave()
	if err != nil {
		return scalar{}, err
	}
	if err := b.checkWidth(n, len(l), sub.Location()); err != nil {
		return scalar{}, err
	}
	node, t, err := b.asRecord(n, at)
	if err != nil {
		return scalar{}, err
	}
	e := b.newOuterRef(outerRef{at: at, sub: &subquery{node: node, typ: t}}, t)
	r := make([]scalar, len(l))
	for i := range r {
		r[i] = scalar{expr: expr.NewField(e, i), at: at}
	}
	if err := b.sameWidth(l, r, at); err != nil {
		return scalar{}, err
	}
	return b.rowCompare(op, l, r, at)
}
