package tree

import (
	"bytes"
	"math/rand"
	"slices"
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

// TestBareLeaves checks that appended leaves keep only their roots until a proof cuts through one,
// and that a write gives the new leaf all its hashes.
func TestBareLeaves(t *testing.T) {
	rows := map[string][]byte{}
	for i := range 1000 {
		rows[string(userKey(i))] = []byte{1}
	}
	tr := mustApply(t, New(), sortedBatch(rows))
	tr.Root()
	leaf := func(tr *Tree, i int) *Page {
		p := tr.root.Page()
		for p.level > 0 {
			p = p.kids[p.floor(0, userKey(i))].Page()
		}
		return p
	}
	if _, err := tr.ProveRange(userKey(100), userKey(900)); err != nil {
		t.Fatal(err)
	}
	if p := leaf(tr, 500); len(p.hashes) != 1 || p.restored.Load() != nil {
		t.Errorf("a leaf within the range has its hashes")
	}
	p := leaf(tr, 500)
	loaded, err := LoadLeaf(p.body, p.Len())
	if err != nil || !slices.Equal(p.allHashes(), loaded.hashes) {
		t.Errorf("the restored hashes differ from those of a loaded leaf: %v", err)
	}
	next := mustApply(t, tr, []Change{{Key: userKey(500), Value: []byte{2}}})
	if next.Root() != naiveRoot(next.root.Page()) || leaf(next, 500).bare {
		t.Errorf("after a write, the root is wrong or the leaf is bare")
	}
}
