package dml

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/nested"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// assignPart binds SET column[subscripts] = s, and returns the new value of the whole column. old
// is its value after the earlier assignments of the statement.
func (b *Binder) assignPart(
	t *ast.ResTarget, col catalog.Column, old expr.Expr, s scope.Scalar, c *expression.Context,
) (expr.Expr, error) {
	at := t.Location()
	var path []*ast.A_Indices
	for _, n := range t.Indirection.Items {
		index, ok := n.(*ast.A_Indices)
		if !ok {
			return nil, b.Errorf(at, scope.StateMismatch,
				"cannot assign to a field of column %q because its type %s is not a composite type",
				col.Name, b.TypeText(col.Type))
		}
		path = append(path, index)
	}
	switch {
	case s.IsDefault:
		return nil, b.Errorf(at, scope.StateUnsupported, "cannot set an array element to DEFAULT")
	case col.Type.Kind == value.Array:
		return b.assignInArray(col, old, path, s, c)
	case col.Type.Kind == value.JSONB:
		return b.assignInJSON(col, old, path, s, c)
	}
	return nil, b.Errorf(at, scope.StateMismatch,
		"cannot subscript type %s because it does not support subscripting", b.TypeText(col.Type))
}

// assignInArray binds the assignment of an element or a slice. If any subscript is a slice, a
// single index n means 1:n.
func (b *Binder) assignInArray(
	col catalog.Column, old expr.Expr, path []*ast.A_Indices, s scope.Scalar, c *expression.Context,
) (expr.Expr, error) {
	if len(path) > value.MaxDims {
		return nil, b.Limitf(s.At, scope.StateProgramLimit,
			"number of array dimensions (%d) exceeds the maximum allowed (%d)", len(path), value.MaxDims)
	}
	name, part, boundType := nested.SetSlice, col, scope.Int8Type
	slice := slices.ContainsFunc(path, func(i *ast.A_Indices) bool { return i.IsSlice })
	if !slice {
		name, part.Type, boundType = nested.SetElement, col.Type.ElemType(), scope.Int4Type
	}
	var bounds []ast.Node
	for _, index := range path {
		if index.IsSlice {
			bounds = append(bounds, index.Lidx)
		} else if slice {
			bounds = append(bounds, ast.NewA_Const(ast.NewInteger(1), s.At))
		}
		bounds = append(bounds, index.Uidx)
	}
	args := []expr.Expr{old, nil}
	for _, n := range bounds {
		e, err := b.arrayBound(n, boundType, c)
		if err != nil {
			return nil, err
		}
		args = append(args, e)
	}
	var err error
	if args[1], err = b.assignTo(s, part); err != nil {
		return nil, err
	}
	return scope.HiddenCall(name, col.Type, args...), nil
}

// arrayBound binds an integer subscript, which may be omitted, and casts it to t.
func (b *Binder) arrayBound(n ast.Node, t value.Type, c *expression.Context) (expr.Expr, error) {
	if parse.IsNil(n) {
		return expr.Const{D: value.NewInt8(nested.OmittedBound), T: t}, nil
	}
	s, err := b.Expr(n, c)
	if err == nil {
		s.Expr, err = b.CoerceAssign(s, scope.Int4Type)
	}
	if err != nil {
		return nil, err
	}
	return b.CastTo(s, t, true)
}

// assignInJSON binds the assignment of a member. NULL counts as an empty array if the first
// subscript is an integer, and otherwise as an empty object.
func (b *Binder) assignInJSON(
	col catalog.Column, old expr.Expr, path []*ast.A_Indices, s scope.Scalar, c *expression.Context,
) (expr.Expr, error) {
	if len(path) > value.MaxJSONDepth {
		return nil, b.Limitf(s.At, scope.StateTooComplex, "jsonb nests deeper than %d",
			value.MaxJSONDepth)
	}
	empty, args := value.Datum{Kind: value.JSONB, S: "{}"}, []expr.Expr{nil, nil}
	for i, index := range path {
		step, integer, err := b.JSONStep(index, s.At, c)
		if err != nil {
			return nil, err
		}
		if args = append(args, step.Expr); integer && i == 0 {
			empty.S = "[]"
		}
	}
	args[0] = &expr.Coalesce{Args: []expr.Expr{old, expr.Const{D: empty, T: col.Type}}, T: col.Type}
	var err error
	if args[1], err = b.assignTo(s, col); err != nil {
		return nil, err
	}
	return scope.HiddenCall(nested.SetMember, col.Type, args...), nil
}
