package replicated

import (
	"sync"

	"weir/stream/catalog"
)

// MemoBytes is the memory budget of a Memo. A node has one for blocks and one for its sessions.
const MemoBytes = 16 << 20

// Memo caches what is derived from a catalog alone, such as the plans of routines. It is not
// replicated state, so its users must charge the same whether they find an entry or not. It is safe
// for concurrent use, and a nil Memo holds nothing.
type Memo struct {
	mu      sync.Mutex
	catalog *catalog.Catalog
	entries map[any]any
	bytes   int64
}

// Get returns the value that was put for a catalog and a comparable key, or nil.
func (m *Memo) Get(cat *catalog.Catalog, key any) any {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.catalog != cat {
		return nil
	}
	return m.entries[key]
}

// Put stores an immutable value that adds so many bytes. It evicts all entries if the catalog has
// changed or the budget is used up.
func (m *Memo) Put(cat *catalog.Catalog, key, value any, bytes int64) {
	if m == nil || bytes > MemoBytes {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.catalog != cat || m.bytes+bytes > MemoBytes {
		m.catalog, m.entries, m.bytes = cat, map[any]any{}, 0
	}
	m.entries[key], m.bytes = value, m.bytes+bytes
}
