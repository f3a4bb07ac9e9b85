package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/value"
)

// jsonSubscript binds j['key'] and j[2], which are NULL if there is no such element.
func (b *binder) jsonSubscript(
	s scalar, idx *ast.A_Indices, at int, c *exprContext,
) (scalar, error) {
	i, _, err := b.jsonStep(idx, at, c)
	if err != nil {
		return scalar{}, err
	}
	path, err := b.apply(at, "ARRAY[]", i)
	if err != nil {
		return scalar{}, err
	}
	return b.apply(at, "#>", s, path)
}

// jsonStep binds a subscript of a jsonb as text, and reports whether it was an integer.
func (b *binder) jsonStep(
	idx *ast.A_Indices, at int, c *exprContext,
) (step scalar, integer bool, err error) {
	if idx.IsSlice {
		return step, false, b.errorf(at, stateMismatch, "jsonb subscript does not support slices")
	}
	if step, err = b.bindExpr(idx.Uidx, c); err == nil {
		step, err = b.defaultToText(step)
	}
	if err != nil {
		return step, false, err
	}
	switch step.typ().Kind {
	case value.Text:
		return step, false, nil
	case value.Int2, value.Int4:
		step.expr, err = b.castTo(step, textType, true)
		return step, true, err
	}
	return step, false, b.errorf(step.at, stateMismatch,
		"subscript type %s is not supported: it must be integer or text", step.typ())
}
