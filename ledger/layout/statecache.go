package layout

import (
	"sync"

	"weir/ledger/pages"
)

// StateCache keeps pages of operator state that were written, since the next checkpoint reads most
// of them again. It never makes room: checkpoints go through all pages in order, which is the
// worst that can happen to any rule of who leaves first. A page leaves when its state drops it.
// Which pages it holds changes nothing but time. A nil one holds none.
type StateCache struct {
	mu     sync.Mutex
	bodies map[pages.Loc][]byte
	size   int
	budget int
}

// stateEntryBytes is about what an entry takes beside its body.
const stateEntryBytes = 64

// NewStateCache is an empty one for so many bytes.
func NewStateCache(budget int) *StateCache {
	return &StateCache{bodies: map[pages.Loc][]byte{}, budget: budget}
}

// get returns the stored bytes of a page, nil if it is not held. They are not to be written to.
func (c *StateCache) get(loc pages.Loc) []byte {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.bodies[loc]
}

// add holds a page that was just made, if there is room.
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

// drop forgets a page that its state no longer has.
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
