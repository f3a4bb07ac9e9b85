package engine

import (
	"fmt"
	"math"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/compile"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/operator"
	"weir/stream/plan"
)

// Linear is a stateless query over one relation, which maps changes of the relation directly to
// changes of the query's result. It is not safe for concurrent use.
type Linear struct {
	prog    *compile.Program
	scan    *plan.Scan
	visible []int
}

// NewLinear compiles a stateless query. It rejects a query that joins, groups, sorts, reads several
// relations or calls now(), with an error for which IsUnsupported is true.
func NewLinear(p plan.Node) (*Linear, error) {
	p = plan.Uncorrected(unordered(p))
	l, at := &Linear{}, p
	for l.scan == nil {
		for _, e := range at.Scalars() {
			if readsNow(e) {
				return nil,
					&compile.Unsupported{Message: "the query calls now(), so its result changes with time"}
			}
		}
		switch in := at.Children(); {
		case len(in) == 1:
			at = in[0]
		default:
			scan, ok := at.(*plan.Scan)
			if !ok {
				return nil, &compile.Unsupported{Message: "the query must read exactly one relation"}
			}
			l.scan = scan
		}
	}
	var err error
	if l.prog, err = compile.Compile(p); err != nil {
		return nil, err
	}
	if l.prog.Sort != nil || len(l.prog.Circuit.States()) > 0 {
		return nil, &compile.Unsupported{Message: "the query does more than filter and project rows"}
	}
	l.visible = plan.Visible(l.prog.Fields)
	return l, nil
}

// unordered removes a Sort that the query only implies, such as the insertion order of a table
// without a primary key. Changes are delivered in their own order.
func unordered(p plan.Node) plan.Node {
	s, ok := p.(*plan.Sort)
	if ok && (s.Implied ||
		s.Limit < 0 && s.Offset == 0 && len(s.Keys) == 1 && s.Schema()[s.Keys[0].Col].Hidden) {
		return s.Input
	}
	return p
}

func readsNow(e expr.Expr) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		found = found || ok && c.Fn == times.NowFunc
		return !found
	})
	return found
}

// Relation returns the id of the relation that the query reads.
func (l *Linear) Relation() uint32 { return l.scan.Relation }

// Step maps rows of the relation, given in the row space of the definition def, to the visible
// columns of the result. It preserves the order of rows, and adds no ordinals if the query expands
// one row into several. Only the limits and the Watch of env are used.
//
// Like SELECT, Step fails with the first scalar error of an inserted row. It can also fail with
// ErrTooManyRows.
func (l *Linear) Step(def *catalog.Relation, rows *batch.Batch, env Env) (
	out *batch.Batch, err error,
) {
	ctx := &operator.Context{
		Env:    fn.Env{Meter: fn.NewMeter(env.CallWork, math.MaxInt64), Limits: env.Limits},
		Errors: operator.NewErrors(), MaxRows: env.MaxRows, Rules: env.Rules, Watch: env.Watch,
	}
	if env.Watch != nil {
		ctx.Env.Limits = env.Limits.Reserving(ctx.Hold)
		ctx.Env.Interrupt, ctx.Env.Meter = ctx.CheckInterrupt, ctx.Env.Meter.Polling(ctx.CheckInterrupt)
	}
	defer func() {
		switch r := recover().(type) {
		case nil:
		case operator.TooManyRows:
			if out, err = nil, ErrTooManyRows; ctx.Env.Meter.Out() {
				err = fn.ErrWork
			}
		case operator.Interrupted:
			out, err = nil, r.Err
		case invariant.Fault:
			panic(r)
		default: // the panic affects only this query
			out, err = nil, fmt.Errorf("the query met an internal error: %v", r)
		}
	}()
	in := operator.Delta{Rows: rows}
	if keep := columnsSince(def, l.scan.Version); keep != nil {
		in.Rows = rows.Project(keep)
	}
	d, _ := l.prog.Circuit.Step(ctx, func(uint32) operator.Delta { return in })
	if errs := ctx.Errors.Rows(); errs != nil {
		if fault := FirstError(errs.Consolidate()); fault != nil {
			return nil, ctx.Errors.Explain(fault)
		}
	}
	if d.Rows == nil {
		return &batch.Batch{}, nil
	}
	return d.Rows.Project(l.visible), nil
}
