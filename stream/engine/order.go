package engine

import (
	"bytes"
	"container/heap"
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
)

// interruptEvery is the number of comparisons, or of rows read, between checks for cancellation.
const interruptEvery = 1 << 14

// ordered returns the indexes of the rows of a consolidated batch in result order. With a LIMIT it
// selects the leading rows with a heap and sorts only those.
func ordered(ctx *operator.Context, b *batch.Batch, sort *plan.Sort, visible []int) []int32 {
	compared := 0
	compare := func(x, y int32) int {
		if compared++; compared%interruptEvery == 0 {
			ctx.CheckInterrupt()
		}
		return compareRows(b, sort.Keys, visible, int(x), int(y))
	}
	need := sort.Offset + sort.Limit
	var rows []int32
	if sort.Limit < 0 || need < 0 || need >= int64(b.Len) {
		rows = upTo(b.Len)
	} else {
		rows = smallestK(b.Len, int(need), byFirstKey(b, sort.Keys, compare))
		if sort.Ties && need > 0 {
			rows = withPeers(b, sort.Keys, slices.MaxFunc(rows, compare))
		}
	}
	slices.SortFunc(rows, compare)
	return rows
}

// byFirstKey wraps compare with a fast path for a first sort key that is an integer without NULLs.
// It then calls compare only to break ties.
func byFirstKey(
	b *batch.Batch, keys []plan.SortKey, compare func(x, y int32) int,
) func(x, y int32) int {
	if len(keys) == 0 || b.Cols[keys[0].Col].Ints == nil || b.Cols[keys[0].Col].Nulls != nil {
		return compare
	}
	ints, desc := b.Cols[keys[0].Col].Ints, keys[0].Desc
	return func(x, y int32) int {
		switch {
		case ints[x] == ints[y]:
			return compare(x, y)
		case ints[x] < ints[y] != desc:
			return -1
		}
		return 1
	}
}

func upTo(n int) []int32 {
	out := make([]int32, n)
	for i := range out {
		out[i] = int32(i)
	}
	return out
}

// withPeers returns the rows that sort before the row last or tie with it on the sort keys.
func withPeers(b *batch.Batch, keys []plan.SortKey, last int32) (out []int32) {
	for i := range b.Len {
		if comparePeers(b, keys, i, int(last)) <= 0 {
			out = append(out, int32(i))
		}
	}
	return out
}

// smallestK returns the k smallest of n rows, in no particular order.
func smallestK(n, k int, compare func(x, y int32) int) []int32 {
	if k == 0 {
		return nil
	}
	h := &maxHeap{upTo(k), compare}
	heap.Init(h)
	for i := int32(k); i < int32(n); i++ {
		if compare(i, h.rows[0]) < 0 {
			h.rows[0] = i
			heap.Fix(h, 0)
		}
	}
	return h.rows
}

// maxHeap is a heap of row indexes with the greatest row at the top.
type maxHeap struct {
	rows    []int32
	compare func(x, y int32) int
}

func (h *maxHeap) Len() int           { return len(h.rows) }
func (h *maxHeap) Less(i, j int) bool { return h.compare(h.rows[i], h.rows[j]) > 0 }
func (h *maxHeap) Swap(i, j int)      { h.rows[i], h.rows[j] = h.rows[j], h.rows[i] }
func (h *maxHeap) Push(any)           {} // unused: the heap has a fixed size
func (h *maxHeap) Pop() any           { return nil }

// compareRows orders rows by the sort keys, breaking ties by all visible columns and then by the
// row encoding.
func compareRows(b *batch.Batch, keys []plan.SortKey, visible []int, x, y int) int {
	if c := comparePeers(b, keys, x, y); c != 0 {
		return c
	}
	for _, at := range visible {
		if d := b.Cols[at].CompareAt(x, b.Cols[at], y); d != 0 {
			return d
		}
	}
	if operator.IdenticalRows(b.Cols, x, y) {
		return 0
	}
	return bytes.Compare(row.AppendRow(nil, b.Cols, x), row.AppendRow(nil, b.Cols, y))
}

// comparePeers orders rows by the sort keys only.
func comparePeers(b *batch.Batch, keys []plan.SortKey, x, y int) int {
	for _, k := range keys {
		c := b.Cols[k.Col]
		if c.IsNull(x) != c.IsNull(y) {
			if c.IsNull(x) == k.NullsFirst {
				return -1
			}
			return 1
		}
		if d := c.CompareAt(x, c, y); d != 0 {
			if k.Desc {
				return -d
			}
			return d
		}
	}
	return 0
}
