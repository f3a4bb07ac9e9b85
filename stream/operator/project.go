package operator

import (
	"cmp"
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
	"weir/stream/window"
)

// Project computes one expression per output column. A row of which an expression fails leaves
// with the error of the first such expression.
type Project struct {
	stateless
	op    int
	exprs []expr.Expr
	names []string
	progs []*expr.Program
	types []value.Type
	carry []int // per output: the input column whose mark it carries, -1: none
	width int   // input columns
	texts bool  // an expression makes texts: rows are taken some at a time
}

// NewProject returns a projection of an input with width columns; names are those of the output
// columns, for the error relation. carry says for each output of which column it is a function
// that never decreases, so that it carries the column's mark; -1: of none.
func NewProject(
	op int, exprs []expr.Expr, names []string, carry []int, width int,
) (*Project, error) {
	p := &Project{op: op, exprs: exprs, names: names, carry: carry, width: width}
	for _, e := range exprs {
		prog, err := expr.Compile(e)
		if err != nil {
			return nil, err
		}
		p.progs, p.texts = append(p.progs, prog), p.texts || prog.MakesTexts()
		p.types = append(p.types, e.Type())
	}
	return p, nil
}

// Name implements Operator.
func (p *Project) Name() string { return "project" }

// Types implements Operator.
func (p *Project) Types() []value.Type { return p.types }

// Step implements Operator.
func (p *Project) Step(ctx *Context, in []Delta) Delta {
	out := Delta{Marks: p.outMarks(in[0].Marks, ctx.Env)}
	b := in[0].Rows
	if b == nil {
		return out
	}
	if !p.texts || b.Len <= expr.Piece {
		out.Rows = RowsOrNil(p.rows(ctx, b))
		return out
	}
	var parts []*batch.Batch
	made, size, before := int64(0), int64(0), ctx.Reserved.working
	for lo := 0; lo < b.Len; lo += expr.Piece {
		part := p.rows(ctx, b.Slice(lo, min(lo+expr.Piece, b.Len)))
		made += ctx.Count(part)
		ctx.Bound(int(made)) // before the next ones take the memory
		if ctx.Metered() {
			size += part.MeteredBytes()
			ctx.Reserve(size)
		}
		ctx.CheckInterrupt()
		parts = append(parts, part)
	}
	ctx.Allocate(ctx.Reserved.working - before) // the pieces are copied once more
	out.Rows = RowsOrNil(p.joined(b, parts))
	return out
}

// joined puts together what the pieces of b gave. If no row has failed, columns that only pass are
// those of b, and are not copied.
func (p *Project) joined(b *batch.Batch, parts []*batch.Batch) *batch.Batch {
	n := 0
	for _, part := range parts {
		n += part.Len
	}
	if n < b.Len {
		return batch.Concat(p.types, parts...)
	}
	out := &batch.Batch{Len: n, Weights: b.Weights, Ord: b.Ord, AppendOnly: b.AppendOnly}
	one := make([]*batch.Batch, len(parts))
	for j, e := range p.exprs {
		if c, plain := e.(expr.Column); plain && b.Cols[c.Index].Type == p.types[j] {
			out.Cols = append(out.Cols, b.Cols[c.Index])
			continue
		}
		for i, part := range parts {
			one[i] = &batch.Batch{Cols: part.Cols[j : j+1], Len: part.Len}
		}
		out.Cols = append(out.Cols, batch.Concat(p.types[j:j+1], one...).Cols[0])
	}
	return out
}

// rows computes the expressions for some rows.
func (p *Project) rows(ctx *Context, b *batch.Batch) *batch.Batch {
	cols := make([]*value.Vec, len(p.progs))
	var failed []fn.RowError
	var seen value.Bitmap
	size := int64(0)
	for j, prog := range p.progs {
		if c, ok := p.exprs[j].(expr.Const); ok {
			ctx.Reserve(size + int64(b.Len)*int64(len(c.D.S)))
		}
		var errs []fn.RowError
		cols[j], errs = prog.Eval(b, ctx.Env)
		if ctx.Allocate(prog.OwnBytes(cols[j])); ctx.Metered() {
			size += (&batch.Batch{Cols: cols[j : j+1], Len: b.Len}).MeteredBytes()
			ctx.Reserve(size)
		}
		for _, e := range errs {
			if seen.Get(e.Row) {
				continue
			}
			seen.Set(e.Row)
			failed = append(failed, e)
			ctx.Errors.AddError(p.op, p.names[j], e, b)
		}
	}
	res := &batch.Batch{
		Cols: cols, Len: b.Len, Weights: b.Weights, Ord: b.Ord, AppendOnly: b.AppendOnly,
	}
	if len(failed) > 0 {
		slices.SortFunc(failed, func(x, y fn.RowError) int { return cmp.Compare(x.Row, y.Row) })
		res = res.Select(complement(b.Len, failed))
	}
	return res
}

// outMarks computes each monotone expression at the mark of its column: if x >= W for all rows
// to come, then f(x) >= f(W).
func (p *Project) outMarks(in []int64, env fn.Env) []int64 {
	if in == nil {
		return nil
	}
	out := make([]int64, len(p.exprs))
	for j, e := range p.exprs {
		out[j] = window.None
		if c := p.carry[j]; c >= 0 && in[c] != window.None {
			out[j] = MarkThrough(e, c, in[c], p.width, env)
		}
	}
	return out
}

// MarkThrough returns the mark of a monotone expression over column col, which has mark w.
func MarkThrough(e expr.Expr, col int, w int64, width int, env fn.Env) int64 {
	if _, plain := e.(expr.Column); plain {
		return w
	}
	row := make([]value.Datum, width)
	row[col] = value.NewInt(columnKind(e), w)
	env.Watermarks = true
	d, err := expr.EvalRow(e, row, env)
	if err != nil || d.IsNull() {
		return window.None
	}
	return d.I
}

// columnKind is the kind of the one column that a monotone expression reads.
func columnKind(e expr.Expr) value.Kind {
	switch e := e.(type) {
	case expr.Column:
		return e.T.Kind
	case *expr.Call:
		for _, a := range e.Args {
			if k := columnKind(a); k != value.Null {
				return k
			}
		}
	}
	return value.Null
}
