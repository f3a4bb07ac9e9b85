package subscriber

import (
	"testing"

	"weir/light/changefeed"
)

// TestBlocksPerProof checks that --blocks-per-proof must be 1 to changefeed.EveryMax.
func TestBlocksPerProof(t *testing.T) {
	for every, ok := range map[int64]bool{
		0: false, 1: true, changefeed.EveryMax: true, changefeed.EveryMax + 1: false,
	} {
		f := Subscription{Source: "usage", Trust: "genesis.json", Every: every}
		if err := f.checkProof(); (err == nil) != ok {
			t.Errorf("--blocks-per-proof %d: %v", every, err)
		}
	}
}
