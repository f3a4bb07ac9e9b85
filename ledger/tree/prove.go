package tree

import (
	"bytes"
	"fmt"

	"weir/ledger/proof"
)

// ProveRange returns the encoding of a proof.Range of the entries with lo <= key < hi. A nil
// lo is the lowest possible user key, a nil hi lies above all of them. The tree must be hashed.
//
// Errors: ErrBounds, ErrProofTooLarge.
func (t *Tree) ProveRange(lo, hi []byte) ([]byte, error) {
	lo, hi, err := userBounds(lo, hi)
	if err != nil {
		return nil, err
	}
	g := rangeProver{}
	g.left, _ = t.Neighbours(lo)
	_, g.right = t.Neighbours(hi)
	g.page(t.root.Page())
	if g.w.Len() > ProofMax {
		return nil, ErrProofTooLarge
	}
	return g.w.Bytes(), nil
}

// userBounds fills in missing bounds and refuses those that reach a sentinel.
func userBounds(lo, hi []byte) ([]byte, []byte, error) {
	if lo == nil {
		lo = []byte{proof.SentinelLow + 1}
	}
	last := []byte{proof.SentinelHigh}
	if hi == nil {
		hi = last
	}
	if bytes.Compare(lo, []byte{proof.SentinelLow}) <= 0 || bytes.Compare(lo, hi) > 0 ||
		bytes.Compare(hi, last) > 0 {
		return nil, nil, ErrBounds
	}
	return lo, hi, nil
}

type rangeProver struct {
	w           proof.Builder
	left, right []byte
}

func (g *rangeProver) page(p *Page) {
	if g.w.Len() > ProofMax {
		return
	}
	d := pruner{w: &g.w, from: max(p.floor(0, g.left), 0), to: p.floor(0, g.right)}
	d.entry = func(i int) {
		if p.level > 0 {
			g.page(p.kids[i].Page())
			return
		}
		key, value := p.Entry(i)
		if bytes.Equal(key, g.left) || bytes.Equal(key, g.right) {
			g.w.Boundary(key, value)
		} else {
			g.w.Row(key, value)
		}
	}
	d.page(p)
}

// RangeSize returns the length of the proof that ProveRange makes, without making it: cheap enough
// to ask which of two proofs is the shorter one. It stops at the first number above most.
//
// Errors: ErrBounds.
func (t *Tree) RangeSize(lo, hi []byte, most int) (int, error) {
	lo, hi, err := userBounds(lo, hi)
	if err != nil {
		return 0, err
	}
	g := rangeMeter{most: most}
	g.left, _ = t.Neighbours(lo)
	_, g.right = t.Neighbours(hi)
	g.page(t.root.Page())
	return g.size + g.w.Len(), nil
}

type rangeMeter struct {
	w           proof.Builder // has the inner nodes, and what is left out
	size        int           // of all else
	most        int
	left, right []byte
}

func (g *rangeMeter) page(p *Page) {
	n := p.Len()
	if p.level == 0 && bytes.Compare(p.Key(0), g.left) > 0 && bytes.Compare(p.Key(n-1), g.right) < 0 {
		g.size += len(p.body) + 2*n - 1 // a row is its tag and what the body has
		return
	}
	d := pruner{w: &g.w, from: max(p.floor(0, g.left), 0), to: p.floor(0, g.right)}
	d.entry = func(i int) {
		if g.size+g.w.Len() > g.most {
			return
		}
		if p.level > 0 {
			g.page(p.kids[i].Page())
			return
		}
		g.size++
		if key := p.Key(i); bytes.Equal(key, g.left) || bytes.Equal(key, g.right) {
			g.size += fieldLen(key) + len(proof.Hash{})
		} else {
			g.size += p.end(i) - int(p.at[i])
		}
	}
	d.page(p)
}

// pruner writes the binary tree over n entries, leaving out what lies outside from..to.
type pruner struct {
	w        *proof.Builder
	from, to int
	entry    func(i int)
}

// noHashes stands in for the hashes of a page of which nothing is left out, so that none is read.
var noHashes [2 * Fanout]proof.Hash

// page writes the binary tree of a page.
func (d *pruner) page(p *Page) {
	if n := p.Len(); d.from == 0 && d.to == n-1 {
		d.write(noHashes[:], n)
	} else {
		d.write(p.allHashes(), n)
	}
}

func (d *pruner) write(hashes []proof.Hash, n int) {
	var levels [][]proof.Hash
	for ; n > 1; n = (n + 1) / 2 {
		levels = append(levels, hashes[:n])
		hashes = hashes[n:]
	}
	d.node(append(levels, hashes[:1]), 0)
}

// node writes node j of the topmost level.
func (d *pruner) node(levels [][]proof.Hash, j int) {
	l := len(levels) - 1
	first, end := j<<l, min((j+1)<<l, len(levels[0]))
	switch {
	case end <= d.from || first > d.to:
		d.w.Opaque(&levels[l][j])
	case l == 0:
		d.entry(j)
	case 2*j+1 == len(levels[l-1]): // an odd last node moved up
		d.node(levels[:l], 2*j)
	default:
		d.w.Inner()
		d.node(levels[:l], 2*j)
		d.node(levels[:l], 2*j+1)
	}
}

// ProveKey proves that key has its value or is absent. The tree must be hashed.
//
// Errors: ErrBounds.
func (t *Tree) ProveKey(key []byte) (*proof.Key, error) {
	if !isUserKey(key) {
		return nil, ErrBounds
	}
	value, path, ok := t.Path(key)
	if ok {
		return &proof.Key{Value: value, Path: path}, nil
	}
	after := append(append(make([]byte, 0, len(key)+1), key...), 0)
	b, err := t.ProveRange(key, after)
	if err != nil {
		return nil, err
	}
	gap, err := proof.DecodeRange(b)
	if err != nil {
		return nil, fmt.Errorf("tree: own proof: %w", err)
	}
	return &proof.Key{Gap: gap}, nil
}

// Path returns the value of a key, which may be a sentinel, and the way from its leaf to the
// root. The tree must be hashed.
func (t *Tree) Path(key []byte) (value []byte, path []proof.Step, ok bool) {
	var pages []*Page
	var at []int
	for p := t.root.Page(); ; {
		i := p.floor(0, key)
		if i < 0 {
			return nil, nil, false
		}
		pages, at = append(pages, p), append(at, i)
		if p.level > 0 {
			p = p.kids[i].Page()
			continue
		}
		k, v := p.Entry(i)
		if !bytes.Equal(k, key) {
			return nil, nil, false
		}
		value = v
		break
	}
	for i := len(pages) - 1; i >= 0; i-- {
		path = appendSteps(path, pages[i].allHashes(), pages[i].Len(), at[i])
	}
	return value, path, true
}

// appendSteps appends the way from entry i up to the root of a binary tree over n entries.
func appendSteps(path []proof.Step, hashes []proof.Hash, n, i int) []proof.Step {
	for n > 1 {
		if s := i ^ 1; s < n { // an odd last node has no sibling
			path = append(path, proof.Step{Sibling: hashes[s], Right: s > i})
		}
		hashes, n, i = hashes[n:], (n+1)/2, i/2
	}
	return path
}
