package ledger

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"weir/internal/invariant"
	"weir/ledger/layout"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// TestPagesThatStayInMemory changes a tree for long whose pages take a quarter of the cache. Each
// change makes another page, and the ones before it fill the cache too: they have to leave first,
// or pages that the next block needs are read from the store.
func TestPagesThatStayInMemory(t *testing.T) {
	const keys, changed = 20_000, 4_000
	u := NewUnit(1, 1, 0)
	fill := func(l *Ledger, blocks uint64) {
		m := newModel()
		for h := range blocks {
			b := blockOps{batches: map[Unit]map[string]string{u: {}}, checkpoint: true}
			for i := range uint64(keys) {
				if h == 0 || (i*2_654_435_761+h*97_003)%keys < changed {
					b.batches[u][fmt.Sprintf("\x10%08d", i)] = fmt.Sprintf("%060d", h)
				}
			}
			if _, err := play(t, l, m, b).Commit(h + 1); err != nil {
				t.Fatal(err)
			}
		}
	}
	one := openWith(t, store.NewMemory(), Options{})
	fill(one, 1)
	size := one.Cache().Bytes
	o := Options{CacheBytes: 4 * size * stateShare / (stateShare - 1), Versions: 1}
	l := openWith(t, store.NewMemory(), o)
	fill(l, 60)
	s := l.Cache()
	t.Logf("%d bytes in pages: %+v", size, s)
	if s.Bytes > s.Budget || s.Loads > keys/100 {
		t.Errorf("%d pages were read from the store: %+v", s.Loads, s)
	}
}

// crowded is a store that notes how many reads were under way at once.
type crowded struct {
	store.KV
	now, most atomic.Int64
}

func (c *crowded) Get(key []byte) ([]byte, bool, error) {
	n := c.now.Add(1)
	defer c.now.Add(-1)
	for most := c.most.Load(); n > most && !c.most.CompareAndSwap(most, n); {
		most = c.most.Load()
	}
	time.Sleep(100 * time.Microsecond)
	return c.KV.Get(key)
}

// TestTreesReadAhead: the pages that a batch misses are read side by side, and they are those that
// its keys would have read one by one, over more keys than are read ahead at once too.
func TestTreesReadAhead(t *testing.T) {
	const rows, apart = 20_000, 20_000 / (2*tree.AheadKeys + 1)
	u, kv := NewUnit(1, 1, 0), store.NewMemory()
	b := blockOps{batches: map[Unit]map[string]string{u: {}}, checkpoint: true}
	var keys [][]byte
	var changes []tree.Change
	for i := range rows {
		key := fmt.Appendf(nil, "\x10%08d", i)
		if b.batches[u][string(key)] = "old"; i%apart == 0 {
			keys, changes = append(keys, key), append(changes, tree.Change{Key: key, Value: key})
		}
	}
	if _, err := play(t, openWith(t, kv, Options{}), newModel(), b).Commit(1); err != nil {
		t.Fatal(err)
	}
	cold := func(read func(*tree.Tree)) (loads uint64, most int64) {
		c := &crowded{KV: kv}
		l := openWith(t, c, Options{})
		read(l.Latest().Tree(u))
		return l.Cache().Loads, c.most.Load()
	}
	old := func(i int, value []byte) {
		if string(value) != "old" {
			t.Errorf("key %d has %q", i, value)
		}
	}
	want, _ := cold(func(x *tree.Tree) {
		for i := range keys {
			x.ProbeSorted(keys[i:i+1], old)
		}
	})
	for name, read := range map[string]func(*tree.Tree){
		"probe": func(x *tree.Tree) { x.ProbeSorted(keys, old) },
		"apply": func(x *tree.Tree) {
			if _, err := x.Apply(changes); err != nil {
				t.Error(err)
			}
		},
	} {
		if name == "apply" && invariant.Expensive { // its check reads the whole tree
			continue
		}
		if loads, most := cold(read); loads != want || most < 2 || most > layout.Readers {
			t.Errorf("%s: %d pages, want %d; %d at once", name, loads, want, most)
		}
	}
}
