package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/expr"
)

// boundOperand stands in a syntax tree for an expression that has been bound already.
type boundOperand struct {
	ast.Node
	scalar scalar
}

// tryCast binds TRY_CAST(x AS t), which is NULL where the cast would raise a data exception. An
// error in x itself stays an error.
func (b *binder) tryCast(f *ast.FuncCall, e *ast.TypeCast, c *exprContext) (scalar, error) {
	if !b.rules.Supports(feature.TryCast) {
		return scalar{}, b.needsVersion4(f.Location(), "TRY_CAST")
	}
	x, err := b.bindExpr(e.Arg, c)
	if err == nil && x.param > 0 { // so that the client's value is not parsed as t
		x, err = b.defaultToText(x)
	}
	if err != nil {
		return x, err
	}
	x, bind := b.share(x)
	cast := func(x scalar) (scalar, error) {
		return b.typeCast(ast.NewTypeCast(&boundOperand{e.Arg, x}, e.TypeName, e.Location()), c)
	}
	s, err := cast(x)
	if err != nil && expr.IsDataException(b.asError(err).SQLState) { // x is a constant
		return cast(scalar{expr: expr.Const{T: x.typ()}, at: x.at})
	}
	if err != nil {
		return s, err
	}
	if x, err = b.defaultToText(x); err == nil && s.expr != x.expr && expr.CanFail(s.expr) {
		s = scalar{expr: expr.NewTry(x.expr, s.expr), at: s.at, varchar: s.varchar}
	}
	s.expr = bind(s.expr)
	return s, err
}
