package tree

import (
	"bytes"
	"math"
	"testing"

	"pgregory.net/rapid"
)

// copiedFrom returns the size of the pages below p whose range, which ends before hi, has a key.
func copiedFrom(p *Page, hi []byte, batch []Change) (size int64) {
	for i, kid := range p.kids {
		end := hi
		if i+1 < p.Len() {
			end = p.Key(i + 1)
		}
		for _, c := range batch {
			if bytes.Compare(c.Key, kid.first) >= 0 && bytes.Compare(c.Key, end) < 0 && !kid.Oversized() {
				size += int64(len(kid.Page().body)) + 2048 + copiedFrom(kid.Page(), end, batch)
				break
			}
		}
	}
	return size
}

// reloaded returns the page with new references, as a node has it after an eviction.
func reloaded(t *rapid.T, p *Page) *Page {
	next, err := LoadLeaf(p.body, p.Len())
	if p.level > 0 {
		var kids []*Ref
		for _, kid := range p.kids {
			kids = append(kids, newRef(reloaded(t, kid.Page())))
		}
		next, err = LoadInner(kids)
	}
	if err != nil {
		t.Fatal(err)
	}
	return next
}

func TestFootprintDependsOnNeitherOrderNorEviction(t *testing.T) {
	const keys = 4000
	rapid.Check(t, func(rt *rapid.T) {
		var dense []Change
		for i := range rapid.SampledFrom([]int{0, 100, keys / 2}).Draw(rt, "rows") {
			dense = append(dense, Change{userKey(2 * i), []byte{1}})
		}
		tr := mustApplyAs(rt, New(), BySize, dense)
		for range 3 {
			tr = mustApplyAs(rt, tr, BySize, sortedBatch(drawBatch(rt, keys)))
		}
		batch := sortedBatch(drawBatch(rt, keys))
		want := copiedFrom(tr.root.Page(), pastEnd, batch)
		for _, limit := range []int64{math.MaxInt64, want, want / 2} {
			got := tr.Footprint(batch, LeafPrices{}, limit, nil)
			if got > want || got < want && got <= limit {
				rt.Fatalf("footprint with limit %d is %d, want %d", limit, got, want)
			}
		}
		set, sum := tr.NewPathSet(), int64(0)
		for i, c := range rapid.Permutation(batch).Draw(rt, "order") {
			if sum += set.Add(c.Key); i == len(batch)/2 {
				tr.root.page.Store(reloaded(rt, tr.root.Page()))
			}
		}
		if sum != want {
			rt.Fatalf("the paths add up to %d, want %d", sum, want)
		}
	})
}

// A node that has restarted must charge the same as one that has the checkpoint in memory.
func TestStoredLeavesCostTheSameAfterARestart(t *testing.T) {
	prices := LeafPrices{Least: 1 << 20, Stored: 1 << 30}
	rapid.Check(t, func(rt *rapid.T) {
		var dense []Change
		for i := range 2000 {
			dense = append(dense, Change{userKey(2 * i), []byte{1}})
		}
		sealed := mustApplyAs(rt, New(), BySize, dense).Seal().Seal()
		opened := Open(newRef(reloaded(rt, sealed.root.Page())))
		if got := sealed.Footprint(dense[:1], prices, math.MaxInt64, nil); got < prices.Stored {
			rt.Fatalf("a stored leaf costs %d", got)
		}
		for range 3 {
			batch := sortedBatch(drawBatch(rt, 4000))
			want := sealed.Footprint(batch, prices, math.MaxInt64, nil)
			if got := opened.Footprint(batch, prices, math.MaxInt64, nil); got != want {
				rt.Fatalf("the footprint is %d after a restart, and otherwise %d", got, want)
			}
			sealed, opened = mustApplyAs(rt, sealed, BySize, batch), mustApplyAs(rt, opened, BySize, batch)
		}
	})
}

func TestLargeLeavesCostMore(t *testing.T) {
	for footprint, want := range map[int64]int64{
		PageOverhead: FullLeaf, PlainLeaf: FullLeaf, PlainLeaf + 1: FullLeaf + 1,
		FullLeaf: 14_628, FullLeaf + 1: 14_628, 20_000: 20_000,
	} {
		if got := leafPrice(footprint, FullLeaf); got != want {
			t.Errorf("a footprint of %d costs %d, want %d", footprint, got, want)
		}
	}
}
