package tree

import (
	"bytes"
	"math/bits"
	"slices"

	"weir/ledger/proof"
)

// ProveDifference returns an encoded proof.Difference for the changes from old to t among the keys
// lo <= key < hi. A nil bound means no bound. Both trees must be hashed. The cost is proportional
// to the size of the difference, plus one path to each bound in each tree.
//
// Errors: ErrBounds, ErrProofTooLarge.
func (t *Tree) ProveDifference(old *Tree, lo, hi []byte) ([]byte, error) {
	lo, hi, err := userBounds(lo, hi)
	if err != nil {
		return nil, err
	}
	bounds := proof.DifferenceBounds(old.root.hash, t.root.hash, lo, hi)
	a := newDifferenceWriter(old, nil, bounds, lo, hi)
	b := newDifferenceWriter(t, a, bounds, lo, hi)
	for {
		x := a.next()
		y := b.next()
		switch {
		case 1+a.w.Len()+b.w.Len() > proof.DifferenceMax:
			return nil, ErrProofTooLarge
		case x == nil && y == nil:
			return slices.Concat([]byte{bounds}, a.w.Bytes(), b.w.Bytes()), nil
		case x == nil:
			b.expand()
		case y == nil:
			a.expand()
		case *x.hash() == *y.hash():
			a.w.Opaque(x.hash())
			b.w.Same()
			a.pop()
			b.pop()
		default:
			order := firstToExpand(x, y)
			if order <= 0 {
				a.expand()
			}
			if order >= 0 {
				b.expand()
			}
		}
	}
}

// firstToExpand decides which of two different subtrees to expand first, so that no subtree common
// to both is missed. The result is negative for x (in the old tree), positive for y (in the new
// tree), and 0 for both.
//
// If one starts at a lower key, it has a row that the other tree lacks, and must be expanded. If
// both start at the same key, any common subtree starts at or after that key. Subtrees with the
// same first key are nested, so the one in which the first entry is deeper is expanded first.
func firstToExpand(x, y *subtree) int {
	if order := bytes.Compare(x.first(), y.first()); order != 0 {
		return order
	}
	deeper := int(x.level) - int(y.level)
	p, q := x.firstChild(), y.firstChild()
	for (p != nil || q != nil) && (p == nil || q == nil || p.hash != q.hash) {
		down, other := p != nil && (q == nil || p.level >= q.level), p
		if down {
			deeper += bits.Len(uint(p.entries() - 1))
			p = p.firstChild()
		}
		if q != nil && (other == nil || q.level >= other.level) {
			deeper -= bits.Len(uint(q.entries() - 1))
			q = q.firstChild()
		}
	}
	return -deeper
}

func (r *Ref) firstChild() *Ref {
	if r.level == 0 {
		return nil
	}
	return r.Page().kids[0]
}

// subtree is a node of the binary Merkle tree within a page, together with its descendants.
type subtree struct {
	page     *Page
	level, i uint8 // the i-th node of its level; entries are at level 0
	// left and right are the indexes of the page's entries that are or contain the boundaries. They
	// are -1 and Len if the boundary is not below this page.
	left, right int8
}

func (n *subtree) hash() *proof.Hash {
	at, count := 0, n.page.Len()
	for range n.level {
		at, count = at+count, (count+1)/2
	}
	return &n.page.allHashes()[at+int(n.i)]
}

// span returns the range of the page's entries that the node covers.
func (n *subtree) span() (first, end int) {
	return int(n.i) << n.level, min((int(n.i)+1)<<n.level, n.page.Len())
}

func (n *subtree) first() []byte { return n.page.Key(int(n.i) << n.level) }

func (n *subtree) firstChild() *Ref {
	if n.page.level == 0 {
		return nil
	}
	return n.page.kids[int(n.i)<<n.level]
}

// differenceWriter writes one of the two pruned trees of a difference proof, in key order.
type differenceWriter struct {
	w       proof.Builder
	todo    []subtree // a stack of unwritten subtrees, with the next on top
	lo, hi  []byte    // boundary keys; nil if unbounded
	outside []outsideNode
	old     *differenceWriter // set only for the new tree
}

// outsideNode is an opaque subtree outside the range, or a boundary.
type outsideNode struct {
	hash     *proof.Hash
	boundary bool
}

func (o outsideNode) equal(p outsideNode) bool {
	return o.boundary == p.boundary && *o.hash == *p.hash
}

func newDifferenceWriter(
	t *Tree, old *differenceWriter, bounds byte, lo, hi []byte,
) *differenceWriter {
	g := &differenceWriter{old: old, todo: make([]subtree, 0, 64)}
	if bounds&proof.BoundLeft != 0 {
		g.lo, _ = t.Neighbours(lo)
	}
	if bounds&proof.BoundRight != 0 {
		_, g.hi = t.Neighbours(hi)
	}
	g.push(g.root(t.root.Page(), g.lo != nil, g.hi != nil))
	return g
}

// root returns the top node of a page. left and right specify whether the page contains the
// respective boundary.
func (g *differenceWriter) root(p *Page, left, right bool) subtree {
	n := subtree{page: p, level: uint8(bits.Len(uint(p.Len() - 1))), left: -1, right: int8(p.Len())}
	if left {
		n.left = int8(p.floor(0, g.lo))
	}
	if right {
		n.right = int8(p.floor(0, g.hi))
	}
	return n
}

// push adds a node to the stack. An unpaired last node is promoted unchanged in the Merkle tree, so
// push descends to where it originates.
func (g *differenceWriter) push(n subtree) {
	for first, end := n.span(); n.level > 0 && end-first <= 1<<(n.level-1); {
		n.level, n.i = n.level-1, 2*n.i
	}
	g.todo = append(g.todo, n)
}

func (g *differenceWriter) pop() subtree {
	n := g.todo[len(g.todo)-1]
	g.todo = g.todo[:len(g.todo)-1]
	return n
}

// next writes the nodes outside the range and returns the next subtree inside it, or nil if there
// is none. The new tree pauses at its right boundary until the old tree is complete, because it
// refers to the old tree's outside nodes.
func (g *differenceWriter) next() *subtree {
	for len(g.todo) > 0 {
		n := &g.todo[len(g.todo)-1]
		first, end := n.span()
		left, right := int(n.left), int(n.right)
		switch {
		case left < first && end <= right:
			return n
		case end <= left || right < first:
			g.writeOutside(outsideNode{hash: n.hash()})
		case n.level > 0 || n.page.level > 0:
			g.expand()
		case first == right && g.old != nil && len(g.old.todo) > 0:
			return nil
		default:
			g.writeOutside(outsideNode{n.hash(), true})
		}
	}
	return nil
}

// writeOutside writes the next node, which is outside the range or a boundary.
func (g *differenceWriter) writeOutside(o outsideNode) {
	n := g.pop()
	if g.old != nil {
		if i := slices.IndexFunc(g.old.outside, o.equal); i >= 0 {
			g.w.Again(i)
			return
		}
	} else {
		g.outside = append(g.outside, o)
	}
	if o.boundary {
		g.w.Boundary(n.page.Entry(int(n.i)))
	} else {
		g.w.Opaque(o.hash)
	}
}

// expand writes the next node as a row, or as an inner node whose children it pushes.
func (g *differenceWriter) expand() {
	n := g.pop()
	if n.level == 0 && n.page.level == 0 {
		g.w.Row(n.page.Entry(int(n.i)))
		return
	}
	if n.level == 0 {
		n = g.root(n.page.kids[n.i].Page(), n.left == int8(n.i), n.right == int8(n.i))
	}
	if n.level == 0 { // a leaf of one entry is that entry, without a node of its own
		g.push(n)
		return
	}
	g.w.Inner()
	left, right := n, n
	left.level, left.i = n.level-1, 2*n.i
	right.level, right.i = n.level-1, 2*n.i+1
	g.push(right)
	g.push(left)
}
