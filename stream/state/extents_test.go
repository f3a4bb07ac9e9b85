package state

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// reachedIn adds the extents that seeks of keys reach in entries, by their definition.
func reachedIn(reached map[int]bool, entries map[string]string, keys [][]byte) {
	sorted, offsets := slices.Sorted(maps.Keys(entries)), []int{0}
	for i, k := range sorted {
		offsets = append(offsets, offsets[i]+costOf(len(k), len(entries[k])))
	}
	for _, key := range keys {
		at, _ := slices.BinarySearch(sorted, string(key))
		from, to := offsets[at], offsets[at]
		if at > 0 && from-offsets[at-1] > longCost {
			from = offsets[at-1]
		}
		if at < len(sorted) && offsets[at+1]-to > longCost {
			to = offsets[at+1]
		}
		for i := from / ExtentBytes; i <= to/ExtentBytes && len(sorted) > 0; i++ {
			reached[i] = true
		}
	}
}

// TestExtentsDependOnEntriesAlone compares the charges for each way of seeking with a model that
// knows no chunks, whatever has been patched, evicted or prefetched.
func TestExtentsDependOnEntriesAlone(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := &chain{r: &Runs{}, cur: map[string]string{}, space: 8000}
		lengths := rapid.SampledFrom([][]int{
			{1}, {1, 1, 1, 200}, {1, 1, 1, 1, 3000, ExtentBytes - 8, longCost - 9, longCost - 8, 200_000},
		}).Draw(t, "lengths")
		value := func() string { return strings.Repeat("v", rapid.SampledFrom(lengths).Draw(t, "n")) }
		for i := range rapid.IntRange(0, c.space/2).Draw(t, "entries") {
			if c.cur[fmt.Sprintf("%05d", 2*i)] = "x"; i%100 == 0 {
				c.cur[fmt.Sprintf("%05d", 2*i)] = value()
			}
		}
		c.store.set(c.cur)
		c.r = c.store.open(1)
		if slices.Max(lengths) < ExtentBytes {
			c.r = c.store.open(rapid.IntRange(1, 256).Draw(t, "leaf"))
		} else if rapid.Bool().Draw(t, "built") {
			c.r.Clear()
			c.r.Apply(c.store.entries)
			c.r.Accept()
		}
		for range 4 {
			c.block(t)
			charged, reached := 0, map[int]bool{}
			c.r.Meter(&Meter{
				Charge:   func(n int) { charged += n },
				Prefetch: rapid.SampledFrom([]int{0, 50_000, math.MaxInt32}).Draw(t, "prefetch"),
			})
			for range 3 {
				keys := drawSeeks(t, c.space)
				reachedIn(reached, c.cur, keys)
				if c.seek(t, keys, value); charged != len(reached) {
					t.Fatalf("%q: %d extents were charged, want %d", keys, charged, len(reached))
				}
			}
			c.r.Meter(nil)
			c.r.Accept()
		}
	})
}

// drawSeeks returns ascending keys, of which some may lie beyond all entries.
func drawSeeks(t *rapid.T, space int) (keys [][]byte) {
	at, step := rapid.IntRange(0, space).Draw(t, "first"), rapid.IntRange(1, 500).Draw(t, "step")
	for i := range rapid.IntRange(1, 40).Draw(t, "seeks") {
		keys = append(keys, fmt.Appendf(nil, "%05d", at+i*step))
	}
	return keys
}

// seek seeks keys in one of the four ways.
func (c *chain) seek(t *rapid.T, keys [][]byte, value func() string) {
	v := c.r.Version()
	check := func(i int, got []byte) {
		if string(got) != c.cur[string(keys[i])] {
			t.Fatalf("%s has %d bytes, want %d", keys[i], len(got), len(c.cur[string(keys[i])]))
		}
	}
	switch rapid.IntRange(0, 3).Draw(t, "way") {
	case 0:
		v.ProbeSorted(keys, check)
	case 1:
		cur := v.Cursor()
		for _, key := range keys {
			cur.Seek(key)
		}
	case 2:
		for _, key := range keys {
			v.Scan(key, nil, func(_, _ []byte) bool { return false })
		}
	default:
		c.r.Update(keys, func(i int, old []byte) ([]byte, bool) {
			if check(i, old); rapid.Bool().Draw(t, "delete") {
				delete(c.cur, string(keys[i]))
				return nil, true
			}
			c.cur[string(keys[i])] = value()
			return []byte(c.cur[string(keys[i])]), true
		})
	}
}

// A step that cannot pay for its seeks must not have read their chunks ahead.
func TestPrefetchStopsAtItsLimit(t *testing.T) {
	var store checkpoint
	var keys [][]byte
	for i := range 10_000 {
		keys = append(keys, fmt.Appendf(nil, "%05d", i))
		store.entries = append(store.entries, Change{keys[i], []byte("x")})
	}
	for limit, want := range map[int]uint64{500*EntryCost - 1: 4, 500 * EntryCost: 5} {
		r := store.open(100)
		r.Meter(&Meter{Prefetch: limit})
		if r.Version().PrefetchKeys(keys); r.cur.shelf.reads != want {
			t.Errorf("%d chunks were read with a limit of %d, want %d", r.cur.shelf.reads, limit, want)
		}
	}
}
