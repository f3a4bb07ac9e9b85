package tree

import (
	"bytes"
	"slices"

	"weir/ledger/proof"
)

// ProbeSorted calls visit once per key, in order; keys are strictly ascending. The value is a
// part of the tree, not to be written to, and nil when the key is absent.
func (t *Tree) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	a := prefetcher{root: t.root, n: len(keys), key: func(i int) []byte { return keys[i] }}
	t.root.Page().probe(&a, keys, 0, visit)
}

func (p *Page) probe(a *prefetcher, keys [][]byte, first int, visit func(i int, value []byte)) {
	at := 0
	for i := 0; i < len(keys); {
		if p.level == 0 {
			at = p.ceil(at, keys[i])
			visit(first+i, p.match(at, keys[i]))
			i++
			continue
		}
		at = max(p.floor(at, keys[i]), at)
		if p.kids[at].excludes(keys[i]) {
			visit(first+i, nil)
			i++
			continue
		}
		end := len(keys)
		if at+1 < len(p.kids) {
			n, _ := slices.BinarySearchFunc(keys[i:], p.Key(at+1), bytes.Compare)
			end = i + n
		}
		a.page(p.kids[at], keys[i]).probe(a, keys[i:end], first+i, visit)
		i = end
	}
}

// Get is ProbeSorted for one key, without allocating.
func (t *Tree) Get(key []byte) []byte {
	p := t.root.Page()
	for p.level > 0 {
		child := p.kids[max(p.floor(0, key), 0)]
		if child.excludes(key) {
			return nil
		}
		p = child.Page()
	}
	return p.match(p.ceil(0, key), key)
}

// excludes reports whether the page is an oversized leaf with another key, and so need not be read.
func (r *Ref) excludes(key []byte) bool { return r.Oversized() && !bytes.Equal(r.first, key) }

// endsBefore reports whether the page is an oversized leaf whose key is below lo.
func (r *Ref) endsBefore(lo []byte) bool { return r.Oversized() && bytes.Compare(r.first, lo) < 0 }

// match returns the value of entry i if it has this user key.
func (p *Page) match(i int, key []byte) []byte {
	if i == p.Len() || !isUserKey(key) {
		return nil
	}
	if k, value := p.Entry(i); bytes.Equal(k, key) {
		return value
	}
	return nil
}

// Scan visits the entries with lo <= key < hi in order until visit returns false; an empty lo
// means from the beginning, a nil hi to the end. The slices are parts of the tree, not to be
// written to.
func (t *Tree) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	lo, hi = userRange(lo, hi)
	t.root.Page().scan(lo, hi, visit)
}

// userRange narrows the bounds of a scan so that they exclude the sentinels.
func userRange(lo, hi []byte) (from, to []byte) {
	if first := []byte{proof.SentinelLow + 1}; bytes.Compare(lo, first) < 0 {
		lo = first
	}
	if last := []byte{proof.SentinelHigh}; hi == nil || bytes.Compare(hi, last) > 0 {
		hi = last
	}
	return lo, hi
}

func (p *Page) scan(lo, hi []byte, visit func(key, value []byte) bool) bool {
	if p.level > 0 {
		for i := max(p.floor(0, lo), 0); i < len(p.kids); i++ {
			if bytes.Compare(p.Key(i), hi) >= 0 {
				return true
			}
			if kid := p.kids[i]; !kid.endsBefore(lo) && !kid.Page().scan(lo, hi, visit) {
				return false
			}
		}
		return true
	}
	for i := p.ceil(0, lo); i < len(p.at); i++ {
		key, value := p.Entry(i)
		if bytes.Compare(key, hi) >= 0 {
			return true
		}
		if !visit(key, value) {
			return false
		}
	}
	return true
}

// Neighbours returns the greatest key below k and the smallest key at or above it, sentinels
// included; k must be above 00 and not above FF.
func (t *Tree) Neighbours(k []byte) (below, atOrAbove []byte) {
	for p := t.root.Page(); ; {
		i := p.ceil(0, k)
		if i < p.Len() {
			atOrAbove = p.Key(i)
		}
		if i == 0 {
			return below, atOrAbove
		}
		if p.level == 0 {
			return p.Key(i - 1), atOrAbove
		}
		below = p.Key(i - 1)
		p = p.kids[i-1].Page()
	}
}

// ScanBackward is like Scan, but visits the entries in descending order.
func (t *Tree) ScanBackward(lo, hi []byte, visit func(key, value []byte) bool) {
	lo, hi = userRange(lo, hi)
	t.root.Page().scanBackward(lo, hi, visit)
}

func (p *Page) scanBackward(lo, hi []byte, visit func(key, value []byte) bool) bool {
	for i := p.ceil(0, hi) - 1; i >= 0; i-- {
		order := bytes.Compare(p.Key(i), lo)
		switch {
		case p.level > 0:
			kid := p.kids[i]
			if kid.endsBefore(lo) || !kid.Page().scanBackward(lo, hi, visit) || order <= 0 {
				return false
			}
		case order < 0 || !visit(p.Entry(i)):
			return false
		}
	}
	return true
}
