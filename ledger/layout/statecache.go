package layout

import (
	"sync"

	"weir/ledger/pages"
)

// StateCache caches recently written pages of operator state, because the next checkpoint reads
// most of them again. It never evicts: checkpoints scan the pages sequentially, which is the worst
// case for any replacement policy. A page is removed only when its state no longer uses it. The
// cache affects only performance, and a nil cache holds nothing.
type StateCache struct {
	mu     sync.Mutex
	bodies map[pages.Loc][]byte
	size   int
	budget int
}

// stateEntryBytes is the approximate overhead of a cache entry.
const stateEntryBytes = 64

// NewStateCache returns an empty cache limited to budget bytes.
func NewStateCache(budget int) *StateCache {
	return &StateCache{bodies: map[pages.Loc][]byte{}, budget: budget}
}

// get returns the stored bytes of a page, or nil if it is not cached. The caller must not modify
// them.
func (c *StateCache) get(loc pages.Loc) []byte {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.bodies[loc]
}

// add caches a newly written page if it fits in the budget.
func (c *StateCache) add(loc pages.Loc, body []byte) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := len(body) + stateEntryBytes; c.size+n <= c.budget {
		c.bodies[loc] = body
		c.size += n
	}
}

// drop removes a page that is no longer in use.
func (c *StateCache) drop(loc pages.Loc) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if b, ok := c.bodies[loc]; ok {
		c.size -= len(b) + stateEntryBytes
		delete(c.bodies, loc)
	}
}
