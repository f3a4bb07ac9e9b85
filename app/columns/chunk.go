package columns

import (
	"errors"
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/value"
	"weir/stream/zonemap"
)

// minFileBytes is the size below which a chunk is not worth a file.
const minFileBytes = 16 << 10

// ErrNotCached is the error of loading a Chunk that has no Read and is not cached.
var ErrNotCached = errors.New("the chunk is not cached")

// Chunk is a zonemap.Chunk that is read through a cache.
type Chunk struct {
	Cache *Cache // nil if the chunk is not to be cached
	Key   Key
	Types []value.Type // the row space
	// Height is that of the snapshot that reads the chunk; see Cache.Retain.
	Height uint64
	// Transient is set if the chunk gets no file, usually because it is about to be replaced.
	Transient bool
	// Count returns the number of rows, or an upper bound, without decoding them.
	Count func() int
	// Read decodes the columns need from the ledger.
	Read func(need []int) (*batch.Batch, error)
}

// column is an entry of the memory cache.
type column struct {
	values *value.Vec
	zone   access.Interval
}

// Len implements zonemap.Chunk.
func (c *Chunk) Len() int {
	if c.Cache != nil {
		if h := c.Cache.disk.header(c.Key, len(c.Types)); h != nil {
			return h.rows
		}
		if rows, ok := c.Cache.memory.get(item{c.Key, rowsItem}).(*batch.Batch); ok {
			return rows.Len
		}
	}
	return c.Count()
}

// Range implements zonemap.Chunk.
func (c *Chunk) Range(i int) (access.Interval, bool) {
	if c.Cache == nil || c.Types[i].Kind.Class() != value.ClassInt {
		return access.Interval{}, false
	}
	if h := c.Cache.disk.header(c.Key, len(c.Types)); h != nil {
		return h.sections[i].zone, true
	}
	col, ok := c.Cache.memory.get(item{c.Key, i}).(column)
	return col.zone, ok
}

// Load implements zonemap.Chunk.
func (c *Chunk) Load(need []int) (rows *batch.Batch, err error) {
	if rows = c.cached(need); rows != nil {
		return rows, nil
	}
	if c.Read == nil {
		return nil, ErrNotCached
	}
	if c.Cache == nil {
		return c.Read(need)
	}
	c.Cache.exclusively(c.Key, func() {
		if rows = c.cached(need); rows != nil {
			return
		}
		filed := false
		if c.Transient || !c.Cache.HasFiles() {
			rows, err = c.Read(need)
		} else if rows, filed, err = c.file(true); err == nil {
			rows = rows.Project(need)
		}
		if err != nil {
			return
		}
		c.keepRows(rows)
		for i, v := range rows.Cols {
			zone, _ := zonemap.RangeOf(v)
			c.Cache.memory.put(item{c.Key, need[i]}, column{v, zone}, sizeOf(v), filed)
		}
	})
	return rows, err
}

// WriteFile writes the chunk's file ahead of its first use, without evicting another. It reports
// false if the file did not fit or could not be written.
func (c *Chunk) WriteFile() (ok bool, err error) {
	c.Cache.exclusively(c.Key, func() {
		if ok = c.Cache.Filed(c.Key); !ok {
			_, ok, err = c.file(false)
		}
	})
	return ok, err
}

// file reads all columns from the ledger, and writes them to a file if it can. A query's chunk must
// be worth a file, and may evict others.
func (c *Chunk) file(forQuery bool) (rows *batch.Batch, written bool, err error) {
	all := make([]int, len(c.Types))
	for i := range all {
		all[i] = i
	}
	if rows, err = c.Read(all); err != nil || forQuery && rows.Size() < minFileBytes {
		return rows, false, err
	}
	buf := buffers.Get().(*[]byte)
	defer buffers.Put(buf)
	*buf = encodeFile(*buf, c.Key.name(), rows)
	return rows, c.Cache.disk.write(c.Key, c.Height, *buf, forQuery), nil
}

// cached returns the columns need from memory and the chunk's file, or nil.
func (c *Chunk) cached(need []int) *batch.Batch {
	if c.Cache == nil {
		return nil
	}
	memory := &c.Cache.memory
	rows := &batch.Batch{Cols: make([]*value.Vec, len(need)), AppendOnly: true}
	for i, at := range need {
		col, _ := memory.get(item{c.Key, at}).(column)
		rows.Cols[i] = col.values
	}
	if bare, ok := memory.get(item{c.Key, rowsItem}).(*batch.Batch); ok &&
		!slices.Contains(rows.Cols, nil) {
		rows.Len, rows.Weights = bare.Len, bare.Weights
		return rows
	}
	had := slices.Clone(rows.Cols)
	if !c.Cache.disk.read(c.Key, len(c.Types), func(h *header, from File) error {
		if err := h.fill(from, rows, c.Types, need); err != nil {
			return err
		}
		c.keepRows(rows)
		for i, v := range rows.Cols {
			if had[i] == nil {
				memory.put(item{c.Key, need[i]}, column{v, h.sections[need[i]].zone}, sizeOf(v), true)
			}
		}
		return nil
	}) {
		return nil
	}
	return rows
}

func (c *Chunk) keepRows(rows *batch.Batch) {
	bare := &batch.Batch{Len: rows.Len, Weights: rows.Weights}
	c.Cache.memory.put(item{c.Key, rowsItem}, bare, 8*int64(cap(rows.Weights)), false)
}
