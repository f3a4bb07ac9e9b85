package bind

import (
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/value"
)

// typedParam returns parameter n as a constant of type t. If the parameter's type is still unknown,
// it is inferred from t. Otherwise the parameter is cast to t.
func (b *binder) typedParam(n int, t value.Type, at int) (expr.Expr, error) {
	if known := b.params[n-1]; known.Kind != value.Null {
		if known.HasUnboundedChar() { // the value has its trailing spaces
			known = withElement(known, textType)
		}
		c, err := b.paramConst(n, known, at)
		if err != nil {
			return nil, err
		}
		return b.castTo(scalar{expr: c, at: at}, t, true)
	}
	if !isStorable(t) {
		return nil, b.unsupported(at, "a parameter of type record is", "Give it a type: $1::text.")
	}
	paramType := t
	if !t.HoldsRows() && !t.Read() && t.ElemType().Spelling() == 0 { // a parameter has no modifier
		paramType = value.Type{Kind: t.Kind, Elem: t.Elem}
	}
	b.params[n-1] = paramType
	c, err := b.paramConst(n, paramType, at)
	if err != nil || b.rules.Has(legacy.ParameterSkipsModifier) ||
		t.Kind != value.Numeric && t.Elem != value.Numeric {
		return c, err
	}
	return b.castTo(scalar{expr: c, at: at}, t, true) // the same cast as at execution
}

// paramConst returns the value of parameter n as a constant of type t. It is NULL if the statement
// is only being described.
func (b *binder) paramConst(n int, t value.Type, at int) (expr.Expr, error) {
	c := expr.Const{T: t}
	if b.opts.Args == nil {
		return c, nil
	}
	if n > len(b.opts.Args) {
		return nil, b.errorf(at, stateNoParameter, "there is no parameter $%d", n)
	}
	if c.D = b.opts.Args[n-1]; b.rules.Has(legacy.JSONBLosesZeros) {
		c.D = c.D.TrimJSON()
	}
	if !c.D.IsNull() && c.D.Kind != t.Kind {
		return nil, b.errorf(at, stateMismatch, "parameter $%d is of type %s but was given %s", n, t,
			value.Type{Kind: c.D.Kind})
	}
	if !b.rules.WideNumerics() && c.D.HasWideNumeric() {
		return nil, b.positioned(at, value.ErrWideNumeric)
	}
	if err := b.checkFinite(c.D); err != nil {
		return nil, b.positioned(at, err)
	}
	return c, nil
}
