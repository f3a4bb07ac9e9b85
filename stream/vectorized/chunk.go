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
	// chunkRows is the most rows of a chunk. Up to there an expression reads only its own columns.
	chunkRows = expr.Piece
	// shortRows is below how many rows pieces are put together first.
	shortRows = 128
	// repeats is how often a row may count on average, in a piece whose rows are written out.
	repeats = 8
)

// chunk is at least one row, each of weight 1. It and its lists of rows belong to whoever gives
// it, who uses them again; its vectors never change.
type chunk struct {
	n    int
	cols []column
}

// column is some values of a vector. They are copied only for who needs them side by side.
type column struct {
	vec   *value.Vec
	at    []int32 // nil: all values
	bytes int64   // its texts are no longer than this together
	// fixed says that later chunks have the same vector: it is of the hashed side of a join.
	fixed bool
}

func whole(v *value.Vec) column { return column{vec: v, bytes: textBytes(v)} }

func textBytes(v *value.Vec) int64 {
	if len(v.Offs) == 0 {
		return 0
	}
	return int64(v.Offs[v.Len()] - v.Offs[0])
}

// row is where value i of the column is in its vector.
func (c column) row(i int) int {
	if c.at == nil {
		return i
	}
	return int(c.at[i])
}

// flat is the values side by side.
func (c column) flat() *value.Vec {
	if c.at == nil {
		return c.vec
	}
	return c.vec.Gather(c.at)
}

// ints is flat for integers, in memory that is used again.
func (c column) ints(buf *[]int64) []int64 {
	if c.at == nil {
		return c.vec.Ints
	}
	*buf = pick(*buf, c.vec.Ints, c.at)
	return *buf
}

// pick puts some elements of from into the memory of buf.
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

// selection makes chunks of some rows of others.
type selection struct {
	chunk
	lists [][]int32 // per column
}

// of is the rows of a chunk at sel, valid until the next call.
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

// visit visits the rows of a chunk at sel, which ascends, if there are any.
func (s *selection) visit(c *chunk, sel []int32, visit func(*chunk)) {
	if len(sel) == c.n {
		visit(c)
	} else if len(sel) > 0 {
		visit(s.of(c, sel))
	}
}

// scan takes the last piece first. Rows often ascend with their place, and then the first rows of
// either order are known after two pieces.
func (s *sweep) scan(n *plan.Scan, visit func(*chunk)) {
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
			cut(b, cols, c, visit)
		} else {
			short, rows = append(short, unweighted(b.Project(cols))), rows+b.Len
		}
		if rows >= chunkRows-shortRows || i == len(read.Parts)-1 {
			s.ctx.CheckInterrupt()
			cut(batch.Concat(plan.Types(n.Fields), short...), nil, c, visit)
			short, rows = short[:0], 0
		}
	}
}

// unweighted has each row as often as it counts.
func unweighted(b *batch.Batch) *batch.Batch {
	if b.Weights == nil {
		return b
	}
	sel := make([]int32, 0, b.Len)
	for i, w := range b.Weights {
		giveUpIf(w < 0 || w > int64(repeats*b.Len-len(sel)))
		for range w {
			sel = append(sel, int32(i))
		}
	}
	return (&batch.Batch{Cols: b.Cols, Len: b.Len, AppendOnly: true}).Select(sel)
}

// cut visits some columns of a batch, all if cols is nil, in chunks that it puts into c.
func cut(b *batch.Batch, cols []int, c *chunk, visit func(*chunk)) {
	if cols != nil {
		b = b.Project(cols)
	}
	for lo := 0; lo < b.Len; lo += chunkRows {
		c.n, c.cols = min(chunkRows, b.Len-lo), c.cols[:0]
		for _, v := range b.Cols {
			if c.n < b.Len {
				v = v.Slice(lo, lo+c.n)
			}
			c.cols = append(c.cols, whole(v))
		}
		visit(c)
	}
}

// evaluator returns what computes an expression for the rows of a chunk.
func (s *sweep) evaluator(e expr.Expr) func(*chunk) *value.Vec {
	prog, err := expr.Compile(e)
	giveUpIf(err != nil)
	reads, b := expr.Columns(e), &batch.Batch{}
	return func(c *chunk) *value.Vec {
		b.Len, b.Cols = c.n, operator.Resize(b.Cols, len(c.cols))
		for _, i := range reads {
			b.Cols[i] = c.cols[i].flat()
		}
		v, errs := prog.Eval(b, s.ctx.Env)
		giveUpIf(len(errs) > 0)
		return v
	}
}

func (s *sweep) project(exprs []expr.Expr, visit func(*chunk)) func(*chunk) {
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
				out.cols[i] = whole(evals[i](c))
			}
		}
		out.n = c.n
		visit(out)
	}
}
