package eventlog

import (
	"fmt"

	"weir/ledger/proof"
)

// failed is the error of a question whose hashes do not lead to the root.
func (r *reader) failed() error {
	if r.err != nil {
		return r.err
	}
	return fmt.Errorf("%w: stored hashes do not lead to the root", ErrRecord)
}

// hashWith returns the tree hash of the leaves lo..hi if the one at index had the hash h.
func (r *reader) hashWith(index, lo, hi uint64, h proof.Hash) proof.Hash {
	if hi-lo == 1 {
		return h
	}
	mid := lo + proof.LogSplit(hi-lo)
	var left, right proof.Hash
	if index < mid {
		left = r.hashWith(index, lo, mid, h)
		right = r.subtree(mid, hi)
	} else {
		right = r.hashWith(index, mid, hi, h)
		left = r.subtree(lo, mid)
	}
	return proof.InnerHash(&left, &right)
}

// ProveConsistency proves that this log continues an older state of itself.
//
// Errors: ErrRange when the log never was in that state, ErrRecord, and those of the Source.
func (l *Log) ProveConsistency(old proof.LogState) (*proof.Consistency, error) {
	p := &proof.Consistency{Old: old, New: l.State()}
	switch {
	case old.Size == 0:
		return p, nil
	case old.Size == l.size && old.MTH == p.New.MTH:
		return p, nil
	case old.Size >= l.size:
		return nil, fmt.Errorf("%w: an older state of %d leaves", ErrRange, old.Size)
	}
	r := reader{log: l}
	oldHash, newHash := r.subproof(old.Size, 0, l.size, true, &p.Path)
	switch {
	case r.err != nil || newHash != p.New.MTH:
		return nil, r.failed()
	case oldHash != old.MTH:
		return nil, fmt.Errorf("%w: another state of %d leaves", ErrRange, old.Size)
	}
	return p, nil
}

// subproof appends SUBPROOF(m, D[lo:hi], whole) of RFC 6962, section 2.1.2, to out; m counts
// from lo. It returns the tree hashes of the first m leaves and of all of them.
func (r *reader) subproof(m, lo, hi uint64, whole bool, out *[]proof.Hash) (
	oldHash, newHash proof.Hash,
) {
	if m == hi-lo {
		h := r.subtree(lo, hi)
		if !whole {
			*out = append(*out, h)
		}
		return h, h
	}
	mid := lo + proof.LogSplit(hi-lo)
	if m <= mid-lo {
		oldHash, left := r.subproof(m, lo, mid, whole, out)
		right := r.subtree(mid, hi)
		*out = append(*out, right)
		return oldHash, proof.InnerHash(&left, &right)
	}
	oldRight, newRight := r.subproof(m-(mid-lo), mid, hi, false, out)
	left := r.subtree(lo, mid)
	*out = append(*out, left)
	return proof.InnerHash(&left, &oldRight), proof.InnerHash(&left, &newRight)
}

// ProveLeaves proves the leaves from index first on, n of them, which the proof holds. With none,
// behind the last leaf, it proves how long the log is.
//
// Errors: ErrRange, ErrForgotten, ErrRecord, and those of the Source.
func (l *Log) ProveLeaves(first, n uint64) (*proof.Leaves, error) {
	if first > l.size || n > l.size-first || n == 0 && first < l.size {
		return nil, fmt.Errorf("%w: %d leaves from %d of %d", ErrRange, n, first, l.size)
	}
	p := &proof.Leaves{Size: l.size, Next: l.next, First: first, Run: make([][]byte, n)}
	if l.size == 0 {
		return p, nil
	}
	if n > 0 {
		if err := l.has(first); err != nil {
			return nil, err
		}
	}
	for i := range p.Run {
		var err error
		if p.Run[i], err = l.unproven(first + uint64(i)); err != nil {
			return nil, err
		}
	}
	r := reader{log: l}
	if r.around(p, 0, l.size) != l.mth(0) || r.err != nil {
		return nil, r.failed()
	}
	return p, nil
}

// around appends the hashes of the greatest subtrees of lo..hi that hold no leaf of the run to its
// path, from left to right, and returns the tree hash of lo..hi.
func (r *reader) around(p *proof.Leaves, lo, hi uint64) proof.Hash {
	if hi <= p.First || lo >= p.First+uint64(len(p.Run)) {
		h := r.subtree(lo, hi)
		p.Path = append(p.Path, h)
		return h
	}
	if hi-lo == 1 {
		return proof.LogLeafHash(p.Run[lo-p.First])
	}
	mid := lo + proof.LogSplit(hi-lo)
	left := r.around(p, lo, mid)
	right := r.around(p, mid, hi)
	return proof.InnerHash(&left, &right)
}
