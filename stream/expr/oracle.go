package expr

import "weir/stream/value"

import (
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
)

// EvalRow evaluates e for one row: the naive evaluator of the oracle and of verifiers. It shares
// nothing with Program but the scalar functions. e must be well-formed (see Check).
func EvalRow(e Expr, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	switch e := e.(type) {
	case Column:
		return row[e.Index], nil
	case Const:
		return e.D, nil
	case *Blob:
		return blobValue.D, nil
	case *Call:
		if e.Fn == volatile.Variable && env.Registers != nil {
			return env.Registers[VariableOf(e)], nil
		}
		if e.Fn == volatile.Let {
			return evalLet(e, row, env)
		}
		if e.Fn == library.Try {
			return evalTry(e, row, env)
		}
		if e.Fn == volatile.Local {
			return row[e.Args[0].(Const).D.I], nil
		}
		if e.Fn == volatile.Compute {
			return evalCompute(e, row, env)
		}
		if e.Fn == volatile.Query {
			return evalOnly(e, row, env)
		}
		return evalCall(e, row, env)
	case *And:
		return evalAnd(e, row, env)
	case *Or:
		return evalOr(e, row, env)
	case *Case:
		return evalCase(e, row, env)
	case *Coalesce:
		return evalCoalesce(e, row, env)
	case *Row:
		return evalRowForm(e, row, env)
	case *Field:
		return evalField(e, row, env)
	}
	return value.NullDatum, value.Errorf(value.StateUnsupported, "unknown expression %T", e)
}

func evalCall(e *Call, row []value.Datum, env fn.Env) (d value.Datum, err *value.Error) {
	if env.Meter.Out() {
		return value.NullDatum, fn.ErrWork
	}
	if env.Meter.Calls(1); env.Meter.IsDetailed() {
		env.Meter.Surcharge(max(weightOf(e), weightScalar))
	}
	frame := env.Stack.Push(len(e.Args))
	defer env.Stack.Pop()
	args, anyNull := frame.Args, false
	for i, a := range e.Args {
		d, err := EvalRow(a, row, env)
		if err != nil {
			return value.NullDatum, err
		}
		args[i] = d
		anyNull = anyNull || d.IsNull()
	}
	f, _ := library.Find(e.Fn)
	if env.Meter.IsDetailed() {
		if rate := argumentRate(f, e); rate > 0 {
			for i := range args {
				env.Meter.Spend(argumentWork(len(args[i].S), rate))
			}
		}
		if f.Work.Product > 0 && !args[0].IsNull() && !args[1].IsNull() {
			env.Meter.Surcharge(searchCalls(len(args[0].S), len(args[1].S)))
		}
		if nested(e) { // no appender is used here
			env.Meter.ParseValues(args...)
			defer func() { env.Meter.ParseValues(d) }()
		}
		if env.Meter.Out() {
			return value.NullDatum, fn.ErrWork
		}
	}
	if anyNull && !f.Nullable {
		return value.NullDatum, nil
	}
	x := &frame.Context
	x.Env, x.Type, x.In, x.Blob = env, e.T, typesOf(f, e.Args), blobOf(e)
	if env.Meter != nil && f.Work != (fn.Work{}) {
		call, fixed := scalarOf(f, e, env.Meter)
		d, units, err := f.Metered(x, call, args, fixed)
		env.Meter.Spend(units)
		env.Meter.Made(int64(len(d.S)))
		return d, err
	}
	if d, err = f.Scalar(x, args); err != nil {
		return value.NullDatum, err
	}
	env.Meter.Made(int64(len(d.S)))
	return d, nil
}

// scalarOf returns the function that evaluates a call for a single row, and its fixed work. A
// detailed meter pays for compiling a pattern even if it is constant.
func scalarOf(f *fn.Form, e *Call, m *fn.Meter) (fn.Scalar, int64) {
	if f.Work.Recompile == 0 || !m.IsDetailed() {
		return f.Scalar, workOf(f, e.Args)
	}
	if consts := constants(e.Args); f.Prepare != nil && consts[1] != nil {
		if call := m.Prepared(f, e.Fn, consts); call != nil {
			return call, f.FixedWork(true)
		}
	}
	return f.Scalar, f.FixedWork(false)
}

func evalAnd(e *And, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	env.Meter.Calls(int64(len(e.Args)))
	unknown := false
	for _, a := range e.Args {
		d, err := EvalRow(a, row, env)
		if err != nil {
			return value.NullDatum, err
		}
		if d.IsNull() {
			unknown = true
		} else if !d.Bool() {
			return value.NewBool(false), nil
		}
	}
	if unknown {
		return value.NullDatum, nil
	}
	return value.NewBool(true), nil
}

func evalOr(e *Or, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	env.Meter.Calls(int64(len(e.Args)))
	unknown := false
	for _, a := range e.Args {
		d, err := EvalRow(a, row, env)
		if err != nil {
			return value.NullDatum, err
		}
		if d.IsNull() {
			unknown = true
		} else if d.Bool() {
			return value.NewBool(true), nil
		}
	}
	if unknown {
		return value.NullDatum, nil
	}
	return value.NewBool(false), nil
}

func evalCase(e *Case, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	env.Meter.Calls(int64(len(e.Whens)))
	for i, w := range e.Whens {
		d, err := EvalRow(w, row, env)
		if err != nil {
			return value.NullDatum, err
		}
		if d.Bool() {
			return EvalRow(e.Thens[i], row, env)
		}
	}
	if e.Else == nil {
		return value.NullDatum, nil
	}
	return EvalRow(e.Else, row, env)
}

func evalCoalesce(e *Coalesce, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	env.Meter.Calls(int64(len(e.Args)))
	for _, a := range e.Args {
		d, err := EvalRow(a, row, env)
		if err != nil || !d.IsNull() {
			return d, err
		}
	}
	return value.NullDatum, nil
}
