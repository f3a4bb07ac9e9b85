package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
)

const (
	// chunkRows is the maximum number of rows in a chunk. Up to this size, expr.Program.Eval reads
	// only the columns that the expression refers to.
	chunkRows = expr.Piece
	// shortRows is the size below which input batches are concatenated before processing.
	shortRows = 128
	// repeats is the maximum average weight in a batch whose rows are expanded to weight 1.
	repeats = 8
)

// chunk is a non-empty set of rows, each with weight 1. The chunk and its selection vectors belong
// to the producer, which reuses them after the consumer returns. The column vectors are immutable.
type chunk struct {
	n    int
	cols []column
}

// column is a vector with an optional selection vector. The selected values are copied only if a
// consumer needs them contiguous.
type column struct {
	vec   *value.Vec
	at    []int32 // the selection vector; nil selects all values
	bytes int64   // upper bound on the total size of the variable-length values
	// fixed is set if later chunks refer to the same vector, which belongs to the build side of a
	// join.
	fixed bool
}

func fullColumn(v *value.Vec) column { return column{vec: v, bytes: textBytes(v)} }

func textBytes(v *value.Vec) int64 {
	if len(v.Offs) == 0 {
		return 0
	}
	return int64(v.Offs[v.Len()] - v.Offs[0])
}

// row returns the index in the vector of value i of the column.
func (c column) row(i int) int {
	if c.at == nil {
		return i
	}
	return int(c.at[i])
}

// flat returns the selected values as a contiguous vector.
func (c column) flat() *value.Vec {
	if c.at == nil {
		return c.vec
	}
	return c.vec.Gather(c.at)
}

// ints is like flat for integers, but reuses buf.
func (c column) ints(buf *[]int64) []int64 {
	if c.at == nil {
		return c.vec.Ints
	}
	*buf = pick(*buf, c.vec.Ints, c.at)
	return *buf
}

// pick gathers the elements of from at the given indexes, reusing buf.
func pick[T any](buf, from []T, at []int32) []T {
	buf = operator.Resize(buf, len(at))
	for i, k := range at {
		buf[i] = from[k]
	}
	return buf
}

func (c *chunk) batch() *batch.Batch {
	b := &batch.Batch{Len: c.n, AppendOnly: true, Cols: make([]*value.Vec, len(c.cols))}
	for i, col := range c.cols {
		b.Cols[i] = col.flat()
	}
	return b
}

// selection holds reusable buffers for selecting some rows of a chunk.
type selection struct {
	chunk
	lists [][]int32 // a selection vector for each column
}

// of returns the rows sel of a chunk. The result is valid until the next call.
func (s *selection) of(c *chunk, sel []int32) *chunk {
	s.n, s.cols = len(sel), append(s.cols[:0], c.cols...)
	s.lists = operator.Resize(s.lists, len(c.cols))
	for i, col := range c.cols {
		switch {
		case col.at == nil:
			s.cols[i].at = sel
		case i > 0 && c.cols[i-1].at != nil && &c.cols[i-1].at[0] == &col.at[0]:
			s.cols[i].at = s.cols[i-1].at
		default:
			s.lists[i] = pick(s.lists[i], col.at, sel)
			s.cols[i].at = s.lists[i]
		}
	}
	return &s.chunk
}

// visit calls visit with the rows sel of a chunk, unless sel is empty. sel must be ascending.
func (s *selection) visit(c *chunk, sel []int32, visit func(*chunk)) {
	if len(sel) == c.n {
		visit(c)
	} else if len(sel) > 0 {
		visit(s.of(c, sel))
	}
}

// scan pushes the rows of a relation to visit. It starts with the last input batch, followed by the
// first. Values often ascend with row position, so a top-n in either direction then has its final
// rows after two batches.
func (s *execution) scan(n *plan.Scan, visit func(*chunk)) {
	read, c := s.read(n.Relation), &chunk{}
	cols := make([]int, len(n.Columns))
	for i, col := range n.Columns {
		cols[i] = slices.Index(read.Need, col)
	}
	var short []*batch.Batch
	rows := 0
	for i := range read.Parts {
		b := read.Parts[(i+len(read.Parts)-1)%len(read.Parts)]
		if b.Len >= shortRows && b.Weights == nil {
			s.ctx.CheckInterrupt()
			splitChunks(b, cols, c, visit)
		} else {
			short, rows = append(short, unweighted(b.Project(cols))), rows+b.Len
		}
		if rows >= chunkRows-shortRows || i == len(read.Parts)-1 {
			s.ctx.CheckInterrupt()
			splitChunks(batch.Concat(plan.Types(n.Fields), short...), nil, c, visit)
			short, rows = short[:0], 0
		}
	}
}

// unweighted repeats each row according to its weight.
func unweighted(b *batch.Batch) *batch.Batch {
	if b.Weights == nil {
		return b
	}
	sel := make([]int32, 0, b.Len)
	for i, w := range b.Weights {
		declineIf(w < 0 || w > int64(repeats*b.Len-len(sel)))
		for range w {
			sel = append(sel, int32(i))
		}
	}
	return (&batch.Batch{Cols: b.Cols, Len: b.Len, AppendOnly: true}).Select(sel)
}

// splitChunks splits the given columns of a batch (all if cols is nil) into chunks and visits each,
// reusing c.
func splitChunks(b *batch.Batch, cols []int, c *chunk, visit func(*chunk)) {
	if cols != nil {
		b = b.Project(cols)
	}
	for lo := 0; lo < b.Len; lo += chunkRows {
		c.n, c.cols = min(chunkRows, b.Len-lo), c.cols[:0]
		for _, v := range b.Cols {
			if c.n < b.Len {
				v = v.Slice(lo, lo+c.n)
			}
			c.cols = append(c.cols, fullColumn(v))
		}
		visit(c)
	}
}

// evaluator returns a function that evaluates e over a chunk.
func (s *execution) evaluator(e expr.Expr) func(*chunk) *value.Vec {
	prog, err := expr.Compile(e)
	declineIf(err != nil)
	reads, b := expr.Columns(e), &batch.Batch{}
	return func(c *chunk) *value.Vec {
		b.Len, b.Cols = c.n, operator.Resize(b.Cols, len(c.cols))
		for _, i := range reads {
			b.Cols[i] = c.cols[i].flat()
		}
		v, errs := prog.Eval(b, s.ctx.Env)
		declineIf(len(errs) > 0)
		return v
	}
}

func (s *execution) project(exprs []expr.Expr, visit func(*chunk)) func(*chunk) {
	evals := make([]func(*chunk) *value.Vec, len(exprs))
	for i, e := range exprs {
		if _, plain := e.(expr.Column); !plain {
			evals[i] = s.evaluator(e)
		}
	}
	out := &chunk{cols: make([]column, len(exprs))}
	return func(c *chunk) {
		for i, e := range exprs {
			if evals[i] == nil {
				out.cols[i] = c.cols[e.(expr.Column).Index]
			} else {
				out.cols[i] = fullColumn(evals[i](c))
			}
		}
		out.n = c.n
		visit(out)
	}
}
