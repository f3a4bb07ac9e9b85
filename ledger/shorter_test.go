package ledger

import (
	"fmt"
	"slices"
	"testing"

	"weir/internal/invariant"
	"weir/ledger/layout"
	"weir/ledger/store"
)

// TestShorterHistoryOfOneTree keeps twenty heights of two trees, and four of a third.
func TestShorterHistoryOfOneTree(t *testing.T) {
	long, short := NewUnit(1, 1, 0), NewUnit(1, 2, 0)
	opts := Options{
		Window: 20, Versions: 1, Shorter: func() map[Unit]uint64 { return map[Unit]uint64{short: 4} },
	}
	kv := store.NewMemory()
	l, m := openWith(t, kv, opts), newModel()
	for h := uint64(1); h <= 30; h++ {
		value := fmt.Sprint(h)
		o := blockOps{
			batches: map[Unit]map[string]string{
				long: {"\x10a": value}, short: {"\x10a": value, "\x10b" + value: value},
			},
			checkpoint: h%3 == 0, ops: 1,
		}
		m.apply(o)
		if _, err := play(t, l, m, o).Commit(h); err != nil {
			t.Fatal(err)
		}
	}
	for _, when := range []string{"at once", "opened again", "without the setting"} {
		oldest, err := l.Oldest()
		if err != nil || oldest != 9 {
			t.Fatalf("%s: heights from %d on, %v", when, oldest, err)
		}
		for h := oldest; h <= 30; h++ {
			v, err := l.At(h)
			if err != nil {
				t.Fatal(err)
			}
			if kept := v.Keeps(short); !v.Keeps(long) || kept != (h >= 24) {
				t.Errorf("%s: height %d: the short one is kept: %t", when, h, kept)
			}
			for u, want := range map[Unit]bool{long: true, short: h >= 24} {
				if got, ok := valueAt(v, u); ok != want || ok && got != fmt.Sprint(h) {
					t.Errorf("%s: height %d, tree %d: %q, %t", when, h, u.ID(), got, ok)
				}
			}
		}
		whole, err := Checkpoints(kv)
		if err != nil || !slices.Equal(whole, []uint64{24, 27, 30}) {
			t.Errorf("%s: whole checkpoints %v, %v", when, whole, err)
		}
		for h := range uint64(24) {
			if _, ok, err := kv.Get(layout.ChangesKey(h, short)); ok || err != nil {
				t.Errorf("%s: changes of height %d are kept: %v", when, h, err)
			}
		}
		checkGarbage(t, kv, l)
		const packed = 1 // page of operator state, written ahead for the next checkpoint
		if r := runFsck(t, kv); r.Problems > 0 || len(r.Unjudged) > 0 || r.Leftovers > packed {
			t.Errorf("%s: %+v", when, r)
		}
		if when == "at once" {
			l = openWith(t, kv, opts)
		} else { // what is gone stays gone
			l = openWith(t, kv, Options{Window: 20, Versions: 1})
		}
	}
}

// TestHistoryFromTheFirstBlock reads heights below the first checkpoint: before there is one, when
// there are some, after a restart, and until the window has left them.
func TestHistoryFromTheFirstBlock(t *testing.T) {
	u := NewUnit(1, 1, 0)
	opts := Options{Window: 20, Versions: 1}
	kv := store.NewMemory()
	l, m := openWith(t, kv, opts), newModel()
	for h := uint64(1); h < 40; h++ {
		o := blockOps{
			batches:    map[Unit]map[string]string{u: {"\x10a": fmt.Sprint(h)}},
			checkpoint: h%10 == 0,
		}
		m.apply(o)
		if _, err := play(t, l, m, o).Commit(h); err != nil {
			t.Fatal(err)
		}
		if h == 25 {
			l = openWith(t, kv, opts)
			for again := l.Height() + 1; again <= h; again++ {
				o.batches[u]["\x10a"] = fmt.Sprint(again)
				if _, err := play(t, l, m, o).Commit(again); err != nil {
					t.Fatal(err)
				}
			}
		}
		oldest, err := l.Oldest()
		if want := map[bool]uint64{true: 1, false: 10}[h < 30]; err != nil || oldest != want {
			t.Fatalf("at height %d: heights from %d on, %v", h, oldest, err)
		}
		for _, past := range []uint64{oldest, (oldest + h) / 2, h} {
			v, err := l.At(past)
			if err != nil {
				t.Fatalf("at height %d: height %d: %v", h, past, err)
			}
			if got, ok := valueAt(v, u); !ok || got != fmt.Sprint(past) {
				t.Errorf("at height %d: height %d has %q, %t", h, past, got, ok)
			}
		}
	}
}

// valueAt reads a key of a tree, if that is kept.
func valueAt(v *Version, u Unit) (value string, ok bool) {
	defer func() {
		if p := recover(); p != nil {
			if _, fault := p.(invariant.Fault); !fault {
				panic(p)
			}
			ok = false
		}
	}()
	v.Reader(u).ProbeSorted([][]byte{[]byte("\x10a")}, func(_ int, b []byte) { value = string(b) })
	return value, true
}
