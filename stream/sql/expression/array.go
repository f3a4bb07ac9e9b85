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

// array binds ARRAY[a, b, ...]; to is the type that a cast around it asks for, nil if none does.
func (b *Binder) array(e *ast.ArrayExpr, to *value.Type, c *Place) (scope.Scalar, error) {
	at := e.Location()
	items, err := b.elements(e, to, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	if !b.Options.Former && slices.ContainsFunc(items, isArray) {
		return b.nested(items, to, at)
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
			if s, err = b.AsType(s, t); err != nil {
				return scope.Scalar{}, err
			}
			if elems[i], err = b.CastTo(s, t, true); err != nil {
				return scope.Scalar{}, err
			}
		}
	} else if elems, t, err = b.Unify(items, at); err != nil {
		return scope.Scalar{}, err
	}
	return b.arrayOf(elems, t, at)
}

// arrayOf makes an array of elements of type t: a literal if all of them are.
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

// indirection binds a[i], a[i:j], the subscripts of jsonb and the fields of records.
func (b *Binder) indirection(e *ast.A_Indirection, c *Place) (scope.Scalar, error) {
	if s, ok, err := b.Functions.SetField(e, c); ok {
		return s, err
	}
	return b.indirected(e.Arg, e.Indirection.Items, placeOf(e), c)
}

// placeOf is where an indirection begins, which the grammar does not say.
func placeOf(e *ast.A_Indirection) int {
	if at := e.Location(); at > 0 {
		return at
	}
	return e.Arg.Location()
}

// indirected binds what subscripts and names of fields take out of a value, one after the other.
func (b *Binder) indirected(
	arg ast.Node, path []ast.Node, at int, c *Place,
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

// subscript binds one subscript or slice of an array. The ends of a slice that are left out are
// the array's.
func (b *Binder) subscript(
	s scope.Scalar, idx *ast.A_Indices, at int, c *Place,
) (scope.Scalar, error) {
	hi, err := b.position(idx.Uidx, math.MaxInt32, at, c)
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
	lo, err := b.position(idx.Lidx, least, at, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	return b.Apply(at, "[:]", s, lo, hi)
}

// withModifier gives an element the modifier of its array's type.
func (b *Binder) withModifier(out, array scope.Scalar) scope.Scalar {
	if call, ok := out.Expr.(*expr.Call); ok && array.Type().Precision > 0 {
		out.Expr = &expr.Call{Fn: call.Fn, Args: call.Args, T: array.Type().ElemType()}
	}
	return out
}

// overArray binds x op ANY (array) and x op ALL (array).
func (b *Binder) overArray(e *ast.A_Expr, c *Place) (scope.Scalar, error) {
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
	x, err := b.Implicit(l, casts[0])
	if err != nil {
		return scope.Scalar{}, err
	}
	list, err := b.Implicit(r, casts[1])
	if err != nil {
		return scope.Scalar{}, err
	}
	fn = b.Variant(fn, l.Type(), r.Type())
	call := &expr.Call{Fn: fn, Args: []expr.Expr{x, list}, T: scope.BoolType}
	return scope.Scalar{Expr: call, At: e.Location()}, nil
}

// subscripted separates the subscripts that the grammar puts among the parts of a column's name;
// nil if there are none.
func subscripted(ref *ast.ColumnRef) *ast.A_Indirection {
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
