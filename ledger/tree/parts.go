package tree

import (
	"bytes"

	"weir/ledger/proof"
)

// Parts cuts the keys lo <= key < hi of a hashed tree at the edges of its subtrees of some thousand
// entries, and visits the ranges in order until visit says no. A range that is all of a subtree
// comes with its hash, which names its entries in every version; the others with nil.
func (t *Tree) Parts(lo, hi []byte, visit func(lo, hi []byte, whole *proof.Hash) bool) {
	root := t.root.Page()
	if root.level < 2 {
		visit(lo, hi, nil)
		return
	}
	root.parts(min(root.level-1, 2), lo, hi, []byte{proof.SentinelHigh, 0}, visit)
}

// parts visits the subtrees of a level below a page whose keys end before end.
func (p *Page) parts(
	level int, lo, hi, end []byte, visit func(lo, hi []byte, whole *proof.Hash) bool,
) bool {
	for i := max(p.floor(0, lo), 0); i < len(p.kids) && bytes.Compare(p.Key(i), hi) < 0; i++ {
		from, to, whole := p.Key(i), end, &p.kids[i].hash
		if i+1 < len(p.kids) {
			to = p.Key(i + 1)
		}
		if p.level-1 > level {
			if !p.kids[i].Page().parts(level, lo, hi, to, visit) {
				return false
			}
			continue
		}
		if bytes.Compare(from, lo) < 0 {
			from, whole = lo, nil
		}
		if bytes.Compare(to, hi) > 0 {
			to, whole = hi, nil
		}
		if !visit(from, to, whole) {
			return false
		}
	}
	return true
}
