package tree

import "weir/internal/stages"

// A Lookup is the result of searching a key ahead of its use. It has copies of what a write to the
// key needs, so that the writer does not wait for the memory of pages.
type Lookup struct {
	Key   []byte
	Value []byte // nil if the key is absent
	// path has the pages below the root, from the leaf up. It is nil unless the result is known.
	path []pathPage
}

// pathPage is a page as a PathSet counts it.
type pathPage struct {
	first     string
	footprint int64
	ref       *Ref
	page      *Page
}

const (
	// lookupKeys is the number of keys that one task of LookUp searches.
	lookupKeys = 128
	// lookupValueBytes limits the values that LookUp copies. It is not charged for them.
	lookupValueBytes = 1 << 10
)

// Known reports whether LookUp has set Value.
func (l *Lookup) Known() bool { return l.path != nil }

// LookUp searches the keys of lookups, which may be in any order, in parallel. It leaves out those
// with large values.
func (t *Tree) LookUp(task *stages.Task, lookups []Lookup) {
	levels := t.root.Level()
	task.Run((len(lookups)+lookupKeys-1)/lookupKeys, func(_ *stages.Task, i int) {
		part := lookups[i*lookupKeys : min(len(lookups), (i+1)*lookupKeys)]
		paths, copies := make([]pathPage, levels*len(part)), make(arena, 0, 128*len(part))
		for k := range part {
			t.lookUp(&part[k], paths[k*levels:(k+1)*levels], &copies)
		}
	})
}

func (t *Tree) lookUp(l *Lookup, path []pathPage, copies *arena) {
	p := t.root.Page()
	for p.level > 0 {
		i := p.floor(1, l.Key)
		if p.kids[i].Oversized() {
			return
		}
		first, r := string(p.Key(i)), p.kids[i]
		p = r.Page()
		path[p.level] = pathPage{first, p.footprint(), r, p}
	}
	if value := p.match(p.ceil(0, l.Key), l.Key); value == nil {
		l.path = path
	} else if len(value) <= lookupValueBytes {
		l.Value, l.path = copies.add(value), path
	}
}

// arena holds copies of small slices next to each other.
type arena []byte

func (a *arena) add(b []byte) []byte {
	*a = append(*a, b...)
	return (*a)[len(*a)-len(b) : len(*a) : len(*a)]
}

// AddKnown is Add for the key of a known Lookup in the same tree.
func (s *PathSet) AddKnown(l *Lookup) (size int64) {
	for level, p := range l.path {
		before := len(s.levels[level])
		if s.levels[level][p.first] = struct{}{}; len(s.levels[level]) == before {
			break // its ancestors have been counted too
		}
		s.pins.add(p.ref, p.page)
		size += s.price(level, p.footprint)
	}
	return size
}
