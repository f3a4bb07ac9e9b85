package engine

import (
	"bytes"
	"container/heap"
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// interruptEvery is the number of comparisons, or of rows read, between checks for cancellation.
const interruptEvery = 1 << 14

// sorter compares the rows of a batch. Comparing two documents, arrays or rows would parse both, so
// it compares their keys instead, and encodes each key once, when it is first needed.
type sorter struct {
	ctx  *operator.Context
	b    *batch.Batch
	keys map[int][][]byte // by column and row
}

// compareValues orders two values of a column, NULLs last.
func (s *sorter) compareValues(column, x, y int) int {
	c := s.b.Cols[column]
	switch {
	case c.Type.Kind < value.JSONB || c.IsNull(x) || c.IsNull(y):
		return c.CompareAt(x, c, y)
	case c.Identical(x, c, y):
		return 0
	}
	return bytes.Compare(s.key(column, x), s.key(column, y))
}

func (s *sorter) key(column, i int) []byte {
	if s.keys == nil {
		s.keys = map[int][][]byte{}
	}
	if s.keys[column] == nil {
		s.keys[column] = make([][]byte, s.b.Len)
	}
	c, key := s.b.Cols[column], &s.keys[column][i]
	if *key == nil {
		if s.ctx.Metered() {
			s.ctx.Env.Meter.Parse(c.ElementsAt(i))
			s.ctx.Afford(0)
		}
		*key = row.AppendKeyColumn(nil, c, i)
		s.ctx.Held += int64(len(*key))
		s.ctx.Tick()
	}
	return *key
}

// ordered returns the indexes of the rows of a consolidated batch in result order. With a LIMIT it
// selects the leading rows with a heap and sorts only those.
func (s *sorter) ordered(sort *plan.Sort, visible []int) []int32 {
	ctx, b, compared := s.ctx, s.b, 0
	compare := func(x, y int32) int {
		if compared++; compared%interruptEvery == 0 {
			ctx.CheckInterrupt()
		}
		return s.compareRows(sort.Keys, visible, int(x), int(y))
	}
	need := sort.Offset + sort.Limit
	var rows []int32
	if sort.Limit < 0 || need < 0 || need >= int64(b.Len) {
		rows = upTo(b.Len)
	} else {
		rows = smallestK(b.Len, int(need), byFirstKey(b, sort.Keys, compare))
		if sort.Ties && need > 0 {
			rows = s.withPeers(sort.Keys, slices.MaxFunc(rows, compare))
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
func (s *sorter) withPeers(keys []plan.SortKey, last int32) (out []int32) {
	for i := range s.b.Len {
		if s.comparePeers(keys, i, int(last)) <= 0 {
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
func (s *sorter) compareRows(keys []plan.SortKey, visible []int, x, y int) int {
	b := s.b
	if c := s.comparePeers(keys, x, y); c != 0 {
		return c
	}
	for _, at := range visible {
		if d := s.compareValues(at, x, y); d != 0 {
			return d
		}
	}
	if operator.IdenticalRows(b.Cols, x, y) {
		return 0
	}
	return bytes.Compare(row.AppendRow(nil, b.Cols, x), row.AppendRow(nil, b.Cols, y))
}

// comparePeers orders rows by the sort keys only.
func (s *sorter) comparePeers(keys []plan.SortKey, x, y int) int {
	for _, k := range keys {
		c := s.b.Cols[k.Col]
		if c.IsNull(x) != c.IsNull(y) {
			if c.IsNull(x) == k.NullsFirst {
				return -1
			}
			return 1
		}
		if d := s.compareValues(k.Col, x, y); d != 0 {
			if k.Desc {
				return -d
			}
			return d
		}
	}
	return 0
}
