package light

import (
	"container/list"
	"sync"

	"weir/ledger/proof"
	"weir/stream/access"
)

// CopiesMax is the size in bytes of the cache of verified rows.
const CopiesMax = 256 << 20

// rangeID identifies a key range of a tree, or a span of a stream's rows.
type rangeID struct {
	unit   proof.Unit
	lo, hi string
	span   access.Span // for a stream; the zero value for a tree
	schema uint32      // the schema version into which a stream's rows are decoded
}

// rangeBytes is the approximate overhead of a cached range. It matters because many ranges are
// empty.
const rangeBytes = 512

// verifiedRange holds the verified rows of a range as of one root of its unit. Once cached it is
// immutable, and is replaced rather than updated.
type verifiedRange struct {
	root  proof.Hash
	at    int64         // the last height at which root was known to be current
	rows  sortedEntries // for a tree
	end   []byte        // for a tree: rows is complete below this key
	log   []logBatch    // for a stream
	next  int64         // for a stream: rows may be missing from this offset on
	bytes int64
	// blinded is set if root is that of the blinded tree. That tree has different keys, so a
	// difference proof against it would show no deletions.
	blinded bool
}

// rangeCache is an LRU cache of verified ranges.
type rangeCache struct {
	mu      sync.Mutex
	entries map[rangeID]*list.Element
	order   *list.List // of *cacheEntry, most recently used first
	bytes   int64
	max     int64
}

type cacheEntry struct {
	id rangeID
	c  *verifiedRange
}

func newRangeCache(limit int64) *rangeCache {
	return &rangeCache{entries: map[rangeID]*list.Element{}, order: list.New(), max: limit}
}

func (s *rangeCache) get(id rangeID) *verifiedRange {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := s.entries[id]
	if e == nil {
		return nil
	}
	s.order.MoveToFront(e)
	return e.Value.(*cacheEntry).c
}

func (s *rangeCache) put(id rangeID, c *verifiedRange) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.entries[id]; e != nil {
		s.drop(e)
	}
	s.entries[id] = s.order.PushFront(&cacheEntry{id, c})
	s.bytes += c.bytes + rangeBytes
	for s.bytes > s.max && s.order.Len() > 0 {
		s.drop(s.order.Back())
	}
}

func (s *rangeCache) drop(e *list.Element) {
	k := s.order.Remove(e).(*cacheEntry)
	delete(s.entries, k.id)
	s.bytes -= k.c.bytes + rangeBytes
}
