package tree

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"slices"

	"weir/ledger/proof"
)

// KindSecrets is the kind of the unit that masks the top tree. Its root must never be proven.
const KindSecrets = 0x0b

// secret returns the root of the unit of secrets. ok is false if the top tree is not masked.
func (t *Top) secret() (root proof.Hash, ok bool) { return t.Get(proof.NewUnit(KindSecrets, 0, 0)) }

// masked is the subtree that replaces the leaf of a unit in a masked top tree:
//
//	((low fence, (leaf, mask)), high fence)
//
// The mask keeps the sibling hashes in a proof of one unit from confirming a guess of the content
// of another. The fences are leaves that sort directly before and after the unit. They serve as the
// boundaries of absence proofs, which would otherwise reveal the hash of the unit's root. Verifiers
// need not know this form, because they accept a pruned tree of any shape.
type masked struct {
	lowKey, highKey             []byte
	low, mask, core, left, high proof.Hash
}

func newMasked(secret *proof.Hash, u *proof.UnitRoot) *masked {
	m := &masked{
		lowKey: slices.Concat(u.Unit[:], []byte{0xff}), highKey: slices.Concat(u.Unit[:], []byte{1}),
	}
	for i := proof.UnitSize - 1; i >= 0; i-- { // subtract 1 from the name
		if m.lowKey[i]--; m.lowKey[i] != 0xff {
			break
		}
	}
	leaf := proof.UnitHash(&u.Unit, &u.Root)
	mac := hmac.New(sha256.New, secret[:])
	mac.Write(leaf[:])
	mac.Sum(m.mask[:0])
	m.low, m.high = proof.LeafHash(m.lowKey, sentinelValue), proof.LeafHash(m.highKey, sentinelValue)
	m.core = proof.InnerHash(&leaf, &m.mask)
	m.left = proof.InnerHash(&m.low, &m.core)
	return m
}

// entryHash returns the hash of the entry for a unit.
func (t *Top) entryHash(u *proof.UnitRoot) proof.Hash {
	secret, ok := t.secret()
	if !ok {
		return proof.UnitHash(&u.Unit, &u.Root)
	}
	m := newMasked(&secret, u)
	return proof.InnerHash(&m.left, &m.high)
}

// writeUnit writes the entry for a unit into a proof of units.
func (t *Top) writeUnit(w *proof.Builder, u *proof.UnitRoot) {
	secret, ok := t.secret()
	if !ok {
		w.Unit(u.Unit, &u.Root)
		return
	}
	m := newMasked(&secret, u)
	w.Inner()
	w.Inner()
	w.Opaque(&m.low)
	w.Inner()
	w.Unit(u.Unit, &u.Root)
	w.Opaque(&m.mask)
	w.Opaque(&m.high)
}

// writeBoundary writes the entry for a unit as the left or right boundary of a range proof.
func (t *Top) writeBoundary(w *proof.Builder, u *proof.UnitRoot, left bool) {
	secret, ok := t.secret()
	if !ok {
		w.Boundary(u.Unit[:], u.Root[:])
		return
	}
	m := newMasked(&secret, u)
	if w.Inner(); left {
		w.Opaque(&m.left)
		w.Boundary(m.highKey, sentinelValue)
		return
	}
	w.Inner()
	w.Boundary(m.lowKey, sentinelValue)
	w.Opaque(&m.core)
	w.Opaque(&m.high)
}

// canProveRange reports whether a range can be proven. In a masked tree, it must be that of one
// absent unit.
func (t *Top) canProveRange(lo, hi []byte) bool {
	_, ok := t.secret()
	return !ok || len(lo) == proof.UnitSize && bytes.Equal(hi, slices.Concat(lo, []byte{0})) &&
		t.lower(lo) == t.lower(hi)
}
