package tree

import (
	"math/bits"
	"sync/atomic"
)

// Place is where a page will have been stored whole: its keeper fills it in when that is done.
// Pages that replace the page hold on to it, not to the page.
type Place struct{ Loc Loc }

// origin says what a keeper has of a leaf.
//
// A leaf of which little has changed since it was stored is stored as a patch: the entries that its
// last whole copy does not have, and which of that copy's it still has. What that comes to is
// counted as the leaf is edited, from one checkpoint to the next.
type origin struct {
	epoch uint32 // in which the page was made; what is older is stored as it is
	under *Place // the whole copy that a patch refers to, nil: none
	kept  uint32 // entries of that copy that the page still has
	fresh uint32 // entries of the page that it does not have
	place atomic.Pointer[Place]
}

// Place is where the page is stored whole, or will be.
func (p *Page) Place() *Place {
	if at := p.from.place.Load(); at != nil {
		return at
	}
	p.from.place.CompareAndSwap(nil, new(Place))
	return p.from.place.Load()
}

// Patch tells of a leaf over which whole copy it is a patch, which of its entries, one a bit, it
// still has, and which entries of the leaf it has not. ok is false for a page that is stored whole:
// there is no such copy, or more than half of the page is new.
func (p *Page) Patch() (under *Place, kept, fresh uint32, ok bool) {
	f := &p.from
	return f.under, f.kept, f.fresh, f.under != nil && 2*bits.OnesCount32(f.fresh) <= p.Len()
}

// SetStored notes how a loaded leaf is stored: whole at a place, or as a patch over another copy.
func (p *Page) SetStored(at Loc, kept, fresh uint32) {
	if at.Patched() {
		p.from.under, p.from.kept, p.from.fresh = &Place{at.Under()}, kept, fresh
		return
	}
	p.from.place.Store(&Place{at})
}

// since returns what a page that replaces a leaf in an epoch differs from.
func (p *Page) since(epoch uint32) (under *Place, kept, fresh uint32) {
	under, kept, fresh, patch := p.Patch()
	if p.from.epoch < epoch && !patch {
		return p.Place(), 1<<p.Len() - 1, 0
	}
	return under, kept, fresh
}

// without takes away the entry of the whole copy that entry i of the page is, if it is one.
func without(kept, all, fresh uint32, i int) uint32 {
	if fresh>>i&1 == 1 {
		return kept
	}
	for n := bits.OnesCount32(^fresh & (1<<i - 1)); n > 0; n-- {
		all &= all - 1 // the lowest goes
	}
	return kept &^ (all & -all)
}

// Seal returns the tree for the blocks behind a checkpoint, which stores this one's pages as they
// are now.
func (t *Tree) Seal() *Tree { return &Tree{root: t.root, epoch: t.epoch + 1} }

// Replaced returns the total size of the leaves of the last checkpoint whose entries have changed
// since. Their successors cannot be evicted before the next one. It is part of the protocol, and so
// must be the same whether the tree was sealed or opened.
func (t *Tree) Replaced() int64 { return t.replaced }

// Superseded returns the total size of the hashed pages that Apply has copied since the tree was
// sealed or opened. Earlier versions keep them in memory. It is not part of the protocol.
func (t *Tree) Superseded() int64 { return t.superseded }

// replace notes that entries of a page change.
func (w *writer) replace(p *Page) {
	if p.level == 0 && p.from.epoch < w.epoch {
		w.replaced += p.footprint()
	}
	if p.hashed {
		w.superseded += p.footprint()
	}
}
