package tree

import (
	"bytes"

	"weir/ledger/proof"
)

// partLevel is the level of the subtrees that Parts visits. They have about 14,000 entries.
const partLevel = 2

// Part is the entries of one subtree of a hashed tree with lo <= key < hi.
type Part struct {
	ref    *Ref
	lo, hi []byte
	end    []byte // all keys of the subtree are less
}

// Parts splits the range lo <= key < hi of a hashed tree at the boundaries of subtrees with a few
// thousand entries, and visits the parts in order until visit returns false. The bounds are those
// of Scan. It reads no page of the parts themselves.
func (t *Tree) Parts(lo, hi []byte, visit func(Part) bool) {
	end := []byte{proof.SentinelHigh, 0}
	if hi == nil {
		hi = end
	}
	// A small tree has several parts too, so that one change leaves most of them as they were.
	level := max(min(t.root.Level()-1, partLevel), 1)
	Part{t.root, lo, hi, end}.descend(level, visit)
}

func (p Part) descend(level int, visit func(Part) bool) bool {
	if p.ref.Level() <= level {
		return visit(p)
	}
	return p.Split(func(kid Part) bool { return kid.descend(level, visit) })
}

// Level returns the height of the part's subtree above the leaf pages.
func (p Part) Level() int { return p.ref.Level() }

// Split visits the parts one level below p, which must not be a leaf, until visit returns false.
func (p Part) Split(visit func(Part) bool) bool {
	page := p.ref.Page()
	for i := max(page.floor(0, p.lo), 0); i < len(page.kids); i++ {
		if bytes.Compare(page.Key(i), p.hi) >= 0 {
			break
		}
		kid := Part{page.kids[i], p.lo, p.hi, p.end}
		if i+1 < len(page.kids) {
			kid.end = page.Key(i + 1)
		}
		if !visit(kid) {
			return false
		}
	}
	return true
}

// Bounds returns the part's range of keys. The ranges of successive parts adjoin.
func (p Part) Bounds() (lo, hi []byte) {
	if lo, hi = p.lo, p.hi; bytes.Compare(p.ref.first, lo) > 0 {
		lo = p.ref.first
	}
	if bytes.Compare(p.end, hi) < 0 {
		hi = p.end
	}
	return lo, hi
}

// Hash returns the hash of the subtree, and whether the part covers all of it. If so, the hash
// identifies the same entries in every version.
func (p Part) Hash() (_ proof.Hash, whole bool) {
	return p.ref.hash, bytes.Compare(p.lo, p.ref.first) <= 0 && bytes.Compare(p.end, p.hi) <= 0
}

// Scan visits the entries of the part in order until visit returns false.
func (p Part) Scan(visit func(key, value []byte) bool) { Open(p.ref).Scan(p.lo, p.hi, visit) }

// Len counts the entries of the part. It reads only the leaves at the ends of the range.
func (p Part) Len() (n int) {
	_, whole := p.Hash()
	switch {
	case whole && p.Level() == 1 && isUserKey(p.ref.first) && isUserKey(p.end):
		for _, fill := range p.ref.Page().fill {
			n += EntriesOf(int(fill))
		}
	case whole && p.Level() == 0 && isUserKey(p.ref.first) && isUserKey(p.end):
		n = p.ref.entries()
	case p.Level() == 0:
		p.Scan(func(_, _ []byte) bool { n++; return true })
	default:
		p.Split(func(kid Part) bool { n += kid.Len(); return true })
	}
	return n
}

// EstimateBytes estimates the size of the part's entries from one leaf below each page of level 1.
func (p Part) EstimateBytes() (n int) {
	if p.Level() == 0 {
		return len(p.ref.Page().body)
	}
	sample := 0
	p.Split(func(kid Part) bool {
		if sample == 0 || kid.Level() > 0 {
			sample = kid.EstimateBytes()
		}
		n += sample
		return true
	})
	return n
}
