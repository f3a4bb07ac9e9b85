package expr

import (
	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// NewLet returns an expression that evaluates a volatile operand once, for a body that refers to it
// in several places through LetValue(id, ...). It is represented as a call with the arguments (id,
// operand, body), so code that walks or encodes expressions needs no special case. No Let nested in
// the body may have the same id.
func NewLet(id int64, operand, body Expr) Expr {
	return &Call{Fn: volatile.Let, Args: []Expr{letID(id), operand, body}, T: body.Type()}
}

// LetValue returns a reference to the operand of the enclosing Let with the given id.
func LetValue(id int64, t value.Type) Expr {
	return &Call{Fn: volatile.LetValue, Args: []Expr{letID(id)}, T: t}
}

// MaxLetID returns the greatest id of a Let in e, or 0.
func MaxLetID(e Expr) (id int64) {
	Walk(e, func(e Expr) bool {
		if c, ok := e.(*Call); ok && c.Fn == volatile.Let {
			id = max(id, c.Args[0].(Const).D.I)
		}
		return true
	})
	return id
}

func letID(id int64) Expr { return Const{D: value.NewInt8(id), T: value.Of(value.Int8)} }

// letBody returns the body of a Let with operand substituted for its LetValue references.
func letBody(let *Call, operand Expr) Expr {
	return Rewrite(let.Args[2], func(e Expr) Expr {
		c, ok := e.(*Call)
		if ok && c.Fn == volatile.LetValue && c.Args[0] == let.Args[0] && c.T == operand.Type() {
			return operand
		}
		return e
	})
}

func evalLet(let *Call, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	d, err := EvalRow(let.Args[1], row, env)
	if err != nil {
		return value.NullDatum, err
	}
	Walk(let.Args[2], func(Expr) bool { // substitution also visits branches that are not taken
		env.Meter.Calls(1)
		return true
	})
	return EvalRow(letBody(let, Const{D: d, T: let.Args[1].Type()}), row, env)
}

func checkLet(e *Call) *value.Error {
	ok := e.Fn == volatile.LetValue && len(e.Args) == 1 ||
		e.Fn == volatile.Let && len(e.Args) == 3 && fn.ShapeOf(e.Args[2].Type()) == fn.ShapeOf(e.T)
	if ok {
		id, constant := e.Args[0].(Const)
		ok = constant && id.D.Kind == value.Int8
	}
	if !ok {
		return fn.Malformed("%s with %d arguments to %s", e.Fn, len(e.Args), e.T)
	}
	return nil
}
