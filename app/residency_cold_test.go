package app

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"weir/internal/cputime"
	"weir/ledger/layout"
	"weir/ledger/pages"
	kv "weir/ledger/store"
	"weir/stream/state"
)

// packedStore reads the only state in a Packed.
type packedStore struct {
	tb testing.TB
	layout.Packed
}

func (s *packedStore) Read(wants []state.Want, visit func(want int, key, value []byte)) {
	if err := s.Packed.Read(layout.Unit{}, wants, visit); err != nil {
		s.tb.Fatal(err)
	}
}

// joinEntries returns n entries that are mostly key, like those of a join.
func joinEntries(n int) []state.Change {
	all, rng := make([]state.Change, n), rand.NewChaCha8([32]byte{})
	for i := range all {
		all[i] = state.Change{Key: make([]byte, 107), Value: []byte{2}}
		_, _ = rng.Read(all[i].Key) // never fails
		binary.BigEndian.PutUint64(all[i].Key, uint64(i))
	}
	return all
}

// BenchmarkColdChunks seeks 25 random keys at a time in an evicted state whose pages are in the
// operating system's cache but not in the store's. The chunks were formed by writes, so half of
// them span two pages.
func BenchmarkColdChunks(b *testing.B) {
	db, err := kv.OpenPebbleWith("state", b.TempDir(), kv.Options{CacheSize: 1 << 20})
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	all, w := joinEntries(400_000), layout.NewPageWriter(db, 1)
	const gone = 50 // misaligns chunks and pages
	var kept []pages.Change
	var first []state.Change
	for i, c := range all {
		if i < gone {
			first = append(first, state.Change{Key: c.Key})
		} else {
			kept = append(kept, c)
		}
	}
	stored, err := pages.EmptyState().Apply(kept, &layout.StateKeeper{KV: db, Writer: w})
	if err = w.End(err); err != nil {
		b.Fatal(err)
	}
	s := &packedStore{b, layout.Packed{
		States: map[layout.Unit]*pages.State{{}: stored}, Keeper: layout.StateKeeper{KV: db},
	}}
	r, pool := &state.Runs{}, state.BufferPool{}
	r.Apply(all)
	r.Apply(first)
	r.Accept()
	r.Checkpointed()
	states, keys, rng := []state.PooledState{{Runs: r, Store: s}}, make([][]byte, 25),
		rand.NewPCG(1, 2)
	pool.Evict(states, false)
	b.ReportAllocs()
	used := cputime.Now()
	for b.Loop() {
		for i, part := 0, len(all)/len(keys); i < len(keys); i++ {
			keys[i] = all[i*part+int(rng.Uint64()%uint64(part))].Key
		}
		r.Version().PrefetchKeys(keys)
		pool.Evict(states, false)
	}
	b.ReportMetric(float64((cputime.Now()-used).Microseconds())/float64(r.Usage().Reads), "us/chunk")
}

// TestInnerBytes checks that the estimate counts one key per leaf, and does not mistake long values
// for keys.
func TestInnerBytes(t *testing.T) {
	long := joinEntries(leafEntries)
	for i := range long {
		long[i].Value = make([]byte, 100*state.EntryCost)
	}
	for _, c := range []struct {
		entries []state.Change
		want    int
	}{
		{nil, 0},
		{joinEntries(10 * leafEntries), 10 * (refBytes + 108)},
		{long, 100 * (refBytes + state.EntryCost)},
	} {
		r := &state.Runs{}
		r.Apply(c.entries)
		r.Accept()
		if got := innerBytes(r, int(state.Entries([]state.Operator{r}))); got != c.want {
			t.Errorf("%d entries: %d bytes, want %d", len(c.entries), got, c.want)
		}
	}
}
