package verify

import (
	"testing"

	"weir/ledger/wire"
)

func TestLimitOnRangesOfRules(t *testing.T) {
	for _, n := range []int{MaxRuleRanges, MaxRuleRanges + 1} {
		p := &RulesProof{Units: []byte{1}}
		for range n {
			p.Ranges = append(p.Ranges, make([]byte, minRange))
		}
		r := wire.NewReader(p.append(nil))
		decodeRules(r)
		if err := r.Done(); (err == nil) != (n == MaxRuleRanges) {
			t.Errorf("%d ranges give %v", n, err)
		}
	}
}
