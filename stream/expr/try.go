package expr

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// NewTry returns an expression that has the value of cast, or NULL if that raises a data exception.
// operand is the part of cast whose errors must not be caught, so it is evaluated first. Like a
// Let, it is represented as a call.
func NewTry(operand, cast Expr) Expr {
	return &Call{Fn: library.Try, Args: []Expr{operand, cast}, T: cast.Type()}
}

// IsDataException reports whether an SQLSTATE is of class 22, which blames a value.
func IsDataException(state string) bool { return strings.HasPrefix(state, "22") }

func checkTry(e *Call) *value.Error {
	if len(e.Args) != 2 || fn.ShapeOf(e.Args[1].Type()) != fn.ShapeOf(e.T) {
		return fn.Malformed("%s with %d arguments to %s", e.Fn, len(e.Args), e.T)
	}
	return sameFields(e.Args[1:], e.T)
}

func evalTry(e *Call, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	env.Meter.Calls(1)
	if _, err := EvalRow(e.Args[0], row, env); err != nil {
		return value.NullDatum, err
	}
	d, err := EvalRow(e.Args[1], row, env)
	if err != nil && IsDataException(err.SQLState) {
		return value.NullDatum, nil
	}
	return d, err
}

type tryNode struct {
	operand, cast node
	t             value.Type
}

func (t *tryNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, 1)
	defer r.release(r.held)
	t.operand.eval(r, sel, n)
	before, p := len(r.errs), newPicker(n)
	p.from = append(p.from, r.operand(t.cast, sel, n))
	for i := range n {
		if !r.failed.Get(rowAt(sel, i)) {
			p.take(int32(i), i)
		}
	}
	// A row has only its first error, so the new ones are of rows whose operand is valid.
	raised := r.errs[before:]
	r.errs = r.errs[:before]
	for _, e := range raised {
		if IsDataException(e.Err.SQLState) {
			r.failed[e.Row/64] &^= 1 << (e.Row % 64)
		} else {
			r.errs = append(r.errs, e)
		}
	}
	return p.column(r, sel, t.t)
}
