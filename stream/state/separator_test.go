package state

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestLongKeysStayInMemoryWhenEvicted(t *testing.T) {
	var store checkpoint
	for i := range 100 {
		key := fmt.Appendf(nil, "%03d%s", i, strings.Repeat("k", 40_000))
		store.entries = append(store.entries, Change{key, []byte{1}})
	}
	var pool BufferPool
	if u := pool.Evict([]PooledState{{store.written(), &store}}, false); u.Memory > u.Away/50 {
		t.Errorf("%d bytes remain of %d", u.Memory, u.Away)
	}
}

// TestSeparatorsAgainstMap uses keys that differ before, at and after MinSeparator, and that are
// prefixes of each other. All chunks that a checkpoint has are evicted after each block.
func TestSeparatorsAgainstMap(t *testing.T) {
	var keys []string
	for _, group := range "abc" {
		for _, shared := range []int{0, MinSeparator - 2, MinSeparator - 1, 2 * maxShared} {
			for _, differs := range "125" {
				for _, tail := range []int{0, 1, chunkBytes / 5, chunkBytes} {
					keys = append(keys, fmt.Sprintf("%c%s%c%s", group, strings.Repeat("3", shared), differs,
						strings.Repeat("t", tail)))
				}
			}
		}
	}
	slices.Sort(keys)
	var probes [][]byte
	for _, k := range keys {
		probes = append(probes, []byte(k))
	}
	rng := rand.New(rand.NewPCG(1, 2))
	var r Runs
	var store checkpoint
	var pool BufferPool
	want := map[string]string{}
	for block := range 150 {
		before, was := r.Accepted(), maps.Clone(want)
		var writes []Change
		every := 2 + rng.IntN(60)
		for i, k := range keys {
			switch rng.IntN(2 * every) {
			case 0:
				want[k] = fmt.Sprint(block)
				writes = append(writes, Change{probes[i], []byte(want[k])})
			case 1:
				delete(want, k)
				writes = append(writes, Change{Key: probes[i]})
			}
		}
		if r.Apply(writes); block%10 == 9 {
			bound := keys[rng.IntN(len(keys)/3)]
			maps.DeleteFunc(want, func(k, _ string) bool { return k < bound })
			r.FreeBelow([]byte(bound))
		}
		r.Accept()
		r.Accepted().Changes(before, func(key, value []byte) {
			if delete(was, string(key)); value != nil {
				was[string(key)] = string(value)
			}
		})
		r.Version().ProbeSorted(probes, func(i int, value []byte) {
			if string(value) != want[keys[i]] {
				t.Fatalf("block %d: key %d has %q, want %q", block, i, value, want[keys[i]])
			}
		})
		if !maps.Equal(was, want) || r.Version().Len() != len(want) {
			t.Fatalf("block %d: the changes or the number of entries differ", block)
		}
		if rng.IntN(3) == 0 {
			store.set(want)
			r.Checkpointed()
		}
		pool.Evict([]PooledState{{&r, &store}}, false)
	}
}
