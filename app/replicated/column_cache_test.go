package replicated

import (
	"testing"

	"weir/stream/batch"
	"weir/stream/value"
)

// TestErasedRowsAreNotServed checks that the cache does not return erased rows for an earlier
// height.
func TestErasedRowsAreNotServed(t *testing.T) {
	c := NewCache(CacheBytes)
	c.Erased(7, 100)
	if c.At(7, 99) != nil || c.At(7, 100) != c || c.At(8, 99) != c {
		t.Error("the cache serves other heights than those from the erasure on")
	}
}

// TestCache checks that a chunk misses when a new column is needed, and after more recently used
// chunks have evicted it.
func TestCache(t *testing.T) {
	const rows, two = 100, 2 * (pieceOverhead + 2*24 + 8*100)
	for most, want := range map[int64]int{two: 3, two - 1: 5} {
		c, decoded := NewCache(most), 0
		get := func(id uint32, column int) {
			t.Helper()
			name, need := CacheKey{Relation: id}, []int{column}
			p, want := c.Get(name, need), 10*int64(id)+int64(column)
			if p == nil {
				decoded++
				v := value.NewVecLen(value.Of(value.Int8), rows)
				v.Ints[0] = want
				p = c.Put(name, Batches{}, batch.New([]*value.Vec{v}), need, 2)
			}
			got, in := p.Rows.Cols[column].Ints[0], p.Ranges[column]
			if got != want || in.From != 0 || in.To != want || c.size > most {
				t.Errorf("column %d of piece %d begins with %d, lies in %v; %d bytes",
					column, id, got, in, c.size)
			}
		}
		get(1, 0)
		get(2, 0)
		get(1, 0)
		get(2, 0)
		get(2, 1)
		if decoded != want {
			t.Errorf("with %d bytes pieces were decoded %d times, want %d", most, decoded, want)
		}
	}
}
