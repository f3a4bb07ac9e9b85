package tree

import (
	"bytes"
	"sync/atomic"

	"weir/internal/invariant"
	"weir/ledger/proof"
)

// Loc is where a keeper has stored a page: the batch of writes that it came with, and its
// number in there. It is local to a node and never hashed. The zero Loc is nowhere.
type Loc struct {
	Batch uint64
	Seq   uint32
	// Of a leaf that is stored as a patch: the same of the whole copy under it.
	UnderSeq   uint32
	UnderBatch uint64
}

// Patched tells whether there is a patch, and a whole copy under it.
func (l Loc) Patched() bool { return l.UnderBatch != 0 }

// Under is where the whole copy under a patch is.
func (l Loc) Under() Loc { return Loc{Batch: l.UnderBatch, Seq: l.UnderSeq} }

// Over returns the place of a patch over a whole copy.
func (l Loc) Over(under Loc) Loc {
	l.UnderBatch, l.UnderSeq = under.Batch, under.Seq
	return l
}

// Source brings back pages that are not in memory.
type Source interface {
	// Load returns the page of a stored reference, verified against its id, and hashed.
	Load(r *Ref) (*Page, error)
}

// Ref is an inner page's link to a child, and the tree's to its root. It holds what the parent
// commits to, and the child itself while that is in memory. All versions of a tree that have
// the page share the Ref, so that a keeper who takes the page out of memory frees it.
//
// Smallest key, hash, id and location are set once, by the writer, before the version that
// needs them is published. Only a stored page leaves memory.
type Ref struct {
	first []byte // smallest key below
	hash  proof.Hash
	id    *proof.Hash // nil: not known, or that of a leaf, which follows from hash and entries
	loc   Loc
	level uint8
	n     uint8       // fill of a leaf, 0: known when it is in memory
	used  atomic.Bool // since the keeper last asked
	page  atomic.Pointer[Page]
	src   Source

	pinned atomic.Pointer[Page] // see Pins
}

func newRef(p *Page) *Ref {
	r := &Ref{first: p.Key(0), level: uint8(p.level)}
	if p.level == 0 {
		r.first, r.n = bytes.Clone(r.first), fillOf(p) // or evicting the leaf would not free its body
	}
	r.page.Store(p)
	return r
}

// StoredRef returns the reference to a stored page that is not in memory.
func StoredRef(level int, first []byte, hash, id proof.Hash, loc Loc, src Source) *Ref {
	return &Ref{first: first, hash: hash, id: &id, loc: loc, level: uint8(level), src: src}
}

// StoredLeaf returns the reference to a stored leaf that is not in memory. fill is as in Page.Fill.
func StoredLeaf(first []byte, hash proof.Hash, fill int, loc Loc, src Source) *Ref {
	return &Ref{first: first, hash: hash, loc: loc, n: uint8(fill), src: src}
}

// Page returns the page, from the source if need be. A page that cannot be had is a Fault.
func (r *Ref) Page() *Page {
	p := r.page.Load()
	if p == nil {
		return r.load()
	}
	if !r.used.Load() {
		r.used.Store(true)
	}
	return p
}

func (r *Ref) load() *Page {
	if p := r.pinned.Load(); p != nil {
		return p
	}
	invariant.Check(r.src != nil, "a page without a source has left memory")
	p, err := r.src.Load(r)
	if err != nil {
		invariant.Raise(err)
	}
	r.used.Store(true)
	return p
}

// Resident returns the page if it is in memory, nil otherwise.
func (r *Ref) Resident() *Page { return r.page.Load() }

// Keep puts a loaded page into memory and returns the one that is there: the first wins.
func (r *Ref) Keep(p *Page) *Page {
	if r.page.CompareAndSwap(nil, p) {
		return p
	}
	if there := r.page.Load(); there != nil {
		return there
	}
	return p
}

// Evict takes the page out of memory, which must be stored.
func (r *Ref) Evict() {
	invariant.Check(r.src != nil, "a page that is not stored is evicted")
	r.page.Store(nil)
}

// Used tells whether the page was read since the last call.
func (r *Ref) Used() bool { return r.used.Swap(false) }

// Level is the page's height above the leaf pages.
func (r *Ref) Level() int { return int(r.level) }

// First is the smallest key below the page; not to be written to.
func (r *Ref) First() []byte { return r.first }

// Hash is the Merkle root of everything below the page, which must be hashed.
func (r *Ref) Hash() proof.Hash { return r.hash }

// ID is the page id: of a hashed leaf always, of an inner page if its keeper has set it.
func (r *Ref) ID() (id proof.Hash, ok bool) {
	switch {
	case r.id != nil:
		return *r.id, true
	case r.level == 0:
		return LeafID(r.entries(), r.hash), true
	}
	return proof.Hash{}, false
}

// HasID tells whether ID knows the page id.
func (r *Ref) HasID() bool { return r.id != nil || r.level == 0 }

// SetID notes the page id of an inner page.
func (r *Ref) SetID(id proof.Hash) { r.id = &id }

// entries is the number of entries of a leaf.
func (r *Ref) entries() int { return EntriesOf(int(r.fill())) }

// fill is the entry count of a leaf, or OversizedFill.
func (r *Ref) fill() uint8 {
	if r.n == 0 {
		return fillOf(r.Page())
	}
	return r.n
}

// Loc is where the page is stored, zero if it is not.
func (r *Ref) Loc() Loc { return r.loc }

// Stored notes where the page, and with it all below, will be found.
func (r *Ref) Stored(loc Loc, src Source) { r.loc, r.src = loc, src }

// rehash fills in the hashes of a page and of all below it that are not hashed yet.
func (r *Ref) rehash() {
	p := r.page.Load()
	if p == nil || p.hashed {
		return
	}
	p.rehash()
	r.hash = p.Hash()
}
