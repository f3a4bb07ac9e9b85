package tree

import (
	"bytes"

	"weir/ledger/proof"
)

// Parts splits the range lo <= key < hi of a hashed tree at the boundaries of subtrees with a few
// thousand entries, and visits the resulting ranges in order until visit returns false. A range
// that covers an entire subtree is passed with the subtree's hash, which identifies the same
// entries in every version. For other ranges the hash is nil.
func (t *Tree) Parts(lo, hi []byte, visit func(lo, hi []byte, hash *proof.Hash) bool) {
	root := t.root.Page()
	if root.level < 2 {
		visit(lo, hi, nil)
		return
	}
	root.parts(min(root.level-1, 2), lo, hi, []byte{proof.SentinelHigh, 0}, visit)
}

// parts visits the subtrees at the given level below p. All keys under p are less than end.
func (p *Page) parts(
	level int, lo, hi, end []byte, visit func(lo, hi []byte, hash *proof.Hash) bool,
) bool {
	for i := max(p.floor(0, lo), 0); i < len(p.kids) && bytes.Compare(p.Key(i), hi) < 0; i++ {
		from, to, hash := p.Key(i), end, &p.kids[i].hash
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
			from, hash = lo, nil
		}
		if bytes.Compare(to, hi) > 0 {
			to, hash = hi, nil
		}
		if !visit(from, to, hash) {
			return false
		}
	}
	return true
}
