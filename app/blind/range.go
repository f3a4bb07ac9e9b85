package blind

import (
	"bytes"
	"errors"

	"weir/ledger/proof"
	"weir/stream/catalog"
)

// ErrOutside is the error for a proof whose range or boundaries are not all in one group. A prover
// gets it for a group that has no fences yet.
var ErrOutside = errors.New("the range and its boundaries do not have one leading key")

// Range is a range proof of a blinded tree. Its methods take and return the keys of the relation.
type Range struct {
	def   *catalog.Relation
	proof *proof.Range // nil for an empty range
}

// Empty reports whether a range can contain no key. Its proof has no bytes.
func Empty(lo, hi []byte) bool { return hi != nil && bytes.Compare(lo, hi) >= 0 }

// Prove proves the rows with lo <= key < hi. prove makes a range proof of the blinded tree.
func (s Secret) Prove(
	def *catalog.Relation, lo, hi []byte, prove func(lo, hi []byte) ([]byte, error),
) ([]byte, error) {
	if Empty(lo, hi) {
		return nil, nil
	}
	tag := s.Tag(GroupOfRange(def, lo, hi))
	b, err := prove(treeKey(tag, inside, lo), treeKey(tag, inside, hi))
	if err != nil {
		return nil, err
	}
	r, err := DecodeRange(def, b)
	if err == nil {
		_, err = r.tag(lo, hi)
	}
	if err != nil {
		return nil, err
	}
	return b, nil
}

// DecodeRange reads a range proof of the blinded tree of def.
func DecodeRange(def *catalog.Relation, b []byte) (r *Range, err error) {
	if r = (&Range{def: def}); len(b) > 0 {
		r.proof, err = proof.DecodeRange(b)
	}
	return r, err
}

// tag returns the tag of the boundaries, both of which must be in the group of the range.
func (r *Range) tag(lo, hi []byte) ([]byte, error) {
	group := GroupOfRange(r.def, lo, hi)
	if group == nil || r.proof == nil {
		return nil, ErrOutside
	}
	left, right := r.proof.Bounds()
	for _, key := range [][]byte{left, right} {
		if len(key) < keyHeader || !bytes.HasPrefix(key[keyHeader:], group) {
			return nil, ErrOutside
		}
	}
	return left[1 : 1+TagSize], nil
}

// Unproven is like proof.Range.Unproven.
func (r *Range) Unproven() (out []proof.Entry) {
	if r.proof == nil {
		return nil
	}
	for _, e := range r.proof.Unproven() {
		out = append(out, proof.Entry{Key: e.Key[min(keyHeader, len(e.Key)):], Value: e.Value})
	}
	return out
}

// Verify is like proof.Range.Verify. root is that of the blinded tree.
func (r *Range) Verify(root proof.Hash, lo, hi []byte) ([]proof.Entry, error) {
	if r.proof == nil && Empty(lo, hi) {
		return nil, nil
	}
	tag, err := r.tag(lo, hi)
	if err == nil {
		_, err = r.proof.Verify(root, treeKey(tag, inside, lo), treeKey(tag, inside, hi))
	}
	if err != nil {
		return nil, err
	}
	return r.Unproven(), nil
}

// AnyRange is a range proof of either form of tree.
type AnyRange interface {
	Unproven() []proof.Entry
	Verify(root proof.Hash, lo, hi []byte) ([]proof.Entry, error)
}

// DecodeAny reads a range proof of the blinded tree of def if blinded is set, and otherwise an
// ordinary one.
func DecodeAny(def *catalog.Relation, b []byte, blinded bool) (AnyRange, error) {
	if blinded {
		return DecodeRange(def, b)
	}
	return proof.DecodeRange(b)
}
