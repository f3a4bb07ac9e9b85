package columns

import (
	"container/list"
	"slices"
	"sync"

	"weir/stream/batch"
	"weir/stream/value"
)

// Bytes is how much memory the cache of a node takes at most.
const Bytes = 256 << 20

// Name names a piece: what its rows are, and by which definition they are read.
type Name struct {
	Hash              [32]byte
	Relation, Version uint32
}

// Cache holds the pieces that were used last. Several goroutines may use it; nil keeps nothing.
type Cache struct {
	mu     sync.Mutex
	most   int64
	size   int64
	pieces map[Name]*list.Element // of *piece
	used   list.List              // the last one used is first
	erased map[uint32]uint64      // of streams: the height of the last erasure
}

// piece is never changed: one with more columns takes its place.
type piece struct {
	name Name
	rows batch.Batch // with nil for the columns that nobody has needed
	size int64
}

// New returns a cache of at most so many bytes.
func New(most int64) *Cache {
	return &Cache{most: most, pieces: map[Name]*list.Element{}, erased: map[uint32]uint64{}}
}

// Erased notes that rows of a stream were erased at a height.
func (c *Cache) Erased(stream uint32, height uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.erased[stream] = max(c.erased[stream], height)
}

// At is the cache for reading a stream as of a height: none below its last erasure, since it could
// show rows that the ledger has erased by now.
func (c *Cache) At(stream uint32, height uint64) *Cache {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if height < c.erased[stream] {
		return nil
	}
	return c
}

// Get returns some columns of a piece. If one is not there, decode gives at least those.
func (c *Cache) Get(name Name, need []int, decode func() (*batch.Batch, error)) (
	*batch.Batch, error,
) {
	had := c.find(name)
	if had != nil && !slices.ContainsFunc(need, func(i int) bool { return had.rows.Cols[i] == nil }) {
		return had.rows.Project(need), nil
	}
	all, err := decode()
	if err != nil {
		return nil, err
	}
	p := &piece{name: name, rows: batch.Batch{
		Cols: make([]*value.Vec, len(all.Cols)), Len: all.Len, Weights: all.Weights,
		AppendOnly: all.AppendOnly,
	}}
	if had != nil {
		copy(p.rows.Cols, had.rows.Cols)
	}
	for _, i := range need {
		p.rows.Cols[i] = all.Cols[i]
	}
	c.put(p)
	return p.rows.Project(need), nil
}

func (c *Cache) find(name Name) *piece {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.pieces[name]
	if e == nil {
		return nil
	}
	c.used.MoveToFront(e)
	return e.Value.(*piece)
}

func (c *Cache) put(p *piece) {
	if c == nil {
		return
	}
	p.size = sizeOf(&p.rows)
	c.mu.Lock()
	defer c.mu.Unlock()
	if old := c.pieces[p.name]; old != nil {
		c.remove(old)
	}
	c.pieces[p.name], c.size = c.used.PushFront(p), c.size+p.size
	for c.size > c.most {
		c.remove(c.used.Back())
	}
}

func (c *Cache) remove(e *list.Element) {
	p := c.used.Remove(e).(*piece)
	delete(c.pieces, p.name)
	c.size -= p.size
}

// pieceBytes is what a piece takes beside its values.
const pieceBytes = 512

// sizeOf counts the memory that columns hold, used or not.
func sizeOf(b *batch.Batch) int64 {
	n := pieceBytes + 8*cap(b.Weights)
	for _, v := range b.Cols {
		if v != nil {
			n += 8*(cap(v.Nulls)+cap(v.Ints)+cap(v.Floats)) + 24*cap(v.Decs) + 16*cap(v.Ivs) +
				4*cap(v.Offs) + cap(v.Bytes)
		}
	}
	return int64(n)
}
