package expression

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/scope"
	"weir/stream/value"
)

// jsonSubscript binds j['key'] and j[2], which are NULL if there is no such element.
func (b *Binder) jsonSubscript(
	s scope.Scalar, idx *ast.A_Indices, at int, c *Context,
) (scope.Scalar, error) {
	i, _, err := b.JSONStep(idx, at, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	path, err := b.Apply(at, "ARRAY[]", i)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(at, "#>", s, path)
}

// JSONStep binds a subscript of a jsonb as text, and reports whether it was an integer.
func (b *Binder) JSONStep(
	idx *ast.A_Indices, at int, c *Context,
) (step scope.Scalar, integer bool, err error) {
	if idx.IsSlice {
		return step, false, b.Errorf(at, scope.StateMismatch, "jsonb subscript does not support slices")
	}
	if step, err = b.Expr(idx.Uidx, c); err == nil {
		step, err = b.DefaultToText(step)
	}
	if err != nil {
		return step, false, err
	}
	switch step.Type().Kind {
	case value.Text:
		return step, false, nil
	case value.Int2, value.Int4:
		step.Expr, err = b.CastTo(step, scope.TextType, true)
		return step, true, err
	}
	return step, false, b.Errorf(step.At, scope.StateMismatch,
		"subscript type %s is not supported: it must be integer or text", step.Type())
}
