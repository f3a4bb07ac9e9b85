package bind

import (
	"math"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// array binds ARRAY[a, b, ...]. to is the target type of an enclosing cast, or nil.
func (b *binder) array(e *ast.ArrayExpr, to *value.Type, c *exprContext) (scalar, error) {
	at := e.Location()
	items, err := b.elements(e, to, c)
	if err != nil {
		return scalar{}, err
	}
	if !b.rules.Has(legacy.ArraysHaveOneDimension) && slices.ContainsFunc(items, isArray) {
		return b.nestedArray(items, to, at)
	}
	for _, s := range items {
		if s.typ().Kind == value.Array {
			return scalar{}, b.unsupported(s.at, "arrays of more than one dimension are", "Use jsonb.")
		}
		if s.typ().Kind == value.Record && !b.rules.Supports(feature.UserTypes) {
			return scalar{}, b.unsupported(s.at, "arrays of rows are", "Use jsonb.")
		}
	}
	if len(items) == 0 && to == nil {
		e := b.errorf(at, "42P18", "cannot determine type of empty array")
		e.Hint = "Explicitly cast to the desired type, for example ARRAY[]::integer[]."
		return scalar{}, e
	}
	var elems []expr.Expr
	var t value.Type
	if to != nil {
		t = to.ElemType()
		elems = make([]expr.Expr, len(items))
		for i, s := range items {
			if s, err = b.coerceUntyped(s, t); err != nil {
				return scalar{}, err
			}
			if elems[i], err = b.castTo(b.networkText(s, t), t, true); err != nil {
				return scalar{}, err
			}
		}
	} else if elems, t, err = b.unify(items, at); err != nil {
		return scalar{}, err
	}
	return b.arrayOf(elems, t, at)
}

// arrayOf builds an array of elements of type t. The result is a constant if all elements are.
func (b *binder) arrayOf(elems []expr.Expr, t value.Type, at int) (scalar, error) {
	ds := make([]value.Datum, len(elems))
	constant := true
	for i, e := range elems {
		k, ok := e.(expr.Const)
		constant = constant && ok
		ds[i] = k.D
	}
	if constant && len(ds) <= value.MaxArrayLen {
		return scalar{expr: expr.Const{D: value.NewArray(t, ds), T: value.ArrayOf(t)}, at: at}, nil
	}
	var out *scalar
	for lo := 0; lo < len(elems); lo += fn.MaxArgs {
		s, err := b.arrayCall(elems[lo:min(lo+fn.MaxArgs, len(elems))], t, at)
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

// arrayCall builds an array of at most fn.MaxArgs elements of type t.
func (b *binder) arrayCall(elems []expr.Expr, t value.Type, at int) (scalar, error) {
	if t.Kind == value.Record {
		return scalar{expr: hiddenCall("array", value.ArrayOf(t), elems...), at: at}, nil
	}
	var list []scalar
	for _, e := range elems {
		list = append(list, scalar{expr: e, at: at})
	}
	return b.apply(at, "ARRAY[]", list...)
}

// indirection binds a[i], a[i:j], jsonb subscripts and field selections.
func (b *binder) indirection(e *ast.A_Indirection, c *exprContext) (scalar, error) {
	if s, ok, err := b.setField(e, c); ok {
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
func (b *binder) applyIndirection(
	arg ast.Node, path []ast.Node, at int, c *exprContext,
) (scalar, error) {
	s, err := b.bindExpr(arg, c)
	if err != nil {
		return scalar{}, err
	}
	return b.followPath(s, path, at, c)
}

// followPath applies subscripts and field selections to s.
func (b *binder) followPath(
	s scalar, path []ast.Node, at int, c *exprContext,
) (_ scalar, err error) {
	for len(path) > 0 {
		if err != nil {
			return scalar{}, err
		}
		if s.typ().Kind == value.Array && !b.rules.Has(legacy.ArraysHaveOneDimension) {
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
			return scalar{}, b.noExpansion(at)
		}
		switch s.typ().Kind {
		case value.Array:
			s, err = b.subscript(s, idx, at, c)
		case value.JSONB:
			s, err = b.jsonSubscript(s, idx, at, c)
		default:
			return scalar{}, b.errorf(at, stateMismatch,
				"cannot subscript type %s because it does not support subscripting", s.typ())
		}
	}
	return s, err
}

// subscript binds one subscript or slice of an array. Omitted slice bounds default to those of the
// array.
func (b *binder) subscript(
	s scalar, idx *ast.A_Indices, at int, c *exprContext,
) (scalar, error) {
	hi, err := b.subscriptBound(idx.Uidx, math.MaxInt32, at, c)
	if err != nil {
		return scalar{}, err
	}
	if !idx.IsSlice {
		out, err := b.apply(at, "[]", s, hi)
		return b.withModifier(out, s), err
	}
	least := int32(math.MinInt32)
	if b.rules.Has(legacy.ArraysHaveOneDimension) {
		least = 1
	}
	lo, err := b.subscriptBound(idx.Lidx, least, at, c)
	if err != nil {
		return scalar{}, err
	}
	out, err := b.apply(at, "[:]", s, lo, hi)
	if err == nil && b.exactModifiers && s.typ().Kind == value.Array && s.typ().Elem != value.Text &&
		!b.rules.Has(legacy.TableAsLosesModifiers) {
		out.expr = relabel(out.expr, s.typ())
	}
	return out, err
}

// withModifier gives an array element the type modifier of its array.
func (b *binder) withModifier(out, array scalar) scalar {
	if call, ok := out.expr.(*expr.Call); ok &&
		(array.typ().Precision > 0 || array.typ().HasWideModifier()) {
		out.expr = &expr.Call{Fn: call.Fn, Args: call.Args, T: array.typ().ElemType()}
	}
	return out
}

// quantifiedArray binds x op ANY (array) and x op ALL (array).
func (b *binder) quantifiedArray(e *ast.A_Expr, c *exprContext) (scalar, error) {
	l, r, err := b.operands(e, c)
	if err != nil {
		return scalar{}, err
	}
	if l, r, err = b.enumQuantified(LastPart(e.Name), l, r); err != nil {
		return scalar{}, err
	}
	if l, r, err = b.quantifiedOperands(LastPart(e.Name), l, r); err != nil {
		return scalar{}, err
	}
	fn, casts,
		err := library.ResolveArray(LastPart(e.Name), e.Kind == ast.AEXPR_OP_ALL, l.typ(),
		r.typ())
	if err != nil {
		return scalar{}, b.positioned(e.Location(), err)
	}
	if op := LastPart(e.Name); slices.Contains([]string{"=", "<>", "<", "<=", ">", ">="}, op) {
		args, err := b.elementOperands([]scalar{l, r}, casts, boolType)
		if err != nil {
			return scalar{}, err
		}
		l, r = args[0], args[1]
	}
	x, err := b.coerceImplicit(l, casts[0])
	if err != nil {
		return scalar{}, err
	}
	list, err := b.coerceImplicit(r, casts[1])
	if err != nil {
		return scalar{}, err
	}
	fn = b.variant(fn, l.typ(), r.typ())
	call := &expr.Call{Fn: fn, Args: []expr.Expr{x, list}, T: boolType}
	b.extend(call)
	return scalar{expr: call, at: e.Location()}, nil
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
