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
	if idx.IsSlice {
		return scope.Scalar{}, b.Errorf(at, scope.StateMismatch,
			"jsonb subscript does not support slices")
	}
	i, err := b.Expr(idx.Uidx, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if i.Untyped() {
		if i, err = b.CoerceUntyped(i, scope.TextType); err != nil {
			return scope.Scalar{}, err
		}
	}
	switch i.Type().Kind {
	case value.Text:
	case value.Int2, value.Int4:
		e, err := b.CastTo(i, scope.TextType, true)
		if err != nil {
			return scope.Scalar{}, err
		}
		i.Expr = e
	default:
		return scope.Scalar{}, b.Errorf(i.At, scope.StateMismatch,
			"subscript type %s is not supported: it must be integer or text", i.Type())
	}
	path, err := b.Apply(at, "ARRAY[]", i)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(at, "#>", s, path)
}
