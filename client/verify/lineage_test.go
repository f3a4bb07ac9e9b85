package verify

import (
	"testing"

	"weir/client/verify/refusal"
	"weir/ledger/proof"
)

// The size of a batch is checked before anything is decoded, so an invalid batch shows whether it
// has passed the limit.
func TestLineageBytesLimit(t *testing.T) {
	for _, n := range []int{MaxLineageBytes, MaxLineageBytes + 1} {
		budget := MaxLineageBytes
		batches := []LineageBatch{{Payload: make([]byte, n)}}
		err := new(Evidence).proveBatches(&Input{}, batches, proof.Hash{}, &budget)
		if (refusal.CodeOf(err) == refusal.TooLarge) != (n > MaxLineageBytes) {
			t.Errorf("a payload of %d bytes: %v", n, err)
		}
	}
}
