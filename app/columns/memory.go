package columns

import (
	"container/list"
	"sync"

	"weir/stream/value"
)

// item names an entry of the memory cache: a column of a chunk, or one of the following.
type item struct {
	key    Key
	column int
}

const (
	rowsItem = -1 // a *batch.Batch without columns: the number of rows and their weights
	noteItem = -2 // see Cache.Note
)

// entryOverhead is the memory that an entry takes in addition to its values.
const entryOverhead = 512

// promoteEvery is the share of cheap entries that a full cache inserts as recently used.
const promoteEvery = 32

// memory is an LRU cache with bimodal insertion (Qureshi et al., Adaptive Insertion Policies for
// High Performance Caching, 2007): when it is full, it admits only some of the entries that are
// cheap to read again. A scan that is larger than the cache then keeps a part of its columns there,
// whereas under plain LRU it would evict each one before its next use.
type memory struct {
	mu          sync.Mutex
	limit, size int64
	entries     map[item]*list.Element // of *entry
	used        list.List              // most recently used first
	offered     int
}

type entry struct {
	item  item
	value any
	size  int64
}

func (m *memory) get(it item) any {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := m.entries[it]
	if e == nil {
		return nil
	}
	m.used.MoveToFront(e)
	return e.Value.(*entry).value
}

func (m *memory) put(it item, v any, size int64, cheap bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if size += entryOverhead; size > m.limit {
		return
	}
	if cheap && !m.admitsLocked(size) {
		return
	}
	if old := m.entries[it]; old != nil {
		m.remove(old)
	}
	m.entries[it], m.size = m.used.PushFront(&entry{it, v, size}), m.size+size
	m.makeRoom()
}

// Resize changes the limit of the memory cache.
func (c *Cache) Resize(bytes int64) {
	m := &c.memory
	m.mu.Lock()
	defer m.mu.Unlock()
	m.limit = bytes
	m.makeRoom()
}

func (m *memory) makeRoom() {
	for m.size > m.limit {
		m.remove(m.used.Back())
	}
}

// admits decides whether to cache a column that is cheap to read again, before it is decoded.
func (m *memory) admits(encodedBytes int64) bool {
	const maxExpansion = 24 // a numeric in one byte
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.admitsLocked(maxExpansion*encodedBytes + m.limit/64)
}

func (m *memory) admitsLocked(size int64) bool {
	if m.size+size <= m.limit {
		return true
	}
	m.offered++
	return m.offered%promoteEvery == 0
}

func (m *memory) remove(e *list.Element) {
	old := m.used.Remove(e).(*entry)
	delete(m.entries, old.item)
	m.size -= old.size
}

// sizeOf returns the memory allocated for a column, including unused capacity.
func sizeOf(v *value.Vec) int64 {
	return int64(8*(cap(v.Nulls)+cap(v.Ints)+cap(v.Floats)) + 32*cap(v.Decs) + 16*cap(v.Ivs) +
		4*cap(v.Offs) + cap(v.Bytes) + v.WideBytes())
}
