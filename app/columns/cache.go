package columns

import (
	"cmp"
	"container/list"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
)

// MemoryBytesDefault is the default size of the memory cache.
const MemoryBytesDefault = 256 << 20

// Options configure a Cache.
type Options struct {
	MemoryBytes int64  // 0: MemoryBytesDefault
	Folder      Folder // nil: there are no files
	DiskBytes   int64  // limit of the files; 0 deletes those that exist
	Log         *slog.Logger
}

// Cache is a node's memory cache and column files. It is safe for concurrent use, and a nil Cache
// stores nothing.
type Cache struct {
	memory memory
	disk   disk

	mu       sync.Mutex
	erased   map[uint32]uint64   // height of the last erasure, by stream
	building map[Key]*sync.Mutex // held while a chunk is read from the ledger
}

// Open returns a cache with the files that are in its folder.
func Open(o Options) (*Cache, error) {
	c := &Cache{
		memory: memory{
			limit: cmp.Or(o.MemoryBytes, MemoryBytesDefault), entries: map[item]*list.Element{},
		},
		disk: disk{
			folder: o.Folder, limit: o.DiskBytes, log: cmp.Or(o.Log, slog.New(slog.DiscardHandler)),
			files: map[Key]*file{}, added: map[uint32]uint64{},
		},
		erased: map[uint32]uint64{}, building: map[Key]*sync.Mutex{},
	}
	if o.Folder != nil {
		if err := c.disk.open(); err != nil {
			return nil, fmt.Errorf("listing the column files: %w", err)
		}
	}
	return c, nil
}

// HasFiles reports whether the cache writes files.
func (c *Cache) HasFiles() bool { return c != nil && c.disk.folder != nil && c.disk.limit > 0 }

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

// Note keeps a value in the memory cache, such as the bounds of a chunk. size is the memory that it
// refers to.
func (c *Cache) Note(key Key, note any, size int64) {
	if c != nil {
		c.memory.put(item{key, noteItem}, note, size, false)
	}
}

// Noted returns the value that Note kept, or nil.
func (c *Cache) Noted(key Key) any {
	if c == nil {
		return nil
	}
	return c.memory.get(item{key, noteItem})
}

// Filed reports whether a chunk has a file.
func (c *Cache) Filed(key Key) bool { return c != nil && c.disk.find(key) != nil }

// Retain deletes the files of chunks that do not exist at a height. For each relation that has
// files, it calls stale with a number that changes whenever a file is added, and with the keys of
// the files; stale returns those to delete. Files that were written at a later height
// are not listed. Retain should be called about once a second, since it also ages the files.
func (c *Cache) Retain(height uint64, stale func(relation uint32, added uint64, keys []Key) []Key) {
	d := &c.disk
	d.round.Add(1)
	keys := map[uint32][]Key{}
	d.mu.Lock()
	added := maps.Clone(d.added)
	//weir:unordered each file is kept or deleted on its own
	for key, f := range d.files {
		if f.height <= height {
			keys[key.Relation] = append(keys[key.Relation], key)
		} else {
			added[key.Relation]-- // it counts once it is listed
		}
	}
	d.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(keys)) {
		for _, key := range stale(id, added[id], keys[id]) {
			if f := d.find(key); f != nil {
				d.remove(key, f)
			}
		}
	}
}

// exclusively runs build while no other goroutine builds the same chunk.
func (c *Cache) exclusively(key Key, build func()) {
	c.mu.Lock()
	lock := c.building[key]
	if lock == nil {
		lock = new(sync.Mutex)
		c.building[key] = lock
	}
	c.mu.Unlock()
	lock.Lock()
	defer func() {
		c.mu.Lock()
		if c.building[key] == lock {
			delete(c.building, key)
		}
		c.mu.Unlock()
		lock.Unlock()
	}()
	build()
}
