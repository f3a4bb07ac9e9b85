package scope

import (
	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/value"
)

// What binding charges beyond the sizes of trees, in ticks: see package cost.
const (
	ExprTicks    = 2 * cost.Unit // a node of the syntax tree is bound
	resolveTicks = 4 * cost.Unit // an operator or function is resolved
	ColumnTicks  = cost.Unit     // a column comes into a scope or a select list
	decodePasses = 8             // decoding and checking a tree is worth so many passes over it
)

// Equal is expr.Equal, paid for.
func (b *Binder) Equal(x, y expr.Expr) bool {
	if x == y {
		return true
	}
	if c, ok := x.(expr.Column); ok {
		b.Pay(1)
		return y == expr.Expr(c)
	}
	b.Times(2, func() { b.PayExpr(x, y) })
	return expr.Equal(x, y)
}

// Substitute is expr.Substitute, paid for by the size of its result.
func (b *Binder) Substitute(e expr.Expr, with []expr.Expr) expr.Expr {
	out := expr.Substitute(e, with)
	b.PayExpr(e, out)
	return out
}

// StoredExpr decodes an expression of the catalog.
func (b *Binder) StoredExpr(code []byte) expr.Expr {
	b.Pay(len(code) / 4)
	e, rest, err := expr.DecodeExpr(code)
	invariant.Check(err == nil && len(rest) == 0, "a stored expression does not decode: %v", err)
	b.Times(decodePasses, func() { b.PayExpr(e) })
	b.PayPatterns(e)
	return e
}

// Position is Raw.Position, which counts the characters before an offset. Some errors are made only
// to be dropped, so each is paid for.
func (b *Binder) Position(offset int) int {
	b.Pay(2*cost.Unit + max(offset, 0)/64)
	return b.Raw.Position(offset)
}

// PayDefinition pays for a pass over the definition of a relation.
func (b *Binder) PayDefinition(r *catalog.Relation) {
	if !b.On() {
		return
	}
	b.Pay(4 * (len(r.Columns) + len(r.Checks) + len(r.Uniques) + len(r.References)))
	b.PaySearch(len(r.SQL))
	for i := range r.Columns {
		b.Pay(len(r.Columns[i].Default) / 2)
	}
	for i := range r.Checks {
		b.Pay(len(r.Checks[i].Expr) / 2)
	}
}

// PayName pays for trying a name for a constraint of a relation.
func (b *Binder) PayName(r *catalog.Relation) {
	b.Pay(cost.Unit/2 + (len(r.Checks)+len(r.Uniques)+len(r.References))/2)
}

// CheckExpr is expr.Check for an expression that is no part of a plan. It also pays for printing,
// encoding and compiling the expression.
func (b *Binder) CheckExpr(e expr.Expr, input []value.Type) error {
	if _, plain := e.(expr.Column); !plain {
		b.Times(3*decodePasses, func() { b.PayExpr(e) })
	}
	return expr.Check(e, input)
}

// Encoded encodes an expression for the catalog. Where planning is metered it refuses one that is
// too deep to be decoded again; blocks of versions 1 and 2 store it.
func (b *Binder) Encoded(e expr.Expr) ([]byte, error) {
	if b.On() {
		if err := b.CheckExpr(e, nil); err != nil {
			return nil, err
		}
	}
	return expr.AppendExpr(nil, e), nil
}
