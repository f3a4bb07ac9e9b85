package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// param binds $n, which is a parameter of the statement or, in a function body, an argument.
func (b *binder) param(p *ast.ParamRef) (scalar, error) {
	at := p.Location()
	if b.seesVariables() {
		return b.numberedVariable(p)
	}
	if f := b.function; f != nil && p.Number >= 1 && p.Number <= len(f.Args) {
		return scalar{expr: expr.Column{Index: p.Number - 1, T: f.Args[p.Number-1].Type}, at: at}, nil
	}
	if x := b.expansion; x != nil && p.Number >= 1 && p.Number <= len(x.args) {
		return b.argument(p.Number-1, at)
	}
	if p.Number < 1 || b.function != nil || b.expansion != nil {
		return scalar{}, b.errorf(at, stateNoParameter, "there is no parameter $%d", p.Number)
	}
	if p.Number > MaxParams {
		return scalar{}, b.limitf(at, stateProgramLimit, "a statement can have at most %d parameters",
			MaxParams)
	}
	for len(b.params) < p.Number {
		b.params = append(b.params, value.Type{})
	}
	t := b.params[p.Number-1]
	if t.Kind == value.Null {
		return scalar{expr: expr.Const{}, param: p.Number, at: at}, nil
	}
	s, err := scalar{at: at, textParam: ElementOf(t) == textType}, error(nil)
	if b.opts.Placeholders {
		s.expr = expr.NewVariable(volatile.Variable, p.Number-1, t)
	} else {
		s.expr, err = b.typedParam(p.Number, t, at)
	}
	return s, err
}

// needsLiteral fails if parameters stand for literals, in a place where a literal would be bound
// differently.
func (b *binder) needsLiteral(s scalar) error {
	if !b.opts.Placeholders {
		return nil
	}
	return b.unsupported(s.at, "a placeholder in this position is", "Write a constant.")
}
