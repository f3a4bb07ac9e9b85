package ledger

import (
	"errors"
	"testing"

	"pgregory.net/rapid"

	"weir/ledger/store"
)

// TestPastCache checks that past versions are correct whatever the order and concurrency of earlier
// reads.
func TestPastCache(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		l, m := openWith(rt, store.NewMemory(), Options{Window: 100, Versions: 2}), newModel()
		models := []*model{m.clone()}
		last := rapid.IntRange(3, 10).Draw(rt, "blocks")
		grow := func() {
			o := drawBlock(rt)
			m.apply(o)
			models = append(models, m.clone())
			if _, err := play(rt, l, m, o).Commit(uint64(len(models) - 1)); err != nil {
				rt.Fatal(err)
			}
		}
		for range last {
			grow()
		}
		for range rapid.IntRange(1, 4).Draw(rt, "readers") {
			v, err := l.At(rapid.Uint64Range(1, uint64(len(models)-1)).Draw(rt, "from"))
			for err == nil {
				if rapid.Bool().Draw(rt, "reads") {
					compareVersion(rt, v, models[v.Height()])
				}
				if rapid.IntRange(0, 9).Draw(rt, "grows") == 0 {
					grow()
				}
				v, err = l.After(v)
			}
			if !errors.Is(err, ErrOutside) {
				rt.Fatal(err)
			}
		}
	})
}

// TestPastCacheSize checks that the cache keeps the most recently used versions, and only the
// latest one of a sequential read.
func TestPastCacheSize(t *testing.T) {
	l := openWith(t, store.NewMemory(), Options{Window: 1000, Versions: 1})
	m := newModel()
	for h := uint64(1); h <= 3*PastsMax; h++ {
		if _, err := play(t, l, m, blockOps{}).Commit(h); err != nil {
			t.Fatal(err)
		}
	}
	at := func(h uint64) *Version {
		v, err := l.At(h)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	first := at(1)
	for h := uint64(2); h <= PastsMax; h++ {
		at(h)
	}
	if at(1) != first {
		t.Errorf("%d versions are not kept", PastsMax)
	}
	second := at(2) // 3 is now the second most recently used
	third := l.pasts.entries[PastsMax-1].Version
	at(PastsMax + 1)
	if at(1) != first || at(2) != second || at(3) == third || len(l.pasts.entries) != PastsMax {
		t.Errorf("of %d versions, not the one is let go that was used least", PastsMax+1)
	}
	v := at(PastsMax + 2)
	for range PastsMax {
		var err error
		if v, err = l.After(v); err != nil {
			t.Fatal(err)
		}
	}
	if at(1) != first || at(v.Height()) != v {
		t.Error("a sequential read evicted other versions")
	}
	l.pasts.evict(l.Height() - 1)
	if len(l.pasts.entries) != PastsMax {
		t.Error("versions are let go too early")
	}
	if l.pasts.evict(l.Height()); len(l.pasts.entries) != 0 {
		t.Error("versions that nobody uses are kept")
	}
}

func TestCachedHeightIsOutsideOncePruned(t *testing.T) {
	l := openWith(t, store.NewMemory(), Options{Window: 4, Versions: 1})
	for h := uint64(1); h <= 8; h++ {
		b := l.Begin()
		if h%4 == 0 {
			b.Checkpoint(h)
		}
		if _, err := b.Commit(h); err != nil {
			t.Fatal(err)
		}
		_, err := l.At(1)
		if pruned := h == 8; errors.Is(err, ErrOutside) != pruned || l.Pruned(1) != pruned {
			t.Errorf("after block %d: %v; pruned: %t", h, err, l.Pruned(1))
		}
	}
}
