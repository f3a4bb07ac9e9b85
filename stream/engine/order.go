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

// interruptEvery is after how many comparisons, or rows read, a query asks whether it goes on.
const interruptEvery = 1 << 14

// ordered lists the rows of a consolidated batch in the order of the answer, as far as the answer
// goes: with LIMIT it finds the first ones without sorting the others.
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
		rows = first(b.Len, int(need), byFirstKey(b, sort.Keys, compare))
		if sort.Ties && need > 0 {
			rows = withPeers(b, sort.Keys, slices.MaxFunc(rows, compare))
		}
	}
	slices.SortFunc(rows, compare)
	return rows
}

// byFirstKey is compare, which it calls only where integers of the first sort key are equal.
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

// withPeers lists the rows that do not come behind one by the sort keys alone.
func withPeers(b *batch.Batch, keys []plan.SortKey, last int32) (out []int32) {
	for i := range b.Len {
		if comparePeers(b, keys, i, int(last)) <= 0 {
			out = append(out, int32(i))
		}
	}
	return out
}

// first finds the k least of n rows, in no order.
func first(n, k int, compare func(x, y int32) int) []int32 {
	if k == 0 {
		return nil
	}
	h := &greatestFirst{upTo(k), compare}
	heap.Init(h)
	for i := int32(k); i < int32(n); i++ {
		if compare(i, h.rows[0]) < 0 {
			h.rows[0] = i
			heap.Fix(h, 0)
		}
	}
	return h.rows
}

// greatestFirst is a heap of rows with the greatest at the top.
type greatestFirst struct {
	rows    []int32
	compare func(x, y int32) int
}

func (h *greatestFirst) Len() int           { return len(h.rows) }
func (h *greatestFirst) Less(i, j int) bool { return h.compare(h.rows[i], h.rows[j]) > 0 }
func (h *greatestFirst) Swap(i, j int)      { h.rows[i], h.rows[j] = h.rows[j], h.rows[i] }
func (h *greatestFirst) Push(any)           {} // its size stays
func (h *greatestFirst) Pop() any           { return nil }

// compareRows orders by the sort keys, ties by the whole visible row, then by the row's encoding.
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

// comparePeers orders by the sort keys alone.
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
