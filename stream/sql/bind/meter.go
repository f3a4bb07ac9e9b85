package bind

import (
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/value"
)

// Planning charges in ticks, in addition to those for the sizes of trees (see package cost).
const (
	exprTicks    = 2 * cost.Unit // binding a node of the syntax tree
	resolveTicks = 4 * cost.Unit // resolving an operator or function
	columnTicks  = cost.Unit     // adding a column to a scope or select list
	decodePasses = 8             // passes charged for decoding and validating a tree
)

// equal is expr.Equal, charged to the meter.
func (b *binder) equal(x, y expr.Expr) bool {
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

// substitute is expr.Substitute, charged by the sizes of its input and result.
func (b *binder) substitute(e expr.Expr, with []expr.Expr) expr.Expr {
	out := expr.Substitute(e, with)
	b.PayExpr(e, out)
	if slices.ContainsFunc(with, func(e expr.Expr) bool { return e.Type().HasUnboundedChar() }) {
		out = b.repad(out)
	}
	return out
}

// storedExpr decodes an expression stored in the catalog.
func (b *binder) storedExpr(code []byte) expr.Expr {
	b.Pay(len(code) / 4)
	e, rest, err := expr.DecodeExpr(code)
	invariant.Check(err == nil && len(rest) == 0, "a stored expression does not decode: %v", err)
	b.Times(decodePasses, func() { b.PayExpr(e) })
	b.PayPatterns(e)
	b.linkBlobs(e)
	return e
}

// position converts a byte offset to a character position, which takes linear time. It is charged
// to the meter because the binder creates some errors only to discard them.
func (b *binder) position(offset int) int {
	b.Pay(2*cost.Unit + max(offset, 0)/64)
	return b.raw.Position(offset)
}

// payDefinition charges for one pass over the definition of a relation.
func (b *binder) payDefinition(r *catalog.Relation) {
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
	for i := range r.Uniques {
		for _, k := range r.Uniques[i].Keys {
			b.Pay(len(k.Expr) / 2)
		}
	}
}

// payName charges for testing whether a constraint name is free in a relation.
func (b *binder) payName(r *catalog.Relation) {
	b.Pay(cost.Unit/2 + (len(r.Checks)+len(r.Uniques)+len(r.References))/2)
}

// checkExpr validates an expression that is not part of a plan. It also charges for printing,
// encoding and compiling the expression.
func (b *binder) checkExpr(e expr.Expr, input []value.Type) error {
	if _, plain := e.(expr.Column); !plain {
		b.Times(3*decodePasses, func() { b.PayExpr(e) })
	}
	return expr.Check(e, input)
}

// encodeExpr encodes an expression for the catalog. If planning is metered, it rejects an
// expression that is too deep to be decoded again. Blocks of protocol versions 1 and 2 store it
// regardless.
func (b *binder) encodeExpr(e expr.Expr) ([]byte, error) {
	if b.On() {
		if err := b.checkExpr(e, nil); err != nil {
			return nil, err
		}
	}
	return expr.AppendExpr(nil, e), nil
}
