package comet

import (
	"bytes"

	"weir/ledger/refusal"
)

// Long reports whether the link skips changes of the validator set, which is the case if its header
// names its own set as the next one too. Such a header must be signed both by that set and by the
// previously trusted one.
func (l *Link) Long() bool {
	return bytes.Equal(l.Header.ValidatorsHash, l.Header.NextValidatorsHash)
}

// Long reports whether the chain has a long link.
func (c *Chain) Long() bool {
	for i := range c.Links {
		if c.Links[i].Long() {
			return true
		}
	}
	return false
}

// verifyLongLink verifies that the header of a long link is signed by more than 2/3 of its own
// validator set, and by more than 2/3 of the currently trusted set, weighted by the voting power in
// the trusted set.
//
// An attacker with less than 2/3 of the old keys therefore needs the signature of an honest old
// validator. That validator signs only a header with the real validator set, which then implies
// that 2/3 of the real set have signed. The 1/3 of an old set that CometBFT's light client accepts
// for skipping is never sufficient.
func (w *walk) verifyLongLink(l *Link) error {
	if err := w.comesNext(&l.Header); err != nil {
		return err
	}
	if err := VerifySigned(&l.SignedHeader, w.chainID, l.Next); err != nil {
		return err
	}
	if old := l.Commit.PowerIn(l.Next, w.set); !enough(old, w.total) {
		return refusal.New(refusal.Power,
			"%d of %d voting power of the previous validators signed at height %d, but more than 2/3 must",
			old, w.total, l.Header.Height)
	}
	w.relied[len(w.relied)-1].Last = l.Header.Time
	w.signed = append(w.signed, Signed{l.SignedHeader, l.Next})
	return nil
}

// PowerIn returns the total voting power, in the set other, of the validators that signed for the
// block. The commit must belong to the set signers, whose keys are unique.
func (c *Commit) PowerIn(signers, other Set) (power int64) {
	powers := make(map[[KeySize]byte]int64, len(other))
	for i := range other {
		powers[other[i].Key] = other[i].Power
	}
	for i := range signers {
		if i < len(c.Signatures) && c.Signatures[i].Flag == FlagCommit {
			power += powers[signers[i].Key]
		}
	}
	return power
}

// enough reports whether signed is more than 2/3 of total.
func enough(signed, total int64) bool {
	return signed*3 > total*2 // no overflow: total <= MaxTotalPower
}
