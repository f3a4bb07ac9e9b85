package state

import (
	"fmt"
	"iter"
	"slices"

	"weir/internal/invariant"
)

// A chunk that nobody has written since a checkpoint is in that checkpoint's pages, and in those of
// every later one. So it can leave memory, and its link stays: first key, entries, cost.
//
//	sorted keys of a batch ─► branches ─► │ here │ away │ here, written since the checkpoint │
//	                             └ all that are away, at once ─► Store
//
// It comes back as so many entries from its first key on. Not by the place of a page, which
// checkpoints move; and not as all up to the next chunk, for what has been deleted in between since
// the checkpoint would rise again.
//
// Chunks leave only while a Runs has one version. So until they do again, links that are away and
// have the same first key are one chunk, and versions need no cell to share it by.

// Want asks for the first Entries entries whose keys are not below From. All of them are below
// Below, unless that is nil.
type Want = struct {
	From, Below []byte
	Entries     int
}

// Store has the entries of one Runs as of the last checkpoint that is packed.
type Store interface {
	// Read visits the entries of each want, ascending; wants ascend too. Slices are valid only during
	// the call. What it cannot read is an invariant.Fault.
	Read(wants []Want, visit func(want int, key, value []byte))
}

// Leaf is a run of stored entries, 256 at most: its first key, how many they are, and their cost.
// Bytes, of keys and values, may be a guess.
type Leaf struct {
	Key                  []byte
	Entries, Cost, Bytes int
}

// readOnMax is how many chunks are read at once for a walk that goes from one into the next.
const readOnMax = 64

// shelf brings back the chunks of one Runs.
type shelf struct {
	store Store
	back  map[string]page // by first key: what has come back since chunks last left
	reads uint64          // chunks, since the Runs was made
	hand  int             // the branch at which chunks leave next
	tally tally
	draft draft // scratch of read

	// A walk that runs into the chunk with this first key has read stride chunks before it.
	expected []byte
	stride   int
}

// absent is a chunk that is away, and the first key of the next, if that is known.
type absent struct {
	br    *branch
	chunk int
	below []byte
}

// away tells whether the entries of the chunk are not in memory.
func (l *link) away() bool { return l.base == nil }

// Open replaces the state by what a store has, in these leaves, ascending. It reads none of them.
func (r *Runs) Open(store Store, leaves iter.Seq[Leaf]) {
	b := builder{old: Version{shelf: &shelf{store: store}}}
	for l := range leaves {
		b.push(newLink(chunk{}, size{l.Entries, l.Bytes, l.Cost}, r.turn), l.Key)
	}
	r.cur = b.finish()
	r.accepted = r.cur
}

// open is at for whoever reads the chunk.
func (v Version) open(p place) *link {
	l := v.at(p)
	if l != nil && l.away() {
		v.readOn(p)
	}
	return l
}

// use is open for whoever has sought a key: the chunk leaves later than one that was walked over.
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

func (v Version) absent(p place) absent {
	return absent{v.branches[p.branch], p.chunk, v.low(v.next(p))}
}

// readOn brings a chunk back, and for a walk that goes on and on twice as many each time.
func (v Version) readOn(p place) {
	s := v.shelf
	if s.expected == nil || string(s.expected) != string(v.low(p)) {
		s.stride = 0
	}
	var list []absent
	for n := min(readOnMax, max(1, s.stride)); len(list) < n; p = v.next(p) {
		if l := v.at(p); l == nil || !l.away() {
			break
		}
		list = append(list, v.absent(p))
	}
	s.expected, s.stride = v.low(p), s.stride+len(list)
	s.bring(list)
}

// fetch brings back the chunks of n ascending keys, all at once.
func (v Version) fetch(n int, key func(i int) []byte) {
	if v.shelf == nil || len(v.branches) == 0 {
		return
	}
	var list []absent
	at, last := place{}, place{branch: -1}
	for i := range n {
		if at = v.find(key(i), at); at == last {
			continue
		}
		l := v.at(at)
		if l.used, last = true, at; l.away() {
			list = append(list, v.absent(at))
		}
	}
	v.shelf.bring(list)
}

// Announce says that a cursor will seek n keys, which should ascend. It changes nothing but time:
// what they need is read at once, and not one after the other.
func (v Version) Announce(n int, key func(i int) []byte) { v.fetch(n, key) }

// AnnounceKeys is Announce for a list.
func (v Version) AnnounceKeys(keys [][]byte) {
	v.fetch(len(keys), func(i int) []byte { return keys[i] })
}

// bring brings chunks back; they ascend.
func (s *shelf) bring(list []absent) {
	list = slices.DeleteFunc(list, func(a absent) bool {
		p := s.back[string(a.br.low(a.chunk))]
		if p != nil {
			s.place(a, p)
		}
		return p != nil
	})
	if len(list) > 0 {
		s.read(list)
	}
}

// read brings chunks back from the store. Whatever goes wrong is a fault of this node: as a broken
// invariant it would suspend the view, which the other nodes do not.
func (s *shelf) read(list []absent) {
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
	if s.back == nil {
		s.back = make(map[string]page, len(list))
	}
	d, done := &s.draft, 0
	d.reset()
	s.store.Read(wants, func(i int, key, value []byte) {
		if d.add(key, nil, value); d.len() < wants[i].Entries {
			return
		}
		a := list[i]
		invariant.Check(i == done && d.size(d.len()).cost == int(a.br.links[a.chunk].cost),
			"the entries from key %x on are not those that left memory", wants[i].From)
		p := d.cut(d.len())
		s.back[string(wants[i].From)] = p
		s.place(a, p)
		done++
	})
	invariant.Check(done == len(list), "%d of %d chunks are stored", done, len(list))
	if s.reads += uint64(done); cap(d.data) > scratchMax {
		d.data = nil
	}
}

// place gives the chunk its entries.
func (s *shelf) place(a absent, p page) {
	l, bytes := &a.br.links[a.chunk], len(p)-int(p.start(0))
	s.tally.count(a.br, l, -1)
	a.br.bytes += bytes - int(l.bytes)
	l.base, l.bytes = p, uint32(bytes)
	s.tally.count(a.br, l, 1)
}
