package bind

import (
	"math"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

func isArray(s scalar) bool { return s.typ().Kind == value.Array }

// elements binds the elements of ARRAY[...]. The target type of an enclosing cast also applies to
// nested array constructors.
func (b *binder) elements(e *ast.ArrayExpr, to *value.Type, c *exprContext) ([]scalar, error) {
	if b.rules.Has(legacy.ArraysHaveOneDimension) {
		return b.exprs(e.Elements, c)
	}
	var out []scalar
	for _, n := range Items(e.Elements) {
		var s scalar
		var err error
		if inner, ok := b.bare(n).(*ast.ArrayExpr); ok {
			s, err = b.array(inner, to, c)
		} else {
			s, err = b.bindExpr(exprString(n), c)
		}
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// nestedArray builds a multidimensional array from arrays of the same shape. to is as for array.
func (b *binder) nestedArray(items []scalar, to *value.Type, at int) (scalar, error) {
	array := items[slices.IndexFunc(items, isArray)].typ()
	for _, s := range items {
		if !s.untyped() && !isArray(s) {
			return scalar{}, b.errorf(s.at, stateMismatch,
				"ARRAY types %s and %s cannot be matched", s.typ(), array)
		}
	}
	var list []expr.Expr
	var err error
	if to == nil {
		if list, _, err = b.unify(items, at); err != nil {
			return scalar{}, err
		}
	} else {
		for _, s := range items {
			e, err := b.coerceImplicit(b.networkText(s, *to), *to)
			if err != nil {
				return scalar{}, err
			}
			list = append(list, e)
		}
	}
	var out *scalar
	for part := range slices.Chunk(list, fn.MaxArgs) {
		args := make([]scalar, len(part))
		for i, e := range part {
			args[i] = scalar{expr: e, at: at}
		}
		s, err := b.apply(at, "ARRAY[][]", args...)
		if err == nil && out != nil {
			s, err = b.apply(at, "||", *out, s)
		}
		if err != nil {
			return scalar{}, err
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
func (b *binder) subscripts(
	s scalar, list []*ast.A_Indices, at int, c *exprContext,
) (scalar, error) {
	hasSlice := slices.ContainsFunc(list, func(i *ast.A_Indices) bool { return i.IsSlice })
	args := []scalar{s}
	for _, i := range list {
		if hasSlice {
			least := int32(math.MinInt32)
			if !i.IsSlice {
				least = 1
			}
			lo, err := b.subscriptBound(i.Lidx, least, at, c)
			if err != nil {
				return scalar{}, err
			}
			args = append(args, lo)
		}
		hi, err := b.subscriptBound(i.Uidx, math.MaxInt32, at, c)
		if err != nil {
			return scalar{}, err
		}
		args = append(args, hi)
	}
	if hasSlice {
		return b.apply(at, "[:][:]", args...)
	}
	out, err := b.apply(at, "[][]", args...)
	return b.withModifier(out, s), err
}

// subscriptBound binds an index or slice bound. If it is omitted, the result is the constant
// missing.
func (b *binder) subscriptBound(
	n ast.Node, missing int32, at int, c *exprContext,
) (scalar, error) {
	if parse.IsNil(n) {
		return scalar{expr: expr.Const{D: value.NewInt4(missing), T: int4Type}, at: at}, nil
	}
	i, err := b.bindExpr(n, c)
	if err != nil {
		return i, err
	}
	if i, err = b.coerceUntyped(i, int4Type); err != nil {
		return i, err
	}
	e, err := b.coerceAssign(i, int4Type)
	return scalar{expr: e, at: i.at}, err
}
