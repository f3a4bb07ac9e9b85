package tree

import "bytes"

// The footprint of a set of keys is the total size of the pages on their search paths, which a
// write to them copies. It excludes the root, and oversized leaves, which are replaced rather than
// copied. Footprints are part of the protocol, so they must not depend on what is in memory.

// PageOverhead is the number of bytes that the hashes of a page count as.
const PageOverhead = 2 << 10

// footprint returns what the page adds to a footprint.
func (p *Page) footprint() int64 { return int64(len(p.body) + PageOverhead) }

// Footprint returns the footprint of a batch with ascending keys. It stops reading pages once the
// result exceeds limit.
func (t *Tree) Footprint(batch []Change, limit int64) int64 {
	a := prefetcher{root: t.root, n: len(batch), key: func(i int) []byte { return batch[i].Key }}
	return t.root.Page().footprintBelow(&a, batch, limit)
}

func (p *Page) footprintBelow(a *prefetcher, batch []Change, limit int64) (size int64) {
	for i := 0; p.level > 0 && len(batch) > 0 && size <= limit; i++ {
		var part []Change
		i = p.floor(i, batch[0].Key)
		if part, batch = p.route(i, batch); !p.kids[i].Oversized() {
			kid := a.page(p.kids[i], part[0].Key)
			size += kid.footprint()
			size += kid.footprintBelow(a, part, limit-size)
		}
	}
	return size
}

// PathSet accumulates the footprint of keys that arrive one at a time, in any order.
type PathSet struct {
	root *Ref
	// levels has the first keys of the counted pages, by level. A Ref would not identify a page,
	// because reloading an evicted parent makes new ones.
	levels []map[string]struct{}
	lo, hi []byte // the range of the last key's leaf
}

// NewPathSet returns an empty set of paths in the tree.
func (t *Tree) NewPathSet() *PathSet {
	s := &PathSet{root: t.root, levels: make([]map[string]struct{}, t.root.Level())}
	for i := range s.levels {
		s.levels[i] = map[string]struct{}{}
	}
	return s
}

// pastEnd is above every key, including the high sentinel.
var pastEnd = []byte{0xff, 0}

// Add adds the path of a key, and returns by how much the footprint has grown.
func (s *PathSet) Add(key []byte) (size int64) {
	if bytes.Compare(key, s.hi) < 0 && bytes.Compare(key, s.lo) >= 0 {
		return 0
	}
	s.lo, s.hi = nil, pastEnd
	for r, level := s.root, len(s.levels)-1; level >= 0; level-- {
		p := r.Page()
		i := p.floor(1, key)
		if r, s.lo = p.kids[i], p.Key(i); i+1 < p.Len() {
			s.hi = p.Key(i + 1)
		}
		if _, counted := s.levels[level][string(s.lo)]; !counted && !r.Oversized() {
			s.levels[level][string(s.lo)] = struct{}{}
			size += r.Page().footprint()
		}
	}
	return size
}
