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

// CacheBytes is the memory limit of a node's column cache.
const CacheBytes = 256 << 20

// CacheKey identifies a chunk of rows, and the definition under which they are decoded.
type CacheKey struct {
	Hash              [32]byte // Merkle hash of a table's subtree
	Batch             uint64   // index of the first of a run of stream batches
	Relation, Version uint32
}

// Cache is an LRU cache of decoded columns for a node's queries.
//
// A chunk of a table is keyed by its content hash, and a chunk of a stream by its position, which
// is never reused. Entries therefore need no invalidation: changed rows have a different key, and
// stale entries age out. Only the columns that queries have needed are cached, each with a zone map
// (its minimum and maximum integer) that lets a scan skip the chunk.
//
// The cache is not replicated state. It must never change a result or be used by block execution.
// It is safe for concurrent use, and a nil Cache stores nothing.
type Cache struct {
	samples sampleCache // see statistics.go

	mu     sync.Mutex
	limit  int64
	size   int64
	pieces map[CacheKey]*list.Element // of *Piece
	used   list.List                  // most recently used first
	erased map[uint32]uint64          // height of the last erasure, by stream
}

// Piece is a cached chunk of rows. It is immutable, and is replaced by one with more columns or
// batches.
type Piece struct {
	Rows   *batch.Batch // columns that no query has needed are nil
	Ranges []access.Interval
	Batches
	name CacheKey
	size int64
}

// Batches describes the stream batches in a chunk.
type Batches struct {
	End uint64 // index after the last batch
}

// NewCache returns a cache with a memory limit in bytes.
func NewCache(limit int64) *Cache {
	return &Cache{limit: limit, pieces: map[CacheKey]*list.Element{}, erased: map[uint32]uint64{}}
}

// Erased records that rows of a stream were erased at the given height.
func (c *Cache) Erased(stream uint32, height uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.erased[stream] = max(c.erased[stream], height)
}

// At returns the cache to use for reading a stream as of a height. It is nil below the stream's
// last erasure, because the cache could return rows that the ledger has since erased.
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

// Get returns the cached chunk if it has all columns in need, and otherwise nil.
func (c *Cache) Get(name CacheKey, need []int) *Piece {
	p := c.find(name)
	if p == nil || slices.ContainsFunc(need, func(i int) bool { return p.Rows.Cols[i] == nil }) {
		return nil
	}
	return p
}

// Put caches rows, which has exactly the columns in need, out of a row space with the given number
// of columns. Columns that are already cached for the same chunk are kept.
func (c *Cache) Put(
	name CacheKey, of Batches, rows *batch.Batch, need []int, columns int,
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
		p.Rows.Cols[i] = rows.Cols[k]
		p.Ranges[i], _ = zonemap.RangeOf(rows.Cols[k])
	}
	c.put(p)
	return p
}

func (c *Cache) find(name CacheKey) *Piece {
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
	for c.size > c.limit {
		c.remove(c.used.Back())
	}
}

func (c *Cache) remove(e *list.Element) {
	p := c.used.Remove(e).(*Piece)
	delete(c.pieces, p.name)
	c.size -= p.size
}

// pieceOverhead is the memory that a chunk takes in addition to its values.
const pieceOverhead = 512

// sizeOf returns the memory allocated for a batch's columns, including unused capacity.
func sizeOf(b *batch.Batch) int64 {
	n := pieceOverhead + 8*cap(b.Weights) + 24*len(b.Cols)
	for _, v := range b.Cols {
		if v != nil {
			n += 8*(cap(v.Nulls)+cap(v.Ints)+cap(v.Floats)) + 24*cap(v.Decs) + 16*cap(v.Ivs) +
				4*cap(v.Offs) + cap(v.Bytes)
		}
	}
	return int64(n)
}
