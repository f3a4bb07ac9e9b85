package expr

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// MaxDepth bounds the nesting of an expression: one level per form, the leaves included.
const MaxDepth = 128

// Check reports whether e is well-formed: known forms and functions, argument and result types
// that fit, column indexes and types within input (nil: not checked), nesting within MaxDepth.
// Its errors are *value.Error.
func Check(e Expr, input []value.Type) error {
	if err := check(e, input, MaxDepth); err != nil {
		return err
	}
	return nil
}

func check(e Expr, input []value.Type, depth int) *value.Error {
	if depth == 0 {
		return value.Errorf(value.StateTooDeep, "expression nests deeper than %d", MaxDepth)
	}
	if e == nil {
		return fn.Malformed("missing operand")
	}
	if err := checkType(e.Type()); err != nil {
		return err
	}
	for _, c := range Children(e) {
		if err := check(c, input, depth-1); err != nil {
			return err
		}
	}
	switch e := e.(type) {
	case Column:
		if input != nil && (e.Index >= len(input) || input[e.Index] != e.T) || e.Index < 0 {
			return fn.Malformed("column %d of type %s", e.Index, e.T)
		}
	case Outer:
		return fn.Malformed("value %d from around it", e.ID)
	case Const:
		return checkConst(e)
	case *Call:
		if e.Fn == volatile.Let || e.Fn == volatile.LetValue {
			return checkLet(e)
		}
		if e.Fn == library.Try {
			return checkTry(e)
		}
		if volatile.Untyped(e.Fn) != nil {
			return checkRoutine(e)
		}
		return checkCall(e)
	case *And:
		return checkArgs(e.Args, value.Bool)
	case *Or:
		return checkArgs(e.Args, value.Bool)
	case *Case:
		return checkCase(e)
	case *Coalesce:
		if err := sameFields(e.Args, e.T); err != nil {
			return err
		}
		return checkArgs(e.Args, fn.ShapeOf(e.T))
	case *Row:
		return checkRow(e)
	case *Field:
		return checkField(e)
	}
	return nil
}

func checkType(t value.Type) *value.Error {
	if t.Validate() != nil {
		return fn.Malformed("type %s", t)
	}
	return nil
}

func checkArgs(args []Expr, k fn.Shape) *value.Error {
	if len(args) == 0 || len(args) > fn.MaxArgs {
		return fn.Malformed("%d operands", len(args))
	}
	for _, a := range args {
		if fn.ShapeOf(a.Type()) != k {
			return fn.Malformed("operand of type %s, not %s", a.Type(), fn.PlainType(k))
		}
	}
	return nil
}

func checkConst(e Const) *value.Error {
	if !e.D.IsNull() && (e.D.Kind != e.T.Kind ||
		e.T.Kind == value.Array && value.ArrayElem(e.D) != e.T.Elem ||
		e.T.Elem == value.Record && !value.ValidArray(e.T.ElemType(), []byte(e.D.S)) ||
		e.T.Kind == value.Record && !value.ValidRecord(e.T, []byte(e.D.S))) {
		return fn.Malformed("constant of kind %s under type %s", e.D.Kind, e.T)
	}
	return nil
}

func checkCall(e *Call) *value.Error {
	f, kinds := library.Find(e.Fn)
	if f == nil {
		return value.Errorf(value.StateUndefined, "function %s does not exist", e.Fn)
	}
	if f.Result != fn.ShapeOf(e.T) || len(kinds) != len(e.Args) {
		return fn.Malformed("%s with %d arguments to %s", e.Fn, len(e.Args), e.T)
	}
	for i, a := range e.Args {
		if fn.ShapeOf(a.Type()) != kinds[i] {
			return fn.Malformed("argument %d of %s has type %s", i, e.Fn, a.Type())
		}
	}
	if len(f.Args) > 0 && fn.ElemOf(f.Args[0]) == value.Record {
		return sameFields(e.WithoutSettings().Args, e.Args[0].Type())
	}
	return nil
}

func checkCase(e *Case) *value.Error {
	if len(e.Whens) != len(e.Thens) {
		return fn.Malformed("CASE with %d WHEN and %d THEN", len(e.Whens), len(e.Thens))
	}
	if err := checkArgs(e.Whens, value.Bool); err != nil {
		return err
	}
	if err := checkArgs(e.Thens, fn.ShapeOf(e.T)); err != nil {
		return err
	}
	if err := sameFields(append(slices.Clone(e.Thens), orNull(e.Else, e.T)), e.T); err != nil {
		return err
	}
	if e.Else != nil && fn.ShapeOf(e.Else.Type()) != fn.ShapeOf(e.T) {
		return fn.Malformed("ELSE of type %s in CASE of type %s", e.Else.Type(), e.T)
	}
	return nil
}
