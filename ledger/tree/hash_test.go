package tree

import (
	"bytes"
	"math/rand"
	"testing"
)

// TestBatchedHashes compares the batched hasher with proof.LeafHash and proof.InnerHash on a tree
// with several groups of pages at two levels, after appends, dense updates and scattered changes.
func TestBatchedHashes(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	tr, end := New(), 0
	for round := range 24 {
		changes := map[string][]byte{}
		put := func(i int) {
			size := 1 + r.Intn(150)
			if r.Intn(500) == 0 {
				size = 5000
			}
			changes[string(userKey(i))] = bytes.Repeat([]byte{byte(r.Int())}, size)
		}
		switch round % 4 {
		case 0:
			for to := end + 12_000/(1+round*round); end < to; end++ {
				put(end)
			}
		case 1:
			for i := range r.Intn(2000) {
				put(i)
			}
		case 2:
			for range 1 << r.Intn(10) {
				put(r.Intn(end))
			}
		case 3:
			for range 1 << r.Intn(10) {
				changes[string(userKey(r.Intn(end)))] = nil
			}
		}
		tr = mustApply(t, tr, sortedBatch(changes))
		if round%3 != 1 && tr.Root() != naiveRoot(tr.root.Page()) {
			t.Fatalf("wrong root in round %d", round)
		}
	}
}
