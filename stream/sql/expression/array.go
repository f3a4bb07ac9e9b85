package expression

import (
	"math"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// array binds ARRAY[a, b, ...]. to is the target type of an enclosing cast, or nil.
func (b *Binder) array(e *ast.ArrayExpr, to *value.Type, c *Context) (scope.Scalar, error) {
	at := e.Location()
	items, err := b.elements(e, to, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if !b.Options.Former && slices.ContainsFunc(items, isArray) {
		return b.nestedArray(items, to, at)
	}
	for _, s := range items {
		if s.Type().Kind == value.Array {
			return scope.Scalar{}, b.Unsupported(s.At, "arrays of more than one dimension are", "Use jsonb.")
		}
		if s.Type().Kind == value.Record {
			return scope.Scalar{}, b.Unsupported(s.At, "arrays of rows are", "Use jsonb.")
		}
	}
	if len(items) == 0 && to == nil {
		e := b.Errorf(at, "42P18", "cannot determine type of empty array")
		e.Hint = "Explicitly cast to the desired type, for example ARRAY[]::integer[]."
		return scope.Scalar{}, e
	}
	var elems []expr.Expr
	var t value.Type
	if to != nil {
		t = to.ElemType()
		elems = make([]expr.Expr, len(items))
		for i, s := range items {
			if s, err = b.CoerceUntyped(s, t); err != nil {
				return scope.Scalar{}, err
			}
			if elems[i], err = b.CastTo(b.NetworkText(s, t), t, true); err != nil {
				return scope.Scalar{}, err
			}
		}
	} else if elems, t, err = b.Unify(items, at); err != nil {
		return scope.Scalar{}, err
	}
	return b.arrayOf(elems, t, at)
}

// arrayOf builds an array of elements of type t. The result is a constant if all elements are.
func (b *Binder) arrayOf(elems []expr.Expr, t value.Type, at int) (scope.Scalar, error) {
	ds := make([]value.Datum, len(elems))
	constant := true
	for i, e := range elems {
		k, ok := e.(expr.Const)
		constant = constant && ok
		ds[i] = k.D
	}
	if constant && len(ds) <= value.MaxArrayLen {
		return scope.Scalar{Expr: expr.Const{D: value.NewArray(t, ds), T: value.ArrayOf(t)}, At: at}, nil
	}
	var out *scope.Scalar
	for lo := 0; lo < len(elems); lo += fn.MaxArgs {
		var part []scope.Scalar
		for _, e := range elems[lo:min(lo+fn.MaxArgs, len(elems))] {
			part = append(part, scope.Scalar{Expr: e, At: at})
		}
		s, err := b.Apply(at, "ARRAY[]", part...)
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

// indirection binds a[i], a[i:j], jsonb subscripts and field selections.
func (b *Binder) indirection(e *ast.A_Indirection, c *Context) (scope.Scalar, error) {
	if s, ok, err := b.Functions.SetField(e, c); ok {
		return s, err
	}
	return b.applyIndirection(e.Arg, e.Indirection.Items, startOf(e), c)
}

// startOf returns the byte offset of an indirection, which the grammar does not always record.
func startOf(e *ast.A_Indirection) int {
	if at := e.Location(); at > 0 {
		return at
	}
	return e.Arg.Location()
}

// applyIndirection binds arg and applies a path of subscripts and field selections to it, from left
// to right.
func (b *Binder) applyIndirection(
	arg ast.Node, path []ast.Node, at int, c *Context,
) (scope.Scalar, error) {
	s, err := b.Expr(arg, c)
	for len(path) > 0 {
		if err != nil {
			return scope.Scalar{}, err
		}
		if s.Type().Kind == value.Array && !b.Options.Former {
			if several := subscriptsOf(path); len(several) > 1 {
				s, err = b.subscripts(s, several, at, c)
				path = path[len(several):]
				continue
			}
		}
		n := path[0]
		path = path[1:]
		if name, ok := n.(*ast.String); ok {
			s, err = b.field(s, name.SVal, at)
			continue
		}
		idx, ok := n.(*ast.A_Indices)
		if !ok {
			return scope.Scalar{}, b.noExpansion(at)
		}
		switch s.Type().Kind {
		case value.Array:
			s, err = b.subscript(s, idx, at, c)
		case value.JSONB:
			s, err = b.jsonSubscript(s, idx, at, c)
		default:
			return scope.Scalar{}, b.Errorf(at, scope.StateMismatch,
				"cannot subscript type %s because it does not support subscripting", s.Type())
		}
	}
	return s, err
}

// subscript binds one subscript or slice of an array. Omitted slice bounds default to those of the
// array.
func (b *Binder) subscript(
	s scope.Scalar, idx *ast.A_Indices, at int, c *Context,
) (scope.Scalar, error) {
	hi, err := b.subscriptBound(idx.Uidx, math.MaxInt32, at, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if !idx.IsSlice {
		out, err := b.Apply(at, "[]", s, hi)
		return b.withModifier(out, s), err
	}
	least := int32(math.MinInt32)
	if b.Options.Former {
		least = 1
	}
	lo, err := b.subscriptBound(idx.Lidx, least, at, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(at, "[:]", s, lo, hi)
}

// withModifier gives an array element the type modifier of its array.
func (b *Binder) withModifier(out, array scope.Scalar) scope.Scalar {
	if call, ok := out.Expr.(*expr.Call); ok && array.Type().Precision > 0 {
		out.Expr = &expr.Call{Fn: call.Fn, Args: call.Args, T: array.Type().ElemType()}
	}
	return out
}

// quantifiedArray binds x op ANY (array) and x op ALL (array).
func (b *Binder) quantifiedArray(e *ast.A_Expr, c *Context) (scope.Scalar, error) {
	l, r, err := b.operands(e, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if l, r, err = b.EnumQuantified(scope.LastPart(e.Name), l, r); err != nil {
		return scope.Scalar{}, err
	}
	if l, r, err = b.Quantified(scope.LastPart(e.Name), l, r); err != nil {
		return scope.Scalar{}, err
	}
	fn, casts,
		err := library.ResolveArray(scope.LastPart(e.Name), e.Kind == ast.AEXPR_OP_ALL, l.Type(),
		r.Type())
	if err != nil {
		return scope.Scalar{}, b.At(e.Location(), err)
	}
	if op := scope.LastPart(e.Name); slices.Contains([]string{"=", "<>", "<", "<=", ">", ">="}, op) {
		args, err := b.ElementOperands([]scope.Scalar{l, r}, casts, scope.BoolType)
		if err != nil {
			return scope.Scalar{}, err
		}
		l, r = args[0], args[1]
	}
	x, err := b.CoerceImplicit(l, casts[0])
	if err != nil {
		return scope.Scalar{}, err
	}
	list, err := b.CoerceImplicit(r, casts[1])
	if err != nil {
		return scope.Scalar{}, err
	}
	fn = b.Variant(fn, l.Type(), r.Type())
	call := &expr.Call{Fn: fn, Args: []expr.Expr{x, list}, T: scope.BoolType}
	return scope.Scalar{Expr: call, At: e.Location()}, nil
}

// splitSubscripts converts a column reference in which the grammar has included subscripts to an
// indirection. It returns nil if there are no subscripts.
func splitSubscripts(ref *ast.ColumnRef) *ast.A_Indirection {
	for i, f := range ref.Fields.Items {
		if _, ok := f.(*ast.A_Indices); ok {
			base := ast.NewColumnRef(ref.Fields.Items[:i]...)
			base.SetLocation(ref.Location())
			rest := ast.NewNodeList(ref.Fields.Items[i:]...)
			return ast.NewA_Indirection(base, rest, ref.Location())
		}
	}
	return nil
}
