package state

import (
	"fmt"
	"testing"
)

// BenchmarkBlockOverLargeState measures a block that appends 25 entries to a fully evicted state.
// The time in excess of the smallest case is the cost of the chunk index.
func BenchmarkBlockOverLargeState(b *testing.B) {
	const leafEntries = 192
	for _, gib := range []int{1, 30} {
		b.Run(fmt.Sprint(gib, "GiB"), func(b *testing.B) {
			key := func(i int) []byte { return fmt.Appendf(nil, "%010d", i) }
			c, r, next := &checkpoint{}, &Runs{}, gib<<30/EntryCost/leafEntries*leafEntries
			r.Open(c, func(yield func(Leaf) bool) {
				for i := 0; i < next; i += leafEntries {
					yield(Leaf{key(i), leafEntries, leafEntries * EntryCost, leafEntries * 11})
				}
			})
			for i := next - leafEntries; i < next; i++ {
				c.entries = append(c.entries, Change{key(i), []byte{1}})
			}
			r.Checkpointed()
			p, all, writes := BufferPool{Limit: 1 << 30}, []PooledState{{r, c}}, make([]Change, 25)
			p.Evict(all, false)
			for b.Loop() {
				for i := range writes {
					writes[i], next = Change{key(next), []byte{1}}, next+1
				}
				r.Apply(writes)
				r.Version().Changes(r.Accepted(), func(_, _ []byte) {})
				r.Accept()
				p.Evict(all, false)
			}
		})
	}
}
