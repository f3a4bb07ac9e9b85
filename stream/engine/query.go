package engine

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/circuit"
	"weir/stream/compile"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// ErrTooManyRows is the rejection of a query that reads or makes more than Env.MaxRows rows;
// SQLSTATE 54000.
var ErrTooManyRows = errors.New("the query reads or produces more rows than the limit allows")

// ErrTooManyBytes is the rejection of a metered query with an operator beyond its limit of bytes.
var ErrTooManyBytes = value.Errorf(value.StateTooLarge,
	"an intermediate result of the statement exceeds the limit of %d MiB",
	operator.MaxOperatorBytes>>20)

// ErrTooManyRounds is the rejection of a recursive query that does not settle; SQLSTATE 54001.
var ErrTooManyRounds = errors.New("recursive query takes too many rounds")

// QueryRounds is Env.MaxRounds for ad hoc queries. A view has fewer.
const QueryRounds = 1_000_000

// Query is Answer with its rows one by one.
func (e *Engine) Query(p plan.Node, env Env) (*Rows, error) {
	a, err := e.Answer(p, env)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	return a.Rows(), nil
}

// Answer evaluates a plan once. It changes nothing and may run beside a step under way. The caller
// must close the answer if env.Vectorized can spill.
func (e *Engine) Answer(p plan.Node, env Env) (res *Answer, err error) {
	if env.Calls == nil {
		env.Calls = env.ownMeter()
	}
	defer func() {
		switch r := recover().(type) {
		case nil:
		case operator.TooManyRows:
			if res, err = nil, ErrTooManyRows; env.Calls.Out() {
				err = fn.ErrWork
			}
		case operator.TooManyRounds:
			res, err = nil, fmt.Errorf("%w: the limit is %d", ErrTooManyRounds,
				cmp.Or(env.MaxRounds, plan.MaxRounds))
		case operator.TooManyDuplicates:
			res, err = nil, batch.ErrTooManyDuplicates
		case operator.Interrupted:
			res, err = nil, r.Err
		default: // a query changes nothing: what breaks costs the query
			res, err = nil, &value.Error{
				SQLState: "XX000",
				Msg:      fmt.Sprintf("the query met an internal error: %v", invariant.Contain(r)),
			}
		}
		if errors.Is(err, ErrTooManyRows) && env.Budget.Within(env.MaxRows) != env.MaxRows {
			env.Budget.Spent = true // with more of it there might be an answer
		}
	}()
	if env.Seeks {
		return e.planned(p, env)
	}
	p = e.lookUpJoins(p, env)
	if env.vectorizes(p) {
		return e.runVectorized(p, &env)
	}
	return e.query(p, env)
}

// ownMeter returns a meter that limits each call, but not their total.
func (env *Env) ownMeter() *fn.Meter {
	patterns := env.Replayed && !env.Rules.Has(legacy.UnmeteredPatterns)
	return fn.NewMeter(env.CallWork, math.MaxInt64).WithPatterns(patterns)
}

// pay makes the budget of a query pay for what its operators put out.
func (env *Env) pay(c *circuit.Circuit, ctx *operator.Context) {
	if env.Budget == nil {
		return
	}
	inner := int64(0)
	c.Observe = func(_ int, out operator.Delta) {
		n := ctx.Count(out.Rows) + ctx.Inner - inner
		if inner = ctx.Inner; !env.Budget.Take(n) {
			panic(operator.TooManyRows{})
		}
		ctx.MaxRows = env.Budget.Within(env.MaxRows)
	}
}

// context returns the context for the operators of a query.
func (env *Env) context() *operator.Context {
	ctx := &operator.Context{
		Env:    fn.Env{Now: env.BlockTime, Clock: env.Clock, Meter: env.Calls},
		Errors: operator.NewErrors(), MaxRows: env.Budget.Within(env.MaxRows), Rules: env.Rules,
		Watch: env.Watch, MaxRounds: env.MaxRounds,

		NullForFailedAggregates: env.Replayed && env.Rules.Has(legacy.FailedMatchAggregateIsNull),
	}
	// Polling would divide the work of a metered query differently, and its meter outlives it.
	if env.limit(ctx); env.Watch != nil && env.Budget == nil {
		ctx.Env.Interrupt = ctx.CheckInterrupt
		env.Calls.Polling(ctx.CheckInterrupt)
	}
	return ctx
}

// query evaluates a plan in one step of a new circuit, and then applies its Sort.
func (e *Engine) query(p plan.Node, env Env) (*Answer, error) {
	prog, err := compile.Compile(p)
	if err != nil {
		return nil, err
	}
	ctx := env.context()
	in, err := e.inputs(ctx, p, prog, env)
	if err != nil {
		return nil, err
	}
	if env.Budget.Meters() {
		ctx.Cost.MaxBytes, ctx.TooMuch = max(1, env.Budget.Bytes), env.Budget.Left+1
		ctx.Errors.ChargeTo(ctx)
		defer func() {
			if ctx.Cost.TooLarge {
				env.Budget.Charge(ctx.Cost.Work, ctx.Cost.Bytes)
				panic(operator.Interrupted{Err: ErrTooManyBytes})
			}
			env.Budget.Spent = env.Budget.Spent || ctx.Cost.Exceeded
			env.Budget.Charge(ctx.Cost.Work, ctx.Cost.Bytes)
		}()
	}
	env.pay(prog.Circuit, ctx)
	if env.profile != nil {
		env.observe(prog.Circuit)
	}
	for _, id := range prog.Inputs {
		if ctx.Watch != nil && in[id].Rows != nil {
			ctx.Held += in[id].Rows.Size()
		}
	}
	out, _ := prog.Circuit.Step(ctx, func(id uint32) operator.Delta { return in[id] })
	res := answerWith(prog.Fields)
	res.Types, res.Executor = prog.Circuit.Types(), Circuit
	if errs := ctx.Errors.Rows(); errs != nil {
		errs = errs.Consolidate()
		for i := range errs.Len {
			res.Errors += errs.Weight(i)
		}
		res.Fault = ctx.Errors.Explain(FirstError(errs))
	}
	return res, res.collect(ctx, out.Rows, prog.Sort)
}

// inputs reads what a query needs of each relation.
func (e *Engine) inputs(ctx *operator.Context, p plan.Node, prog *compile.Program, env Env) (
	map[uint32]operator.Delta, error,
) {
	budget := env.Budget.Within(env.MaxRows)
	if budget == 0 {
		budget = math.MaxInt32
	}
	in, scans := map[uint32]operator.Delta{}, versionsOf(p)
	paths, spans := Paths(p, env.Indexes), []access.Span(nil)
	if env.Indexes != nil {
		spans = access.Spans(p)
	}
	for _, id := range prog.Inputs {
		r := e.rels[id]
		if r == nil {
			return nil, ErrUnknown
		}
		rows, err := e.readNeeded(ctx, r, paths, spans, env, budget)
		if err != nil {
			return nil, err
		}
		budget -= int64(rows.Len)
		in[id] = scans.adapt(id, r, operator.Delta{Rows: emptyOr(rows), Marks: e.queryMarks(r, env)})
	}
	return in, nil
}

// readNeeded reads what a query needs of one relation, row by row. More than budget rows are an
// error.
func (e *Engine) readNeeded(
	ctx *operator.Context, r *relation, paths []access.Path, spans []access.Span, env Env,
	budget int64,
) (*batch.Batch, error) {
	if r.def.Stored() {
		return e.readPaths(ctx, r, paths, env, budget)
	}
	return e.readLog(ctx, r, offsets(spans, r.def.ID), env, budget)
}

// Decode reads the rows of a table or view with lo <= key < hi into a batch.
func (e *Engine) Decode(relation uint32, from state.Reader, lo, hi []byte) *batch.Batch {
	return e.DecodeSized(relation, from, lo, hi, 0)
}

// DecodeSized is Decode with room for the expected number of rows.
func (e *Engine) DecodeSized(
	relation uint32, from state.Reader, lo, hi []byte, expected int,
) *batch.Batch {
	r := e.rels[relation]
	b := batch.NewBuilder(r.types, expected)
	from.Scan(lo, hi, func(_, entry []byte) bool {
		r.add(b, entry)
		return true
	})
	rows := b.Batch()
	if !slices.ContainsFunc(rows.Weights, func(w int64) bool { return w != 1 }) {
		rows.Weights = nil
	}
	return rows
}

// FirstError is the first scalar error of a query's error rows in canonical order, so that it
// does not depend on the order of evaluation; nil if there is none.
func FirstError(errs *batch.Batch) *value.Error {
	best, at := []byte(nil), -1
	for i := range errs.Len {
		if errs.Weight(i) <= 0 {
			continue
		}
		key := row.AppendKey(nil, errs.Cols[:4], i)
		if at < 0 || bytes.Compare(key, best) < 0 {
			best, at = key, i
		}
	}
	if at < 0 {
		return nil
	}
	return ScalarError(string(errs.Cols[2].Text(at)), string(errs.Cols[1].Text(at)))
}

// ScalarError returns the error of a query in which the named expression has failed.
func ScalarError(sqlState, expression string) *value.Error {
	msg := value.StateMessage(sqlState)
	if expression != "?column?" { // which says nothing
		msg += ", in " + operator.CutText(expression, operator.MaxErrorExpression)
	}
	return &value.Error{SQLState: sqlState, Msg: msg}
}

// offsets are those that hold all that any of the spans needs of a log; without spans all.
func offsets(spans []access.Span, log uint32) access.Interval {
	if len(spans) == 0 {
		return access.Interval{From: 0, To: math.MaxInt64}
	}
	n := access.Interval{From: math.MaxInt64, To: -1}
	for i := range spans {
		if s := &spans[i]; s.Relation == log && s.Offset.From <= s.Offset.To {
			n.From, n.To = min(n.From, max(0, s.Offset.From)), max(n.To, s.Offset.To)
		}
	}
	return n
}

// readLog reads the rows of a log at some offsets, and perhaps some behind them; more than budget
// rows are an error.
func (e *Engine) readLog(
	ctx *operator.Context, r *relation, at access.Interval, env Env, budget int64,
) (*batch.Batch, error) {
	var parts []*batch.Batch
	for c := (cursor{offset: at.From - 1}); !c.done && c.offset < at.To; {
		ctx.CheckInterrupt()
		limit := budget
		if env.Budget.Meters() && at.To-budget < c.offset { // the rows behind would be paid for
			limit = at.To - c.offset
		}
		rows, next, err := e.readOn(r, c, env, int(limit))
		if err != nil {
			return nil, err
		}
		parts = append(parts, rows)
		budget -= int64(rows.Len)
		if c = next; budget <= 0 && !c.done && c.offset < at.To {
			return nil, ErrTooManyRows
		}
	}
	return batch.Concat(r.types, parts...), nil
}

func (e *Engine) queryMarks(r *relation, env Env) []int64 {
	switch {
	case r.def.Kind == catalog.History:
		return streamMarks(r, env.BlockTime)
	case len(r.def.Marks()) > 0:
		w, ok := env.Watermarks[r.def.ID]
		if env.WatermarksOf != nil {
			w = env.WatermarksOf(r.def.ID)
			ok = w != nil
		}
		if ok {
			return streamMarks(r, w...)
		}
	}
	return e.marks[r.def.ID]
}
