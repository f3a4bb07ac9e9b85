package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/nested"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// assignPart binds SET column[subscripts] = s, and returns the new value of the whole column. old
// is its value after the earlier assignments of the statement.
func (b *binder) assignPart(
	t *ast.ResTarget, col catalog.Column, old expr.Expr, s scalar, c *exprContext,
) (expr.Expr, error) {
	at := t.Location()
	if b.rules.Supports(feature.UserTypes) {
		return b.assignWithin(col, old, t.Indirection.Items, s, c)
	}
	var path []*ast.A_Indices
	for _, n := range t.Indirection.Items {
		index, ok := n.(*ast.A_Indices)
		if !ok {
			return nil, b.errorf(at, stateMismatch,
				"cannot assign to a field of column %q because its type %s is not a composite type",
				col.Name, b.typeText(col.Type))
		}
		path = append(path, index)
	}
	return b.assignSubscripts(col, old, path, s, c)
}

func (b *binder) assignSubscripts(
	col catalog.Column, old expr.Expr, path []*ast.A_Indices, s scalar, c *exprContext,
) (expr.Expr, error) {
	at := s.at
	switch {
	case s.isDefault:
		return nil, b.errorf(at, stateUnsupported, "cannot set an array element to DEFAULT")
	case col.Type.Kind == value.Array:
		return b.assignInArray(col, old, path, s, c)
	case col.Type.Kind == value.JSONB:
		return b.assignInJSON(col, old, path, s, c)
	}
	return nil, b.errorf(at, stateMismatch,
		"cannot subscript type %s because it does not support subscripting", b.typeText(col.Type))
}

// assignInArray binds the assignment of an element or a slice. If any subscript is a slice, a
// single index n means 1:n.
func (b *binder) assignInArray(
	col catalog.Column, old expr.Expr, path []*ast.A_Indices, s scalar, c *exprContext,
) (expr.Expr, error) {
	if len(path) > value.MaxDims {
		return nil, b.limitf(s.at, stateProgramLimit,
			"number of array dimensions (%d) exceeds the maximum allowed (%d)", len(path), value.MaxDims)
	}
	name, part, boundType := nested.SetSlice, col, Int8Type
	slice := slices.ContainsFunc(path, func(i *ast.A_Indices) bool { return i.IsSlice })
	if !slice {
		name, part.Type, boundType = nested.SetElement, col.Type.ElemType(), int4Type
	}
	var bounds []ast.Node
	for _, index := range path {
		if index.IsSlice {
			bounds = append(bounds, index.Lidx)
		} else if slice {
			bounds = append(bounds, ast.NewA_Const(ast.NewInteger(1), s.at))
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
	return hiddenCall(name, col.Type, args...), nil
}

// arrayBound binds an integer subscript, which may be omitted, and casts it to t.
func (b *binder) arrayBound(n ast.Node, t value.Type, c *exprContext) (expr.Expr, error) {
	if parse.IsNil(n) {
		return expr.Const{D: value.NewInt8(nested.OmittedBound), T: t}, nil
	}
	s, err := b.bindExpr(n, c)
	if err == nil {
		s.expr, err = b.coerceAssign(s, int4Type)
	}
	if err != nil {
		return nil, err
	}
	return b.castTo(s, t, true)
}

// assignInJSON binds the assignment of a member. NULL counts as an empty array if the first
// subscript is an integer, and otherwise as an empty object.
func (b *binder) assignInJSON(
	col catalog.Column, old expr.Expr, path []*ast.A_Indices, s scalar, c *exprContext,
) (expr.Expr, error) {
	if len(path) > value.MaxJSONDepth {
		return nil, b.limitf(s.at, stateTooComplex, "jsonb nests deeper than %d",
			value.MaxJSONDepth)
	}
	empty, args := value.Datum{Kind: value.JSONB, S: "{}"}, []expr.Expr{nil, nil}
	for i, index := range path {
		step, integer, err := b.jsonStep(index, s.at, c)
		if err != nil {
			return nil, err
		}
		if args = append(args, step.expr); integer && i == 0 {
			empty.S = "[]"
		}
	}
	args[0] = &expr.Coalesce{Args: []expr.Expr{old, expr.Const{D: empty, T: col.Type}}, T: col.Type}
	var err error
	if args[1], err = b.assignTo(s, col); err != nil {
		return nil, err
	}
	return hiddenCall(nested.SetMember, col.Type, args...), nil
}
