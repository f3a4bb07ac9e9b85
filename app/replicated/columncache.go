package replicated

import (
	"container/list"
	"slices"
	"sync"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// FORMER PACKAGE columns keeps decoded columns of rows that never change, for the queries of a
// node.
//
//	batches of a stream, a subtree of a table ── decoded once ──> Cache ──> what a query needs
//
// A piece of a table is named by a hash of what it holds, one of a stream by its place, which no
// other rows ever take. So nothing is invalidated: rows that have changed have another name, and
// what nobody asks for leaves. Only columns that queries have needed are kept, each with its least
// and greatest integer, by which a query passes over whole pieces.
//
// What it must never do: change an answer; be asked by a block. Nothing here is agreed state.

// Bytes is how much memory the cache of a node takes at most.
const Bytes = 256 << 20

// ColumnName names a piece: what its rows are, and by which definition they are read.
type ColumnName struct {
	Hash              [32]byte // of a subtree of a table
	Batch             uint64   // the first of some batches of a stream
	Relation, Version uint32
}

// Cache holds the pieces that were used last. Several goroutines may use it; nil keeps nothing.
type Cache struct {
	mu     sync.Mutex
	most   int64
	size   int64
	pieces map[ColumnName]*list.Element // of *Piece
	used   list.List                    // the last one used is first
	erased map[uint32]uint64            // of streams: the height of the last erasure
}

// Piece is never changed: one with more columns, or more batches, takes its place.
type Piece struct {
	zonemap.Piece // with nil for the columns that nobody has needed
	Batches
	name ColumnName
	size int64
}

// Batches says which batches of a stream a piece has.
type Batches struct {
	End  uint64 // behind the last one
	Last int64  // the first offset of the last one
	Full bool   // no more would join them
}

// NewColumn returns a cache of at most so many bytes.
func NewColumn(most int64) *Cache {
	return &Cache{most: most, pieces: map[ColumnName]*list.Element{}, erased: map[uint32]uint64{}}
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

// Get returns a piece that has some columns; nil if there is none.
func (c *Cache) Get(name ColumnName, need []int) *Piece {
	p := c.find(name)
	if p == nil || slices.ContainsFunc(need, func(i int) bool { return p.Rows.Cols[i] == nil }) {
		return nil
	}
	return p
}

// Put keeps rows that have the columns at need of a row space with so many columns, and no others.
func (c *Cache) Put(
	name ColumnName, of Batches, rows *batch.Batch, need []int, columns int,
) *Piece {
	p := &Piece{name: name, Batches: of}
	p.Rows = &batch.Batch{
		Cols: make([]*value.Vec, columns), Len: rows.Len, Weights: rows.Weights,
		AppendOnly: rows.AppendOnly,
	}
	p.Ranges = make([]access.Interval, columns)
	if had := c.find(name); had != nil && had.Batches == of {
		copy(p.Rows.Cols, had.Rows.Cols)
		copy(p.Ranges, had.Ranges)
	}
	for k, i := range need {
		if p.Rows.Cols[i] = rows.Cols[k]; len(rows.Cols[k].Ints) > 0 {
			ints := rows.Cols[k].Ints
			p.Ranges[i] = access.Interval{From: slices.Min(ints), To: slices.Max(ints)}
		}
	}
	c.put(p)
	return p
}

func (c *Cache) find(name ColumnName) *Piece {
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
	return e.Value.(*Piece)
}

func (c *Cache) put(p *Piece) {
	if c == nil {
		return
	}
	p.size = sizeOf(p.Rows)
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
	p := c.used.Remove(e).(*Piece)
	delete(c.pieces, p.name)
	c.size -= p.size
}

// columnPieceBytes is what a piece takes beside its values.
const columnPieceBytes = 512

// sizeOf counts the memory that columns hold, used or not.
func sizeOf(b *batch.Batch) int64 {
	n := columnPieceBytes + 8*cap(b.Weights) + 24*len(b.Cols)
	for _, v := range b.Cols {
		if v != nil {
			n += 8*(cap(v.Nulls)+cap(v.Ints)+cap(v.Floats)) + 24*cap(v.Decs) + 16*cap(v.Ivs) +
				4*cap(v.Offs) + cap(v.Bytes)
		}
	}
	return int64(n)
}
