package expression

import (
	"math"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

func isArray(s scope.Scalar) bool { return s.Type().Kind == value.Array }

// elements binds the elements of ARRAY[...]. The target type of an enclosing cast also applies to
// nested array constructors.
func (b *Binder) elements(e *ast.ArrayExpr, to *value.Type, c *Context) ([]scope.Scalar, error) {
	if b.Options.Former {
		return b.Exprs(e.Elements, c)
	}
	var out []scope.Scalar
	for _, n := range scope.Items(e.Elements) {
		var s scope.Scalar
		var err error
		if inner, ok := b.bare(n).(*ast.ArrayExpr); ok {
			s, err = b.array(inner, to, c)
		} else {
			s, err = b.Expr(scope.ExprString(n), c)
		}
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// nestedArray builds a multidimensional array from arrays of the same shape. to is as for array.
func (b *Binder) nestedArray(items []scope.Scalar, to *value.Type, at int) (scope.Scalar, error) {
	array := items[slices.IndexFunc(items, isArray)].Type()
	for _, s := range items {
		if !s.Untyped() && !isArray(s) {
			return scope.Scalar{}, b.Errorf(s.At, scope.StateMismatch,
				"ARRAY types %s and %s cannot be matched", s.Type(), array)
		}
	}
	var list []expr.Expr
	var err error
	if to == nil {
		if list, _, err = b.Unify(items, at); err != nil {
			return scope.Scalar{}, err
		}
	} else {
		for _, s := range items {
			e, err := b.CoerceImplicit(b.NetworkText(s, *to), *to)
			if err != nil {
				return scope.Scalar{}, err
			}
			list = append(list, e)
		}
	}
	var out *scope.Scalar
	for part := range slices.Chunk(list, fn.MaxArgs) {
		args := make([]scope.Scalar, len(part))
		for i, e := range part {
			args[i] = scope.Scalar{Expr: e, At: at}
		}
		s, err := b.Apply(at, "ARRAY[][]", args...)
		if err == nil && out != nil {
			s, err = b.Apply(at, "||", *out, s)
		}
		if err != nil {
			return scope.Scalar{}, err
		}
		out = &s
	}
	return *out, nil
}

// subscriptsOf returns the leading subscripts of an indirection path.
func subscriptsOf(path []ast.Node) (out []*ast.A_Indices) {
	for _, n := range path {
		i, ok := n.(*ast.A_Indices)
		if !ok {
			break
		}
		out = append(out, i)
	}
	return out
}

// subscripts binds a[1][2] and a[1:2][2:3]. If any subscript is a slice, a single index n means
// 1:n.
func (b *Binder) subscripts(
	s scope.Scalar, list []*ast.A_Indices, at int, c *Context,
) (scope.Scalar, error) {
	hasSlice := slices.ContainsFunc(list, func(i *ast.A_Indices) bool { return i.IsSlice })
	args := []scope.Scalar{s}
	for _, i := range list {
		if hasSlice {
			least := int32(math.MinInt32)
			if !i.IsSlice {
				least = 1
			}
			lo, err := b.subscriptBound(i.Lidx, least, at, c)
			if err != nil {
				return scope.Scalar{}, err
			}
			args = append(args, lo)
		}
		hi, err := b.subscriptBound(i.Uidx, math.MaxInt32, at, c)
		if err != nil {
			return scope.Scalar{}, err
		}
		args = append(args, hi)
	}
	if hasSlice {
		return b.Apply(at, "[:][:]", args...)
	}
	out, err := b.Apply(at, "[][]", args...)
	return b.withModifier(out, s), err
}

// subscriptBound binds an index or slice bound. If it is omitted, the result is the constant
// missing.
func (b *Binder) subscriptBound(
	n ast.Node, missing int32, at int, c *Context,
) (scope.Scalar, error) {
	if parse.IsNil(n) {
		return scope.Scalar{Expr: expr.Const{D: value.NewInt4(missing), T: scope.Int4Type}, At: at}, nil
	}
	i, err := b.Expr(n, c)
	if err != nil {
		return i, err
	}
	if i, err = b.CoerceUntyped(i, scope.Int4Type); err != nil {
		return i, err
	}
	e, err := b.CoerceAssign(i, scope.Int4Type)
	return scope.Scalar{Expr: e, At: i.At}, err
}
