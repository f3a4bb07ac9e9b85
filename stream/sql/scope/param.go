package scope

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/value"
)

// Param binds $n, which is a parameter of the statement or, in a function body, an argument.
func (b *Binder) Param(p *ast.ParamRef) (Scalar, error) {
	at := p.Location()
	if f := b.Function; f != nil && p.Number >= 1 && p.Number <= len(f.Args) {
		return Scalar{Expr: expr.Column{Index: p.Number - 1, T: f.Args[p.Number-1].Type}, At: at}, nil
	}
	if x := b.Expansion; x != nil && p.Number >= 1 && p.Number <= len(x.Args) {
		return b.argument(p.Number-1, at)
	}
	if p.Number < 1 || b.Function != nil || b.Expansion != nil {
		return Scalar{}, b.Errorf(at, StateNoParameter, "there is no parameter $%d", p.Number)
	}
	if p.Number > MaxParams {
		return Scalar{}, b.Limitf(at, StateProgramLimit, "a statement can have at most %d parameters",
			MaxParams)
	}
	for len(b.Params) < p.Number {
		b.Params = append(b.Params, value.Type{})
	}
	t := b.Params[p.Number-1]
	if t.Kind == value.Null {
		return Scalar{Expr: expr.Const{}, Param: p.Number, At: at}, nil
	}
	e, err := b.typedParam(p.Number, t, at)
	return Scalar{Expr: e, At: at, TextParam: ElementOf(t) == TextType}, err
}
