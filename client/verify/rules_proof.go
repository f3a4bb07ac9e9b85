package verify

import (
	"encoding/binary"
	"errors"

	"weir/app/rules"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/protocol"
)

// MaxRuleRanges is the maximum number of ranges that prove the rules of a file. An object needs two
// or three.
const MaxRuleRanges = 8192

// RulesProof has a range proof for each read of rules.Read, in order.
type RulesProof struct {
	Units  []byte // proves the roots of the trees that they are in
	Ranges [][]byte
}

func (p *RulesProof) append(b []byte) []byte {
	if p == nil {
		return b
	}
	b = binary.BigEndian.AppendUint16(wire.AppendBlob(b, p.Units), uint16(len(p.Ranges)))
	for _, r := range p.Ranges {
		b = wire.AppendBlob(b, r)
	}
	return b
}

func decodeRules(r *wire.Reader) *RulesProof {
	blob := func() []byte { return r.Blob(MaxFile, "a proof of the rules") }
	p := &RulesProof{Units: blob()}
	p.Ranges = make([][]byte, r.Count(MaxRuleRanges, minRange, "proofs of the rules"))
	for i := range p.Ranges {
		p.Ranges[i] = blob()
	}
	return p
}

// namedObjects returns the ids of all objects that the file has for its query.
func (r *Report) namedObjects() (ids []uint32) {
	for _, def := range r.named() {
		ids = append(ids, def.ID)
	}
	for _, f := range r.Functions {
		ids = append(ids, f.ID)
	}
	return ids
}

// rules verifies the definitions behind the answer, if the file has them.
func (e *Evidence) rules(l *ledger, rep *Report) error {
	if e.Rules == nil {
		return nil
	}
	units, err := proof.DecodeUnits(e.Rules.Units)
	left := e.Rules.Ranges
	if err == nil {
		rep.Rules, err = rules.ExtentOf(protocol.For(uint32(rep.Protocol))).Read(rep.namedObjects(),
			func(u proof.Unit, lo, hi []byte) ([]proof.Entry, error) {
				if len(left) == 0 {
					return nil, errors.New("a proof is missing")
				}
				root, err := units.TreeRoot(l.appHash, u)
				if err != nil {
					return nil, err
				}
				next := left[0]
				left = left[1:]
				return proveRange(next, root, lo, hi)
			})
	}
	if err == nil && len(left) > 0 {
		err = errors.New("a proof is not needed")
	}
	if err != nil {
		return refusal.New(refusal.Proof, "the definitions behind the answer are not proven: %v", err)
	}
	return nil
}
