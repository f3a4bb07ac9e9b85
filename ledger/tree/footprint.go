package tree

import "bytes"

// The footprint of a set of keys is the total size of the pages on their search paths, which a
// write to them copies. It excludes the root, and oversized leaves, which are replaced rather than
// copied. Footprints are part of the protocol, so they must not depend on what is in memory.

// PageOverhead is the number of bytes that the hashes of a page count as.
const PageOverhead = 2 << 10

// footprint returns what the page adds to a footprint.
func (p *Page) footprint() int64 { return int64(len(p.body) + PageOverhead) }

// LeafPrices raise what a leaf adds to a footprint, since even a short one takes long to read and
// hash. Above PlainLeaf, they rise in proportion to its footprint. The zero value adds nothing.
type LeafPrices struct {
	Least int64 // for any leaf
	// Stored is the least for a leaf that is unchanged since the last checkpoint, which a node may
	// have to read and verify.
	Stored int64
}

// FullLeaf is the footprint of a leaf of LeafBytes, and PlainLeaf that of one of 5 KiB.
const FullLeaf, PlainLeaf = LeafBytes + PageOverhead, 5<<10 + PageOverhead

// leafPrice returns what a leaf adds to a footprint, given one of LeafPrices.
func leafPrice(footprint, least int64) int64 {
	return max(footprint, least*min(max(footprint, PlainLeaf), FullLeaf)/PlainLeaf)
}

// of returns what a page adds to a footprint in a tree of the given epoch.
func (c LeafPrices) of(p *Page, epoch uint32) int64 {
	switch {
	case p.level > 0:
		return p.footprint()
	case p.from.epoch < epoch:
		return leafPrice(p.footprint(), max(c.Least, c.Stored))
	}
	return leafPrice(p.footprint(), c.Least)
}

// Footprint returns the footprint of a batch with ascending keys, and pins its pages. It stops
// reading them once the result exceeds limit.
func (t *Tree) Footprint(batch []Change, prices LeafPrices, limit int64, pins *Pins) int64 {
	a := prefetcher{root: t.root, n: len(batch), key: func(i int) []byte { return batch[i].Key }}
	price := func(r *Ref, p *Page) int64 {
		pins.add(r, p)
		return prices.of(p, t.epoch)
	}
	root := t.root.Page()
	pins.add(t.root, root)
	return root.footprintBelow(&a, batch, price, limit)
}

func (p *Page) footprintBelow(
	a *prefetcher, batch []Change, price func(*Ref, *Page) int64, limit int64,
) (size int64) {
	for i := 0; p.level > 0 && len(batch) > 0 && size <= limit; i++ {
		var part []Change
		i = p.floor(i, batch[0].Key)
		if part, batch = p.route(i, batch); !p.kids[i].Oversized() {
			kid := a.page(p.kids[i], part[0].Key)
			size += price(p.kids[i], kid)
			size += kid.footprintBelow(a, part, price, limit-size)
		}
	}
	return size
}

// PathSet accumulates the footprint of keys that arrive one at a time, in any order.
type PathSet struct {
	// LeastLeaf is as LeafPrices.Least.
	LeastLeaf int64

	root *Ref
	pins *Pins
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

// PinTo pins the root, and each page that is counted.
func (s *PathSet) PinTo(pins *Pins) {
	if s.pins = pins; pins != nil {
		pins.add(s.root, s.root.Page()) // reloading it would lose the references to the others
	}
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
			page := r.Page()
			s.pins.add(r, page)
			size += s.price(level, page.footprint())
		}
	}
	return size
}

func (s *PathSet) price(level int, footprint int64) int64 {
	if level > 0 {
		return footprint
	}
	return leafPrice(footprint, s.LeastLeaf)
}
