package tree

import (
	"crypto/sha256"
	"math/bits"
	"sync"

	"weir/ledger/multisha"
	"weir/ledger/proof"
)

// hashCount is the number of hashes of a binary tree over n > 0 entries, all levels together.
func hashCount(n int) int {
	total := n
	for ; n > 1; total += n {
		n = (n + 1) / 2
	}
	return total
}

// PageDomain is the first byte of what the id of a page is the hash of.
const PageDomain = 0x05

// LeafID is the id of a leaf page of n entries with a Merkle root, which commits to all else:
// SHA-256(05 || 00 || n u8 || root).
func LeafID(n int, root proof.Hash) proof.Hash {
	var b [3 + len(root)]byte
	b[0], b[2] = PageDomain, byte(n)
	copy(b[3:], root[:])
	return sha256.Sum256(b[:])
}

// groupPages is the number of pages that are hashed together. Even the top level of their binary
// trees then fills all lanes, and the pages still fit in the processor's cache.
const groupPages = multisha.Lanes

// hasher computes the hashes of pages. It queues hashes that do not depend on each other, so that
// multisha can compute them together.
type hasher struct {
	leaves leafQueue
	inners innerQueue
	bare   [groupPages][2 * Fanout]proof.Hash // the hashes of bare leaves while they are computed
	read   byte                               // keeps the reads of entries from being optimised away
}

var hashers = sync.Pool{New: func() any {
	h := new(hasher)
	for i := range multisha.Lanes {
		leaf, inner := h.leaves.buffers[i][:leafPreimage], h.inners.buffers[i][:innerPreimage]
		leaf[0], leaf[1], leaf[2+sha256.Size] = proof.DomainLeaf, sha256.Size, sha256.Size
		inner[0] = proof.DomainInner
		h.leaves.preimages[i], h.inners.preimages[i] = leaf, inner
	}
	return h
}}

// rehash fills in the hashes of a page and of all below it that are not hashed yet.
func (p *Page) rehash() {
	h := hashers.Get().(*hasher)
	h.pages([]*Page{p})
	hashers.Put(h)
}

// pages hashes up to groupPages unhashed pages of one level.
func (h *hasher) pages(group []*Page) {
	if group[0].level == 0 {
		h.entries(group)
	} else {
		h.children(group)
	}
	var trees [groupPages]binaryTree
	for i, p := range group {
		t := &trees[i]
		t.hashes, t.n = p.hashes, p.Len()
		if p.aligned {
			copy(p.hashes[p.Len():], p.base.hashes[p.Len():])
			t.aligned, t.fresh = true, p.fresh
		} else if p.base != nil {
			t.old, t.m = p.base.hashes, p.base.Len()
		}
	}
	h.fill(trees[:len(group)])
	for _, p := range group {
		if p.base, p.aligned, p.hashed = nil, false, true; p.bare {
			p.root[0] = p.Hash()
			p.hashes = p.root[:]
		} else {
			p.fresh = 0
		}
	}
}

// entries hashes the fresh entries of leaves.
func (h *hasher) entries(group []*Page) {
	// The leaves have left the processor's cache since Apply made them. These reads do not depend on
	// one another, so their misses overlap.
	read := h.read
	for _, p := range group {
		for m := p.fresh; m != 0; m &= m - 1 {
			read ^= p.body[p.at[bits.TrailingZeros32(m)]]
		}
	}
	h.read = read
	for k, p := range group {
		if p.bare {
			p.hashes = h.bare[k][:hashCount(p.Len())]
		}
		for m := p.fresh; m != 0; m &= m - 1 {
			i := bits.TrailingZeros32(m)
			key, value := p.Entry(i)
			h.leaves.add(&p.hashes[i], key, value)
		}
	}
	h.leaves.flush()
}

// children hashes the fresh children of inner pages.
func (h *hasher) children(group []*Page) {
	var refs [groupPages]*Ref
	var kids [groupPages]*Page
	n := 0
	flush := func() {
		h.pages(kids[:n])
		for i, r := range refs[:n] {
			r.hash = kids[i].Hash()
		}
		n = 0
	}
	for _, p := range group {
		for m := p.fresh; m != 0; m &= m - 1 {
			r := p.kids[bits.TrailingZeros32(m)]
			if kid := r.Resident(); kid != nil && !kid.hashed {
				refs[n], kids[n] = r, kid
				if n++; n == groupPages {
					flush()
				}
			}
		}
	}
	if n > 0 {
		flush()
	}
	for _, p := range group {
		for m := p.fresh; m != 0; m &= m - 1 {
			i := bits.TrailingZeros32(m)
			p.hashes[i] = p.kids[i].hash
		}
	}
}

// binaryTree is a binary Merkle tree whose levels are being computed from the bottom up.
type binaryTree struct {
	hashes, old []proof.Hash // from the current level up; old is an earlier version, if any
	n, m        int          // their numbers of hashes at the current level
	aligned     bool         // only the ancestors of fresh hashes are missing
	fresh       uint32
}

// fill completes trees of which the lowest level is known, one level of all trees at a time.
func (h *hasher) fill(trees []binaryTree) {
	for more := true; more; h.inners.flush() {
		more = false
		for i := range trees {
			t := &trees[i]
			switch {
			case t.n == 1:
				continue
			case t.aligned:
				t.queuePaths(&h.inners)
			default:
				t.queueLevel(&h.inners)
			}
			if t.n%2 == 1 {
				t.hashes[t.n+t.n/2] = t.hashes[t.n-1]
			}
			t.hashes, t.n, more = t.hashes[t.n:], (t.n+1)/2, true
		}
	}
}

// queuePaths queues the parents of the fresh hashes.
func (t *binaryTree) queuePaths(q *innerQueue) {
	m := t.fresh
	for t.fresh = 0; m != 0; {
		j := bits.TrailingZeros32(m) / 2
		m &^= 3 << (2 * j)
		t.fresh |= 1 << j
		if 2*j+1 < t.n {
			q.add(&t.hashes[t.n+j], &t.hashes[2*j], &t.hashes[2*j+1])
		}
	}
}

// queueLevel queues all parents. Where the old tree has the same two children at the same place,
// their parent is taken from there: comparing 64 bytes is far cheaper than hashing them.
func (t *binaryTree) queueLevel(q *innerQueue) {
	for j := range t.n / 2 {
		left, right := &t.hashes[2*j], &t.hashes[2*j+1]
		if 2*j+1 < t.m && *left == t.old[2*j] && *right == t.old[2*j+1] {
			t.hashes[t.n+j] = t.old[t.m+j]
		} else {
			q.add(&t.hashes[t.n+j], left, right)
		}
	}
	if t.m > 1 {
		t.old, t.m = t.old[t.m:], (t.m+1)/2
	}
}
