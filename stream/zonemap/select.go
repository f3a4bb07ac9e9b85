package zonemap

import (
	"weir/stream/batch"
	"weir/stream/value"
)

// Selector is implemented by a Chunk that can decode some of its rows, into reused memory.
type Selector interface {
	// Select is described at the function Select.
	Select(need []int, rows []int32, buf *Buffer) (*batch.Batch, error)
}

// Select is like c.Load, but returns only the given rows, which ascend, or all if rows is nil. The
// result is valid until buf is used again.
func Select(c Chunk, need []int, rows []int32, buf *Buffer) (*batch.Batch, error) {
	buf.Cols = append(buf.Cols, make([]*value.Vec, max(len(need)-len(buf.Cols), 0))...)
	if s, ok := c.(Selector); ok {
		return s.Select(need, rows, buf)
	}
	return SelectLoaded(c, need, rows, buf)
}

// SelectLoaded implements Selector by loading whole columns.
func SelectLoaded(c Chunk, need []int, rows []int32, buf *Buffer) (*batch.Batch, error) {
	b, err := c.Load(need)
	switch {
	case err != nil || rows == nil:
		return b, err
	case b.Weights != nil:
		return b.Select(rows), nil
	}
	out := &batch.Batch{Len: len(rows), AppendOnly: true}
	for i, v := range b.Cols {
		out.Cols = append(out.Cols, buf.Gather(i, v, rows))
	}
	return out, nil
}

// Buffer is the memory that one reader reuses for the same columns of successive chunks.
type Buffer struct{ Cols []*value.Vec }

// Column returns an empty vector for column i.
func (b *Buffer) Column(i int, t value.Type) *value.Vec {
	if b.Cols[i] == nil {
		b.Cols[i] = value.NewVec(t, 0)
	}
	b.Cols[i].Reset()
	b.Cols[i].Nulls = nil
	return b.Cols[i]
}

// Gather returns some rows of v as column i, or v itself if rows is nil.
func (b *Buffer) Gather(i int, v *value.Vec, rows []int32) *value.Vec {
	if rows == nil {
		return v
	}
	out := b.Column(i, v.Type)
	out.AppendAt(v, rows)
	return out
}
