package tree

import (
	"bytes"
	"crypto/sha256"
	"testing"

	"weir/ledger/proof"
)

func TestMaskedTop(t *testing.T) {
	secrets := proof.NewUnit(KindSecrets, 0, 0)
	all := []TopChange{{secrets, &proof.Hash{1}}}
	for _, sub := range []uint32{0, 1, 3, 256} {
		root := sha256.Sum256([]byte{byte(len(all))})
		all = append(all, TopChange{proof.NewUnit(0x10, 1, sub), &root})
	}
	top, _ := NewTop().Apply(all)
	plain, _ := NewTop().Apply(all[1:])
	other, _ := plain.Apply([]TopChange{{secrets, &proof.Hash{2}}})
	if again, _ := other.Apply(all[:1]); again.Root() != top.Root() {
		t.Error("the root depends on the order of changes")
	}
	// hides checks that a proof has no hash that follows from the root of another unit alone.
	hides := func(b []byte, shown proof.Unit) {
		for i, c := range all {
			leaf := proof.UnitHash(&c.Unit, c.Root)
			for _, h := range []proof.Hash{leaf, sha256.Sum256(c.Root[:]), other.hashes[i+1]} {
				if c.Unit != shown && bytes.Contains(b, h[:]) {
					t.Errorf("the proof of %x confirms the root of %x", shown, c.Unit)
				}
			}
		}
	}
	for _, c := range all[1:] {
		b, _ := top.ProveUnits(c.Unit)
		p, err := proof.DecodeUnits(b)
		if hides(b, c.Unit); err != nil {
			t.Fatal(err)
		}
		if root, err := p.Root(top.Root(), c.Unit); err != nil || root != *c.Root {
			t.Errorf("%x: %v", c.Unit, err)
		}
	}
	for _, u := range []proof.Unit{
		proof.NewUnit(1, 0, 0), proof.NewUnit(0x10, 0, 1<<32-1), proof.NewUnit(0x10, 1, 2),
		proof.NewUnit(0x10, 1, 255), proof.NewUnit(0x10, 1, 257),
	} {
		b, _ := top.ProveRange(u[:], append(u[:], 0))
		if hides(b, u); proof.VerifyAbsent(b, top.Root(), u) != nil {
			t.Errorf("%x is not proven absent", u)
		}
		for _, c := range all {
			if proof.VerifyAbsent(b, top.Root(), c.Unit) == nil {
				t.Errorf("%x is proven absent", c.Unit)
			}
		}
	}
	_, alone := top.ProveUnits(secrets)
	if _, inRange := top.ProveRange(nil, nil); alone == nil || inRange == nil {
		t.Error("the root of the secrets can be proven")
	}
}
