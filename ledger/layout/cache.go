package layout

import (
	"fmt"
	"sync"
	"weak"

	"weir/ledger/pages"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// CacheBytesDefault is how much memory stored pages may take.
const CacheBytesDefault = 1 << 30

// Cache keeps the tree pages that are both stored and in memory within a budget, and brings
// back those that are not. Which pages it holds changes nothing but time.
//
// Pages leave in the order in which they came, but one that was read meanwhile comes again at the
// end (second chance: Corbató, 1968). A page that changes is another page, so most are read once,
// when they are replaced: it is their age that tells those that nobody needs from those that will
// be changed next. Pages that no version refers to any more are not held by the queue.
type Cache struct {
	kv store.KV

	mu     sync.Mutex
	budget int
	queue  []cached // from next on
	next   int
	size   int // of the pages in the queue, those that are gone included

	loads uint64 // pages read from the store
}

type cached struct {
	ref  weak.Pointer[tree.Ref]
	size int
}

var _ tree.ManySource = (*Cache)(nil)

// NewCache serves the pages of a store within a budget of bytes.
func NewCache(kv store.KV, budget int) *Cache { return &Cache{kv: kv, budget: budget} }

// Load implements tree.Source.
func (c *Cache) Load(r *tree.Ref) (*tree.Page, error) {
	p, err := pages.Load(r, PageGetter(c.kv), c)
	if err != nil && !IsDamage(err) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("%w: page %d of checkpoint %d: %w",
			ErrCorrupt, r.Loc().Seq, r.Loc().Batch, err)
	}
	kept := r.Keep(p)
	if kept == p {
		c.mu.Lock()
		c.loads++
		c.admit(r, p)
		c.mu.Unlock()
	}
	return kept, nil
}

// LoadAll implements tree.ManySource.
func (c *Cache) LoadAll(refs []*tree.Ref) {
	readParallel(len(refs), func(i int) { _, _ = c.Load(refs[i]) })
}

// AdmitAll takes over pages that have just been stored.
func (c *Cache) AdmitAll(refs []*tree.Ref) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range refs {
		if p := r.Resident(); p != nil {
			c.admit(r, p)
		}
	}
}

// admit puts a page into the queue and makes room. The caller holds the lock.
func (c *Cache) admit(r *tree.Ref, p *tree.Page) {
	size := p.Size()
	c.queue = append(c.queue, cached{weak.Make(r), size})
	c.size += size
	c.makeRoom()
}

// Resize changes the budget.
func (c *Cache) Resize(budget int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.budget = budget
	c.makeRoom()
}

func (c *Cache) makeRoom() {
	for c.size > c.budget && c.len() > 1 {
		c.turn()
	}
}

func (c *Cache) len() int { return len(c.queue) - c.next }

// turn judges the oldest page.
func (c *Cache) turn() {
	e := c.queue[c.next]
	c.queue[c.next] = cached{}
	if c.next++; c.next > len(c.queue)/2 {
		n := copy(c.queue, c.queue[c.next:])
		clear(c.queue[n:])
		c.queue, c.next = c.queue[:n], 0
	}
	r := e.ref.Value()
	if r != nil && r.Used() {
		c.queue = append(c.queue, e)
		return
	}
	if r != nil {
		r.Evict()
	}
	c.size -= e.size
}

// CacheStats tells how the page cache stands.
type CacheStats struct {
	Pages  int
	Bytes  int
	Budget int
	Loads  uint64 // pages read from the store since the start
}

// Stats tells how the cache stands.
func (c *Cache) Stats() CacheStats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return CacheStats{Pages: c.len(), Bytes: c.size, Budget: c.budget, Loads: c.loads}
}
