package tree

import "sync"

// Pins keeps pages in memory until Release, even if their cache evicts them. A block pays for a
// page once, so it must not have to read it again, however small the cache is. Pins affects only
// performance, and is safe for concurrent use. A nil Pins keeps nothing.
type Pins struct {
	mu   sync.Mutex
	refs []*Ref
}

// add pins p, the page of r. It skips those of the current block, which cannot be evicted, and are
// garbage as soon as they are replaced.
func (s *Pins) add(r *Ref, p *Page) {
	if s == nil || !p.hashed || !r.pinned.CompareAndSwap(nil, p) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refs = append(s.refs, r)
}

// Release unpins all pages.
func (s *Pins) Release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.refs {
		r.pinned.Store(nil)
	}
	s.refs = nil
}
