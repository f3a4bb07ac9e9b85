package state

import (
	"fmt"
	"iter"
	"slices"

	"weir/internal/invariant"
)

// This file implements the reloading of chunks that the buffer pool has evicted.
//
// A chunk that has not been written since a checkpoint is contained in the pages of that checkpoint
// and of every later one. It can therefore be evicted without being written anywhere. Its link
// stays in memory and records the chunk's separator, entry count and cost. A batch of sorted keys
// looks up its links first, and then reloads all evicted chunks in a single call to the Store.
//
// A chunk is reloaded as a given number of entries starting at its separator. Any write between
// the separator and the first key rewrites the chunk, so the store has no entry there. It cannot be
// addressed by page position, because checkpoints move pages. Nor can it be read up to the next
// separator, because that would resurrect the entries in between that have been deleted since the
// checkpoint.
//
// Chunks are evicted only while a Runs has a single version. Until the next eviction, evicted links
// with the same separator therefore refer to the same chunk, and versions can share it without an
// extra indirection.

// Want is a request for the first Entries entries whose keys are at least From. If Below is not
// nil, all of them are less than Below.
type Want = struct {
	From, Below []byte
	Entries     int
}

// Store provides the entries of one Runs as of the last checkpoint whose pages have been written.
type Store interface {
	// Read visits the entries of each request in ascending order. The requests are also in ascending
	// order. The slices passed to visit are valid only during that call. Read panics with an
	// invariant.Fault if it cannot read an entry.
	Read(wants []Want, visit func(want int, key, value []byte))
}

// Leaf describes up to 256 consecutive stored entries: their first key, their number and their
// cost. Key may be cut to MinSeparator or more bytes, if it still exceeds all earlier keys. Bytes,
// the size of their keys and values, may be an estimate.
type Leaf struct {
	Key                  []byte
	Entries, Cost, Bytes int
}

// maxReadAhead is the maximum number of chunks that a sequential scan reloads at once.
const maxReadAhead = 64

// loader reloads the evicted chunks of one Runs.
type loader struct {
	store    Store
	reloaded map[string]page // chunks reloaded since the last eviction, by separator
	reads    uint64          // chunks reloaded since the Runs was created
	hand     int             // the CLOCK hand: the next branch to evict from
	tally    tally
	draft    draft // scratch space for read

	// Read-ahead state: a scan that reaches the chunk whose separator is expected has already read
	// stride chunks sequentially.
	expected []byte
	stride   int
}

// missingChunk identifies an evicted chunk. below is the separator of the next chunk, if known.
type missingChunk struct {
	br    *branch
	chunk int
	below []byte
}

// evicted reports whether the chunk's entries are not in memory.
func (l *link) evicted() bool { return l.base == nil }

// Open replaces the state with the contents of a store, described by leaves in ascending order. It
// reads nothing: all chunks start out evicted.
func (r *Runs) Open(store Store, leaves iter.Seq[Leaf]) {
	b := builder{old: Version{shelf: &loader{store: store}}}
	for l := range leaves {
		b.push(newLink(chunk{}, size{l.Entries, l.Bytes, l.Cost}, r.turn), l.Key)
	}
	r.cur = b.finish()
	r.accepted = r.cur
}

// Fork returns a version with the same entries that shares nothing mutable with v, so that another
// goroutine can use it. It reloads the chunks that are evicted now from store. It takes time in
// proportion to the number of chunks, and copies no entries.
func (v Version) Fork(store Store) Version {
	fork := Version{branches: make([]*branch, len(v.branches)), ends: v.ends, size: v.size}
	fork.shelf = &loader{store: store}
	for i, br := range v.branches {
		own := *br
		own.links, own.census = slices.Clone(br.links), census{}
		fork.branches[i] = &own
	}
	return fork
}

// open is like at, but reloads the chunk if it has been evicted.
func (v Version) open(p place) *link {
	l := v.at(p)
	if l != nil && l.evicted() {
		v.readAhead(p)
	}
	return l
}

// use is like open, but also sets the chunk's reference bit. It is called for seeks, so that their
// chunks stay in memory longer than those that a scan merely passes over.
func (v Version) use(p place) *link {
	if v.shelf == nil {
		return v.at(p)
	}
	l := v.open(p)
	if l != nil {
		l.used = true
	}
	return l
}

func (v Version) missing(p place) missingChunk {
	return missingChunk{v.branches[p.branch], p.chunk, v.low(v.next(p))}
}

// readAhead reloads a chunk. During a sequential scan, it doubles the number of chunks that it
// reloads each time.
func (v Version) readAhead(p place) {
	s := v.shelf
	if s.expected == nil || string(s.expected) != string(v.low(p)) {
		s.stride = 0
	}
	var list []missingChunk
	for n := min(maxReadAhead, max(1, s.stride)); len(list) < n; p = v.next(p) {
		if l := v.at(p); l == nil || !l.evicted() {
			break
		}
		list = append(list, v.missing(p))
	}
	s.expected, s.stride = v.low(p), s.stride+len(list)
	s.load(list)
}

// fetch reloads the chunks that contain n ascending keys in one read, as far as a Meter allows.
func (v Version) fetch(n int, key func(i int) []byte) {
	if v.shelf == nil || len(v.branches) == 0 {
		return
	}
	var list []missingChunk
	at, last := place{}, place{branch: -1}
	for i := range n {
		if at = v.find(key(i), at); at == last {
			continue
		}
		l := v.at(at)
		if v.beside(at, key(i)) {
			continue
		}
		if l.used, last = true, at; l.evicted() && v.extents.mayPrefetch(l) {
			list = append(list, v.missing(at))
		}
	}
	v.shelf.load(list)
}

// Prefetch loads the chunks for n keys that a cursor will seek, which should be in ascending
// order. It affects only performance: the chunks are reloaded in one read instead of one at a time.
func (v Version) Prefetch(n int, key func(i int) []byte) { v.fetch(n, key) }

// PrefetchKeys is like Prefetch for a slice of keys.
func (v Version) PrefetchKeys(keys [][]byte) {
	v.fetch(len(keys), func(i int) []byte { return keys[i] })
}

// load reloads the given chunks, which must be in ascending order. It reuses chunks that another
// version has already reloaded.
func (s *loader) load(list []missingChunk) {
	list = slices.DeleteFunc(list, func(a missingChunk) bool {
		p := s.reloaded[string(a.br.low(a.chunk))]
		if p != nil {
			s.install(a, p)
		}
		return p != nil
	})
	if len(list) > 0 {
		s.read(list)
	}
}

// read reloads chunks from the store. It raises any failure as a local fault of this node. Treating
// it as a broken invariant would suspend the view here but not on other nodes.
func (s *loader) read(list []missingChunk) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case invariant.Fault:
			panic(p)
		default:
			invariant.Raise(fmt.Errorf("reading the state of a view: %v", p))
		}
	}()
	wants := make([]Want, len(list))
	for i, a := range list {
		wants[i] = Want{a.br.low(a.chunk), a.below, int(a.br.links[a.chunk].entries)}
	}
	if s.reloaded == nil {
		s.reloaded = make(map[string]page, len(list))
	}
	d, done := &s.draft, 0
	d.reset()
	s.store.Read(wants, func(i int, key, value []byte) {
		if d.add(key, nil, value); d.len() < wants[i].Entries {
			return
		}
		a := list[i]
		invariant.Check(i == done && d.size(d.len()).cost == int(a.br.links[a.chunk].cost),
			"the stored entries from key %x differ from the evicted ones", wants[i].From)
		p := d.cut(d.len())
		s.reloaded[string(wants[i].From)] = p
		s.install(a, p)
		done++
	})
	invariant.Check(done == len(list), "%d of %d chunks are stored", done, len(list))
	if s.reads += uint64(done); cap(d.data) > scratchMax {
		d.data = nil
	}
}

// install attaches the reloaded entries to the chunk's link.
func (s *loader) install(a missingChunk, p page) {
	l, size := &a.br.links[a.chunk], len(p)-int(p.start(0))
	s.tally.count(a.br, l, -1)
	a.br.bytes += size - int(l.bytes)
	l.base, l.bytes = p, uint32(size)
	s.tally.count(a.br, l, 1)
}
