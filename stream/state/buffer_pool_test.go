package state

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sort"
	"strings"
	"testing"
	"unsafe"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/internal/invariant"
)

// checkpoint is a Store that holds the contents of a Runs at some point in time.
type checkpoint struct {
	entries []Change
	calls   int
}

func (c *checkpoint) set(m map[string]string) {
	c.entries = nil
	for _, k := range slices.Sorted(maps.Keys(m)) {
		c.entries = append(c.entries, Change{[]byte(k), []byte(m[k])})
	}
}

func (c *checkpoint) Read(wants []Want, visit func(want int, key, value []byte)) {
	c.calls++
	for i, w := range wants {
		at := sort.Search(len(c.entries), func(i int) bool {
			return string(c.entries[i].Key) >= string(w.From)
		})
		for _, e := range c.entries[at:min(len(c.entries), at+w.Entries)] {
			if w.Below == nil || string(e.Key) < string(w.Below) {
				visit(i, e.Key, e.Value)
			}
		}
	}
}

// open returns a fully evicted Runs with leaves of n entries.
func (c *checkpoint) open(n int) *Runs {
	r := &Runs{}
	r.Open(c, func(yield func(Leaf) bool) {
		for part := range slices.Chunk(c.entries, n) {
			l := Leaf{Key: part[0].Key, Entries: len(part), Bytes: 7 * len(part)}
			for _, e := range part {
				l.Cost += costOf(len(e.Key), len(e.Value))
			}
			yield(l)
		}
	})
	r.Checkpointed()
	return r
}

// chain drives a Runs through blocks and checkpoints, and mirrors it in maps.
type chain struct {
	r       *Runs
	store   checkpoint
	pool    BufferPool
	space   int
	cur     map[string]string
	packing map[string]string // the last checkpoint, until the store has received it
}

// step makes random writes, then accepts or discards them.
func (c *chain) step(t *rapid.T) {
	accepted := maps.Clone(c.cur)
	key := func() string { return fmt.Sprintf("%05d", rapid.IntRange(0, c.space).Draw(t, "key")) }
	switch rapid.IntRange(0, 5).Draw(t, "write") {
	case 0:
		most, bound := rapid.SampledFrom([]int{1, 300, 2000}).Draw(t, "most"), key()
		for _, k := range slices.Sorted(maps.Keys(c.cur))[:min(most, len(c.cur))] {
			if k < bound {
				delete(c.cur, k)
			}
		}
		c.r.FreeSome([]byte(bound), most)
	case 1: // delete entire chunks, which reloading their neighbours must not resurrect
		var gone []Change
		from := rapid.IntRange(0, c.space).Draw(t, "from")
		for i := range rapid.IntRange(1, 700).Draw(t, "gone") {
			k := fmt.Sprintf("%05d", from+i)
			gone = append(gone, Change{Key: []byte(k)})
			delete(c.cur, k)
		}
		c.r.Apply(gone)
	case 2:
		k, v := key(), strings.Repeat("v", rapid.IntRange(0, 300).Draw(t, "long"))
		c.cur[k] = v
		c.r.Apply([]Change{{[]byte(k), []byte(v)}})
	case 3:
		update(t, c.r, c.cur, c.space)
	default:
		c.walk(t, key())
	}
	if rapid.IntRange(0, 4).Draw(t, "discard") == 0 {
		c.r.Discard()
		c.cur = accepted
	}
	c.r.Accept()
}

// walk scans forwards and backwards from a key.
func (c *chain) walk(t *rapid.T, key string) {
	keys := slices.Sorted(maps.Keys(c.cur))
	at, _ := slices.BinarySearch(keys, key)
	cur, n := c.r.Version().Cursor(), rapid.IntRange(-300, 300).Draw(t, "walk")
	for cur.Seek([]byte(key)); n > 0 && at < len(keys); n, at = n-1, at+1 {
		cur.Next()
	}
	for ; n < 0 && cur.Back(); n++ {
		at--
	}
	if k, v := cur.Entry(); at < len(keys) != (k != nil) ||
		k != nil && (string(k) != keys[at] || string(v) != c.cur[keys[at]]) {
		t.Fatalf("a walk from %s ends at %q, not at entry %d of %d", key, k, at, len(keys))
	}
	want := ""
	for _, k := range keys {
		if strings.HasPrefix(k, key[:3]) {
			want = k
		}
	}
	cur = c.r.Version().Cursor()
	if got := cur.LastUnder([]byte(key[:3])); string(got) != want {
		t.Fatalf("LastUnder(%s) = %q, want %q", key[:3], got, want)
	}
}

// block runs some steps, followed by the work that is done between blocks.
func (c *chain) block(t *rapid.T) {
	before, was := c.r.Accepted(), maps.Clone(c.cur)
	for range rapid.IntRange(0, 3).Draw(t, "steps") {
		c.step(t)
		if c.packing != nil && rapid.Bool().Draw(t, "packed") {
			c.store.set(c.packing)
			c.packing = nil
		}
	}
	c.r.Accepted().Changes(before, func(key, value []byte) {
		if delete(was, string(key)); value != nil {
			was[string(key)] = string(value)
		}
	})
	cost := 0
	for k, v := range c.cur {
		cost += costOf(len(k), len(v))
	}
	if v := c.r.Accepted(); !maps.Equal(was, c.cur) || v.cost != cost || v.entries != len(c.cur) {
		t.Fatalf("changes give %d entries of %d; the version has %+v", len(was), len(c.cur), v.size)
	}
	if rapid.Bool().Draw(t, "checkpoint") {
		if c.packing != nil {
			c.store.set(c.packing)
		}
		c.packing = maps.Clone(c.cur)
		c.r.Checkpointed()
	}
	c.pool.Limit = rapid.SampledFrom([]int{0, 0, 1, 20_000}).Draw(t, "limit")
	u := c.pool.Evict([]PooledState{{c.r, &c.store}}, c.packing != nil)
	if v := c.r.cur; v.shelf != nil {
		var again tally
		for _, br := range v.branches {
			fresh := *br
			again.turn, again.lag = c.r.turn, lagOf(c.packing != nil)
			again.take(&fresh)
		}
		if again.usage.Reads = u.Reads; again.usage != u || again.bytes != v.bytes {
			t.Fatalf("the pool reports %+v and %d bytes, a count %+v", u, v.bytes, again)
		}
	}
}

// TestEvictionAgainstMap checks that a Runs has the same entries as a map, whichever chunks are
// evicted and whichever checkpoint they are reloaded from.
func TestEvictionAgainstMap(t *testing.T) {
	reads := 0
	rapid.Check(t, func(t *rapid.T) {
		c := &chain{r: &Runs{}, cur: map[string]string{}}
		c.space = rapid.SampledFrom([]int{400, 2000, 8000}).Draw(t, "space")
		for i := 0; i < c.space; i += 2 {
			c.cur[fmt.Sprintf("%05d", i)] = "x"
		}
		c.store.set(c.cur)
		if n := rapid.SampledFrom([]int{0, 1, 190, 256}).Draw(t, "leaves"); n > 0 {
			c.r = c.store.open(n)
		} else {
			c.r.Apply(c.store.entries)
			c.r.Accept()
		}
		for range rapid.IntRange(1, 12).Draw(t, "blocks") {
			c.block(t)
		}
		if !maps.Equal(content(c.r.Version()), c.cur) {
			t.Fatal("the entries differ")
		}
		reads += c.store.calls
	})
	if reads < 100 {
		t.Errorf("the store was read %d times", reads)
	}
}

// numbered returns a store of n entries, each of which takes 32 bytes of memory.
func numbered(n int) *checkpoint {
	c := &checkpoint{}
	for i := range n {
		c.entries = append(c.entries, Change{fmt.Appendf(nil, "%010d", i), []byte("0123456789")})
	}
	return c
}

// written returns a Runs with the store's contents, all of which can be evicted.
func (c *checkpoint) written() *Runs {
	r := &Runs{}
	r.Apply(c.entries)
	r.Accept()
	r.Checkpointed()
	return r
}

func TestOneReadForABatch(t *testing.T) {
	c := numbered(50_000)
	var keys [][]byte
	for i := 0; i < len(c.entries); i += 1000 {
		keys = append(keys, c.entries[i].Key)
	}
	for name, read := range map[string]func(r *Runs){
		"probe": func(r *Runs) { r.Version().ProbeSorted(keys, func(int, []byte) {}) },
		"update": func(r *Runs) {
			r.Update(keys, func(int, []byte) ([]byte, bool) { return []byte("new"), true })
			r.Version().Changes(r.Accepted(), func(_, _ []byte) {})
		},
		"cursor": func(r *Runs) {
			r.Version().Prefetch(len(keys), func(i int) []byte { return keys[i] })
			cur := r.Version().Cursor()
			for _, k := range keys {
				cur.Seek(k)
			}
		},
	} {
		r := c.open(100)
		c.calls = 0
		if read(r); c.calls != 1 || r.cur.shelf.reads != uint64(len(keys)) {
			t.Errorf("%s: %d chunks in %d reads, want %d in 1", name, r.cur.shelf.reads, c.calls, len(keys))
		}
	}
	c.calls = 0
	if n := len(content(c.open(100).Version())); n != len(c.entries) || c.calls > 7+500/maxReadAhead {
		t.Errorf("a scan of 500 chunks: %d entries in %d reads", n, c.calls)
	}
}

// TestBufferPool checks that chunks that every block seeks stay resident, dirty chunks are pinned,
// and the rest are evicted.
func TestBufferPool(t *testing.T) {
	stores := []*checkpoint{numbered(100_000), numbered(100_000)}
	all := []PooledState{{stores[0].written(), stores[0]}, {stores[1].written(), stores[1]}}
	p := BufferPool{Limit: 2 << 20}
	hot := [][]byte{stores[0].entries[5].Key, stores[0].entries[70_000].Key}
	p.Evict(all, false)
	for i := range 100 {
		calls := stores[0].calls
		all[0].Runs.Version().ProbeSorted(hot, func(int, []byte) {})
		if i > 0 && stores[0].calls != calls {
			t.Fatalf("block %d has read what every block needs", i)
		}
		from := i * 1000
		all[1].Runs.Version().Scan(stores[1].entries[from].Key, stores[1].entries[from+999].Key,
			func(_, _ []byte) bool { return true })
		u := p.Evict(all, false)
		if u.Memory > p.Limit || u.Memory < p.Limit*9/10 || u.Held != 0 || u.Away < 4<<20 {
			t.Fatalf("block %d: %+v", i, u)
		}
	}
	r := all[1].Runs
	r.Apply(stores[1].entries)
	r.Accept()
	for i, packing := range []bool{false, true} {
		// before the checkpoint, and while it is being written
		if u := p.Evict(all, packing); u.Held < 3_200_000 || u.Memory < u.Held {
			t.Fatalf("%d: %+v", i, u)
		}
		if !packing {
			r.Checkpointed()
		}
	}
	if u := p.Evict(all, false); u.Held != 0 || u.Memory > p.Limit {
		t.Fatalf("after the checkpoint: %+v", u)
	}
}

func TestSmallStatesStay(t *testing.T) {
	n := SmallState * chunkGoal / (32*chunkGoal + linkMemory)
	for entries, stays := range map[int]bool{n: true, n + 1: false} {
		c, other := numbered(entries), numbered(100_000)
		r, held := c.written(), &Runs{}
		held.Apply(other.entries)
		held.Accept()
		p := BufferPool{Limit: 2 << 20}
		if p.Evict([]PooledState{{r, c}, {held, other}}, false); stays != (r.Usage().Away == 0) {
			t.Errorf("%d entries: %+v", entries, r.Usage())
		}
	}
}

// TestWrongStoreIsAFault checks that a store with lost or altered entries stops the node. Any other
// kind of panic would suspend the view on this node only.
func TestWrongStoreIsAFault(t *testing.T) {
	for name, spoil := range map[string]func(c *checkpoint){
		"lost":   func(c *checkpoint) { c.entries = slices.Delete(c.entries, 3, 4) },
		"longer": func(c *checkpoint) { c.entries[3].Value = make([]byte, 500) },
	} {
		c := numbered(300)
		r := c.open(100)
		spoil(c)
		func() {
			defer func() {
				if err, _ := recover().(error); !errors.As(err, new(invariant.Fault)) {
					t.Errorf("%s: %v", name, err)
				}
			}()
			content(r.Version())
		}()
	}
}

func TestLinkFillsACacheLine(t *testing.T) {
	if n := unsafe.Sizeof(link{}); n > cacheLine {
		t.Errorf("a link has %d bytes", n)
	}
}

func TestShortWritesDoNotReadLongNeighbours(t *testing.T) {
	var store checkpoint
	var short []Change
	var keys [][]byte
	for i := range 100 {
		key := fmt.Appendf(nil, "%03d", i)
		store.entries = append(store.entries, Change{key, make([]byte, chunkBytes)})
		short = append(short, Change{fmt.Appendf(nil, "%03dx", i), key})
		keys = append(keys, fmt.Appendf(nil, "%03dw", i))
	}
	r := store.open(1)
	before := r.Accepted()
	r.Apply(short)
	r.Version().ProbeSorted(keys, func(i int, value []byte) {
		if value != nil {
			t.Errorf("key %s has a value", keys[i])
		}
	})
	if store.calls != 0 || r.Version().Len() != 200 {
		t.Errorf("%d reads for %d entries", store.calls, r.Version().Len())
	}
	var changes []Change
	r.Version().Changes(before, func(k, v []byte) { changes = append(changes, Change{k, v}) })
	if store.calls != 0 || !reflect.DeepEqual(changes, short) {
		t.Errorf("%d reads for the changes %q", store.calls, changes)
	}
}
