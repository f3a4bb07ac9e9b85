package vectorized

import (
	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/operator"
	"weir/stream/value"
)

const (
	// chunkRows is the maximum number of rows in a chunk. Up to this size, expr.Program.Eval reads
	// only the columns that the expression refers to.
	chunkRows = expr.Piece
	// chunkBytes is the size above which operators that repeat or create values emit fewer rows.
	chunkBytes = 4 << 20
)

// identity and zeros are read-only selection vectors: all rows, and the first row repeated.
var identity, zeros = upTo(chunkRows), make([]int32, chunkRows)

func upTo(n int) []int32 {
	out := make([]int32, n)
	for i := range out {
		out[i] = int32(i)
	}
	return out
}

// chunk is a non-empty set of rows, each with weight 1.
type chunk struct {
	n    int
	cols []column
}

// column is a vector with an optional selection vector. The selected values are copied only if a
// consumer needs them contiguous.
type column struct {
	vec *value.Vec
	at  []int32 // nil selects all values
}

// row returns the index in the vector of value i of the column.
func (c column) row(i int) int {
	if c.at == nil {
		return i
	}
	return int(c.at[i])
}

// rows returns the indexes in the vector of the first n values.
func (c column) rows(n int) []int32 {
	if c.at == nil {
		return identity[:n]
	}
	return c.at
}

// narrow returns the column's values at sel, an ascending subset of its n rows. It may use buf.
func (c column) narrow(n int, sel []int32, buf *[]int32) column {
	switch {
	case len(sel) == n:
		return c
	case c.at == nil:
		return column{c.vec, sel}
	}
	*buf = pick(*buf, c.at, sel)
	return column{c.vec, *buf}
}

// flat returns the selected values as a contiguous vector. It may use buf.
func (c column) flat(buf **value.Vec) *value.Vec {
	if c.at == nil {
		return c.vec
	}
	if *buf == nil || (*buf).Type != c.vec.Type {
		*buf = value.NewVec(c.vec.Type, 0)
	}
	empty(*buf)
	(*buf).AppendAt(c.vec, c.at)
	return *buf
}

// empty removes all values of a vector and keeps its storage.
func empty(v *value.Vec) {
	v.Reset()
	v.Nulls = nil
}

// ints is like flat for integers.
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

// longest returns the size of the longest variable-length value of a column.
func (c column) longest() int {
	offs, most := c.vec.Offs, uint32(0)
	if c.at == nil {
		for i := 1; i < len(offs); i++ {
			most = max(most, offs[i]-offs[i-1])
		}
	} else if offs != nil {
		for _, i := range c.at {
			most = max(most, offs[i+1]-offs[i])
		}
	}
	return int(most)
}

// rowsWithin returns how many rows of the given width a chunk may have.
func rowsWithin(width int) int { return min(max(chunkBytes/max(width, 1), 1), chunkRows) }

// set makes the chunk refer to the rows at of some vectors, or to all n if at is nil.
func (c *chunk) set(vecs []*value.Vec, n int, at []int32) *chunk {
	c.n, c.cols = n, c.cols[:0]
	for _, v := range vecs {
		c.cols = append(c.cols, column{v, at})
	}
	return c
}

// batch copies the rows of a chunk, where they are not contiguous, into a batch.
func (c *chunk) batch() *batch.Batch {
	b := &batch.Batch{Len: c.n, AppendOnly: true, Cols: make([]*value.Vec, len(c.cols))}
	for i, col := range c.cols {
		if b.Cols[i] = col.vec; col.at != nil {
			b.Cols[i] = col.vec.Gather(col.at)
		}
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
func (s *selection) visit(c *chunk, sel []int32, visit consumer) {
	if len(sel) == c.n {
		visit(c)
	} else if len(sel) > 0 {
		visit(s.of(c, sel))
	}
}

// push splits a batch into chunks. A row is repeated according to its weight, which must not be
// negative.
func (x *execution) push(b *batch.Batch, visit consumer) {
	if b == nil {
		return
	}
	if b.Weights != nil {
		x.pushWeighted(b, visit)
		return
	}
	c := &chunk{cols: make([]column, len(b.Cols))}
	for lo := 0; lo < b.Len; lo += chunkRows {
		c.n = min(chunkRows, b.Len-lo)
		for i, v := range b.Cols {
			if c.n < b.Len {
				v = v.Slice(lo, lo+c.n)
			}
			c.cols[i].vec = v
		}
		if visit(c); lo > 0 && lo%(16*chunkRows) == 0 {
			x.check()
		}
	}
}

func (x *execution) pushWeighted(b *batch.Batch, visit consumer) {
	width := 0
	for _, v := range b.Cols {
		width += column{vec: v}.longest()
	}
	var sel []int32
	c, most := &chunk{}, rowsWithin(width)
	for i, w := range b.Weights {
		for range w {
			if sel = append(sel, int32(i)); len(sel) == most {
				x.check()
				visit(c.set(b.Cols, len(sel), sel))
				sel = sel[:0]
			}
		}
	}
	if len(sel) > 0 {
		visit(c.set(b.Cols, len(sel), sel))
	}
}

// builder accumulates copies of rows.
type builder struct {
	types []value.Type
	cols  []*value.Vec // nil until there is a row
	n     int
}

func (b *builder) init() {
	if b.cols == nil {
		b.cols = make([]*value.Vec, len(b.types))
		for i, t := range b.types {
			b.cols[i] = value.NewVec(t, 0)
		}
	}
}

func (b *builder) add(c *chunk) {
	b.init()
	for i, col := range c.cols {
		if col.at == nil {
			b.cols[i].AppendVec(col.vec)
		} else {
			b.cols[i].AppendAt(col.vec, col.at)
		}
	}
	b.n += c.n
}

// batch returns the rows so far. They share storage with the builder.
func (b *builder) batch() *batch.Batch {
	b.init()
	return &batch.Batch{Cols: b.cols, Len: b.n, AppendOnly: true}
}

// clear removes all rows and keeps the storage.
func (b *builder) clear() {
	for _, v := range b.cols {
		empty(v)
	}
	b.n = 0
}

// release removes all rows and gives up the storage.
func (b *builder) release() { b.cols, b.n = nil, 0 }
