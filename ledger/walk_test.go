package ledger

import (
	"errors"
	"fmt"
	"maps"
	"testing"

	"pgregory.net/rapid"

	"weir/internal/invariant"
	"weir/ledger/layout"
	"weir/ledger/store"
)

// TestWalk applies random blocks to a ledger with restarts, and walks each tree from every height.
// Each block's changes must match the model from any starting key, and every readable height must
// be a valid starting point.
func TestWalk(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		kv, opts := store.NewMemory(), drawOptions(rt)
		l, m := openWith(rt, kv, opts), newModel()
		models, gone := []*model{m.clone()}, NewUnit(1, 9, 0)
		var blocks []blockOps
		var hashes []Hash
		var early *Walk
		last := rapid.IntRange(2, 20).Draw(rt, "blocks")
		dropped := rapid.IntRange(2, last).Draw(rt, "dropped")
		for height := 1; height <= last; height++ {
			o := drawBlock(rt)
			switch height {
			case 1:
				o.batches[gone] = map[string]string{"\x10a": "1", "\x10b": "2"}
			case dropped:
				o.drop = []Unit{gone}
			}
			blocks = append(blocks, o)
			m.apply(o)
			models = append(models, m.clone())
			if _, err := play(rt, l, m, o).Commit(uint64(height)); err != nil {
				rt.Fatal(err)
			}
			if hashes = append(hashes, l.AppHash()); rapid.IntRange(0, 5).Draw(rt, "restart") == 0 {
				kv = kv.Crash(0)
				l = openWith(rt, kv, opts)
				catchUp(rt, l, blocks, hashes)
				early = nil
			}
			if early == nil {
				early, _ = l.Walk(NewUnit(1, 1, 0), uint64(height))
			}
		}
		if err := l.Wait(); err != nil {
			rt.Fatal(err)
		}
		lo := fmt.Appendf(nil, "\x10k%04d", rapid.IntRange(0, 900).Draw(rt, "lo"))
		for h := 1; h <= last; h++ {
			v, err := l.At(uint64(h))
			for _, u := range []Unit{NewUnit(1, 1, 0), NewUnit(1, 2, 0), gone} {
				w, failed := l.Walk(u, uint64(h))
				if (failed == nil) != (err == nil && v.Keeps(u)) {
					rt.Fatalf("height %d can be read: %v; walked from: %v", h, err, failed)
				}
				if failed == nil {
					follow(rt, w, u, models, lo)
				}
			}
		}
		resumeWalk(rt, early, models, lo)
		for h := 2; h <= last; h++ {
			checkWrites(rt, l, h, models)
		}
	})
}

// resumeWalk continues a walk that was idle while blocks were added and pruned.
func resumeWalk(t fataler, w *Walk, models []*model, lo []byte) {
	defer func() {
		if f, ok := recover().(invariant.Fault); ok && w.l.opts.Window > 50 {
			t.Fatal("pages of a height that is kept are gone: ", f.Err)
		}
	}()
	if w != nil {
		follow(t, w, NewUnit(1, 1, 0), models, lo)
	}
}

// follow advances a walk to the last height.
func follow(t fataler, w *Walk, u Unit, models []*model, lo []byte) {
	for ; ; w = must(t, w) {
		h := int(w.Height())
		got := map[string]string{}
		w.Scan(nil, func(k, v []byte) bool { got[string(k)] = string(v); return true })
		if !maps.Equal(got, models[h].trees[u]) {
			t.Fatalf("height %d: tree %x differs", h, u[:])
		}
		for _, lo := range [][]byte{nil, lo} {
			got, want, last := map[string][2]string{}, map[string][2]string{}, ""
			err := w.Changes(lo, func(k, old, now []byte) bool {
				if string(k) <= last {
					t.Fatalf("%q after %q", k, last)
				}
				last = string(k)
				got[last] = [2]string{string(old), string(now)}
				return true
			})
			if h+1 == len(models) || errors.Is(err, ErrOutside) && w.l.opts.Window < 50 {
				if !errors.Is(err, ErrOutside) {
					t.Fatalf("there is no block %d: %v", h+1, err)
				}
				return
			}
			before, after := models[h].trees[u], models[h+1].trees[u]
			for _, side := range []map[string]string{before, after} {
				for k := range side {
					if e := [2]string{before[k], after[k]}; e[0] != e[1] && k >= string(lo) {
						want[k] = e
					}
				}
			}
			if err != nil || !maps.Equal(got, want) {
				t.Fatalf("changes of block %d: %q, want %q, %v", h+1, got, want, err)
			}
		}
	}
}

func must(t fataler, w *Walk) *Walk {
	next, err := w.Next()
	if err != nil {
		t.Fatal(err)
	}
	return next
}

// checkWrites compares the writes that Wrote reports with the model.
func checkWrites(t fataler, l *Ledger, h int, models []*model) {
	u, got := NewUnit(1, 1, 0), 0
	before, after := models[h-1].trees[u], models[h].trees[u]
	err := l.Wrote(u, uint64(h), []byte("\x10k0100"), []byte("\x10k0500"), func(k, v []byte) {
		if string(k) < "\x10k0100" || string(k) >= "\x10k0500" || string(v) != after[string(k)] {
			t.Fatalf("block %d wrote %q = %q", h, k, v)
		}
		if after[string(k)] != before[string(k)] {
			got++
		}
	})
	if errors.Is(err, ErrOutside) && l.opts.Window < 50 {
		return
	}
	for k := range maps.Keys(either(before, after)) {
		if k >= "\x10k0100" && k < "\x10k0500" && before[k] != after[k] {
			got--
		}
	}
	if err != nil || got != 0 {
		t.Fatalf("block %d wrote %d keys too many, %v", h, got, err)
	}
}

func either(a, b map[string]string) map[string]string {
	all := maps.Clone(a)
	if all == nil {
		all = map[string]string{}
	}
	maps.Copy(all, b)
	return all
}

// TestWalkDamaged checks that changes that do not reproduce the next checkpoint fail for every
// caller that shares a Walk, not only for the first.
func TestWalkDamaged(t *testing.T) {
	kv, m, u := store.NewMemory(), newModel(), NewUnit(1, 1, 0)
	l := openWith(t, kv, Options{Window: 100, Versions: 1})
	for h := uint64(1); h <= 10; h++ {
		row := map[string]string{fmt.Sprintf("\x10k%d", h): "v"}
		o := blockOps{batches: map[Unit]map[string]string{u: row}, checkpoint: h%4 == 0}
		if _, err := play(t, l, m, o).Commit(h); err != nil {
			t.Fatal(err)
		}
	}
	other, _, err := kv.Get(layout.ChangesKey(7, u))
	if err != nil {
		t.Fatal(err)
	}
	var b store.Batch
	b.Set(layout.ChangesKey(6, u), other)
	if err := kv.Write(&b, true); err != nil {
		t.Fatal(err)
	}
	w, err := l.Walk(u, 7)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 {
		if next, err := w.Next(); next != nil || !errors.Is(err, layout.ErrCorrupt) {
			t.Errorf("reader %d goes on: %v", i+1, err)
		}
	}
}
