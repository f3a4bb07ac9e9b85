package tree

import "math/bits"

// golden is 2^64 divided by the golden ratio. Its multiples cover the range of uint64 evenly,
// however few of them are taken.
const golden = 0x9E3779B97F4A7C15

// estimateDescents is the number of paths over which EstimateLen averages.
const estimateDescents = 8

// EstimateLen estimates the number of entries from the fanouts along a few paths (Knuth,
// "Estimating the Efficiency of Backtrack Programs", 1975). It reads no leaf but a root, and is
// exact for a tree of at most two levels.
func (t *Tree) EstimateLen() int64 {
	const sentinels = 2
	root := t.root.Page()
	if root.level == 0 {
		return int64(root.Len()) - sentinels
	}
	sum := int64(0)
	for i := range uint64(estimateDescents) {
		p, pages := root.descend((i+1)*golden, 1)
		for _, n := range p.fill {
			sum += pages * int64(EntriesOf(int(n)))
		}
	}
	return sum/estimateDescents - sentinels
}

// SampleLeaves visits the key ranges lo <= key < hi of at most n different leaves, until visit
// returns false. Any prefix of the sequence is spread evenly over the tree.
func (t *Tree) SampleLeaves(n int, visit func(lo, hi []byte) bool) {
	root, seen := t.root.Page(), map[string]bool{}
	for i := range uint64(n) {
		leaf, _ := root.descend((i+1)*golden, 0)
		lo, last := leaf.Key(0), leaf.Key(leaf.Len()-1)
		if seen[string(lo)] {
			continue
		}
		if seen[string(lo)] = true; !visit(lo, append(last[:len(last):len(last)], 0)) {
			return
		}
	}
}

// descend returns the page of a level that lies at the fraction at/2^64 of p's subtree, and how
// many pages that level would have if all pages were like those on the way.
func (p *Page) descend(at uint64, level int) (_ *Page, pages int64) {
	for pages = 1; p.level > level; {
		var i uint64
		i, at = bits.Mul64(at, uint64(len(p.kids)))
		pages *= int64(len(p.kids))
		p = p.kids[i].Page()
	}
	return p, pages
}
