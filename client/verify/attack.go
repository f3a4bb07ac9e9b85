package verify

import (
	"bytes"

	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

// attackMagic is the magic number of an attack file.
const attackMagic = "WEIRATTK"

// Attack is a pair of conflicting signed headers. It shows that at least a third of the voting
// power has signed two different histories.
type Attack [2]comet.Signed

// Contradiction compares the headers of two proof files that are both valid under root. It returns
// a conflicting pair, or nil if there is none. A conflict with the old header of a renewed file is
// an error, since that header has no signatures with which to accuse anybody.
func Contradiction(a, b []byte, root comet.Root) (*Attack, error) {
	var headers [2][]comet.Signed
	var all [2][]*comet.Header // with or without signatures
	for i, file := range [][]byte{a, b} {
		chains, old, err := chainsOf(file)
		if err != nil {
			return nil, err
		}
		for _, c := range chains {
			signed, err := c.Headers(&root)
			if err != nil {
				return nil, err
			}
			headers[i] = append(headers[i], signed...)
		}
		for k := range headers[i] {
			all[i] = append(all[i], &headers[i][k].Header)
		}
		if old != nil {
			all[i] = append(all[i], &old.Header)
		}
	}
	for i := range headers[0] {
		for j := range headers[1] {
			if x, y := &headers[0][i], &headers[1][j]; contradict(&x.Header, &y.Header) {
				return &Attack{*x, *y}, nil
			}
		}
	}
	for _, x := range all[0] {
		for _, y := range all[1] {
			if contradict(x, y) {
				return nil, refusal.New(refusal.Chain, "the files contradict each other in the headers %d:%s "+
					"and %d:%s. A renewed file has no signatures on its old header: to report the validators, "+
					"compare the files from before the renewal", x.Height, x.Hash(), y.Height, y.Hash())
			}
		}
	}
	return nil, nil
}

// chainsOf returns the header chains of a proof file or a consistency file, and any old header.
func chainsOf(file []byte) ([]comet.Chain, *Old, error) {
	if IsConsistency(file) {
		c, err := DecodeConsistency(file)
		if err != nil {
			return nil, nil, err
		}
		return []comet.Chain{c.Old.Chain, c.New.Chain}, nil, nil
	}
	e, err := decodeHeaders(file)
	if err != nil {
		return nil, nil, err
	}
	return []comet.Chain{e.Chain}, e.Old, nil
}

// contradict reports whether two headers cannot belong to the same chain: they differ at the same
// height, or their heights are consecutive and the later one names a different predecessor.
func contradict(x, y *comet.Header) bool {
	if x.Height > y.Height {
		x, y = y, x
	}
	hash := x.Hash()
	switch y.Height - x.Height {
	case 0:
		return hash != y.Hash()
	case 1:
		return !bytes.Equal(hash[:], y.LastBlockID.Hash)
	}
	return false
}

// Append appends the encoding of an attack file.
func (a *Attack) Append(b []byte) []byte {
	b = append(append(b, attackMagic...), 0)
	for i := range a {
		b = comet.AppendSet(comet.AppendSignedHeader(b, &a[i].SignedHeader), a[i].Set)
	}
	return b
}

// DecodeAttack decodes the output of Attack.Append. It refuses headers that are not signed by their
// own validator sets, or that do not conflict. Whether those sets belong to a given network is left
// to that network's nodes to check.
func DecodeAttack(b []byte) (*Attack, error) {
	r := wire.NewReader(b)
	if string(r.Take(len(attackMagic))) != attackMagic || r.U8() != 0 {
		return nil, refusal.New(refusal.Malformed, "this is not a file of two contradicting headers: "+
			"weir verify FILE --against FILE writes one")
	}
	a := &Attack{}
	for i := range a {
		a[i].SignedHeader = comet.DecodeSignedHeader(r)
		a[i].Set = comet.DecodeSet(r)
	}
	if err := r.Done(); err != nil {
		return nil, err
	}
	for i := range a {
		if err := comet.VerifySigned(&a[i].SignedHeader, a[0].Header.ChainID, a[i].Set); err != nil {
			return nil, err
		}
	}
	if !contradict(&a[0].Header, &a[1].Header) {
		return nil, refusal.New(refusal.Malformed, "the headers %d and %d do not contradict each other",
			a[0].Header.Height, a[1].Header.Height)
	}
	return a, nil
}
