package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

// evaluator evaluates an expression over the chunks of one worker.
type evaluator struct {
	*worker
	expr  expr.Expr
	prog  *expr.Program
	name  string // identifies the expression in errors
	reads []int
	bufs  []*value.Vec
	in    batch.Batch
	rows  []int32

	fixed *fixedPoint // nil if the expression is not arithmetic on numerics
	decs  []value.Decimal

	// special has the value of constant in place of its column.
	special  *evaluator
	constant *value.Vec
}

func newEvaluator(w *worker, e expr.Expr, name string) *evaluator {
	prog, err := expr.Compile(e)
	must(err)
	reads := expr.Columns(e)
	eval := &evaluator{
		worker: w, expr: e, prog: prog, name: name, reads: reads,
		bufs: make([]*value.Vec, len(reads)),
	}
	if _, call := e.(*expr.Call); call {
		eval.fixed = fixedPointOf(e)
	}
	return eval
}

// at returns the value for each row in sel, which is ascending. The result is valid until the next
// call.
func (e *evaluator) at(c *chunk, sel []int32) *value.Vec {
	if e.fixed != nil && e.fixed.eval(c, sel) {
		return e.fixed.numerics(e.prog.Type(), &e.decs)
	}
	if special := e.specialised(c); special != nil {
		return special.at(c, sel)
	}
	e.in.Len, e.in.Cols = len(sel), operator.Resize(e.in.Cols, len(c.cols))
	for k, i := range e.reads {
		e.in.Cols[i] = c.cols[i].narrow(c.n, sel, &e.rows).flat(&e.bufs[k])
	}
	v, errs := e.prog.Eval(&e.in, e.ctx.Env)
	if len(errs) > 0 && errs[0].Err.Fields != nil {
		must(errs[0].Err)
	} else if len(errs) > 0 {
		must(engine.ScalarError(errs[0].Err.SQLState, e.name))
	}
	return v
}

// specialised returns an evaluator for which a long value that is repeated in all rows of a chunk
// is a constant, and so is not copied. It returns nil if there is none.
func (e *evaluator) specialised(c *chunk) *evaluator {
	for _, i := range e.reads {
		v := c.cols[i].vec
		if !slices.Contains(e.repeated, v) || (column{vec: v}).longest() < longValue {
			continue
		}
		if v != e.constant {
			e.constant = v
			e.special = newEvaluator(e.worker, expr.Rewrite(e.expr, func(x expr.Expr) expr.Expr {
				if col, ok := x.(expr.Column); ok && col.Index == i {
					return expr.Const{D: v.Datum(0), T: col.T}
				}
				return x
			}), e.name)
		}
		return e.special
	}
	return nil
}

func (x *execution) project(n *plan.Project, only []restriction, out *stage) {
	only = remap(only, func(i int) (int, bool) {
		col, ok := widened(n.Exprs[i]).(expr.Column)
		return col.Index, ok && col.T.Kind.Class() == n.Exprs[i].Type().Kind.Class()
	})
	x.produce(n.Input, only, x.stage(func(w *worker) consumer {
		p := &projection{ctx: w.ctx, exprs: n.Exprs, next: out.on(w), step: chunkRows}
		p.evals, p.out.cols = make([]*evaluator, len(n.Exprs)), make([]column, len(n.Exprs))
		for i, e := range n.Exprs {
			if _, plain := e.(expr.Column); plain {
				continue
			}
			if p.evals[i] = newEvaluator(w, e, n.Names[i]); e.Type().Kind.Class() == value.ClassBytes {
				p.step = 1
			}
		}
		return p.add
	}))
}

// projection is a Project as one worker evaluates it.
type projection struct {
	ctx   *operator.Context
	exprs []expr.Expr
	evals []*evaluator // nil for a plain column
	next  consumer
	// step is the number of rows that are evaluated at once. If expressions make variable-length
	// values, it starts at 1 and grows while they are short.
	step int
	some selection
	out  chunk
}

func (p *projection) add(c *chunk) {
	for lo := 0; lo < c.n; {
		n := min(p.step, c.n-lo)
		p.some.visit(c, identity[lo:lo+n], p.evaluate)
		lo += n
	}
}

func (p *projection) evaluate(c *chunk) {
	made, held := 0, p.ctx.Held
	for i, eval := range p.evals {
		if eval == nil {
			p.out.cols[i] = c.cols[p.exprs[i].(expr.Column).Index]
			continue
		}
		v := eval.at(c, identity[:c.n])
		if p.out.cols[i] = (column{vec: v}); v.Offs != nil {
			made += int(v.Offs[c.n] - v.Offs[0])
			p.ctx.Held = held + int64(made) // the later columns and operators reserve on top of it
		}
	}
	p.step, p.out.n = min(8*p.step, rowsWithin(made/c.n)), c.n
	p.next(&p.out)
	p.ctx.Held = held
	if made > chunkBytes { // which would stay in memory uncounted
		clear(p.out.cols)
	}
}
