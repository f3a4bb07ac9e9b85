package vectorized

import (
	"cmp"
	"slices"

	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/value"
)

const (
	// topRows is the largest LIMIT, and OFFSET, for which rows are discarded during the scan.
	topRows = 10_000
	// spareRows is the minimum number of rows that are buffered between two prunings.
	spareRows = 64
)

// top buffers the rows that may be among the first n in a sort order. The engine does the final
// sort and applies the limit.
type top struct {
	keys []plan.SortKey
	need int
	rows *batch.Batch
	last int // the threshold: index of the nth row as of the last pruning, or absent
	full int // prune again when this many rows are buffered
	buf  []int64
}

func (s *execution) top(sort *plan.Sort) *top {
	fields := sort.Schema()
	t := &top{
		keys: slices.Clone(sort.Keys), need: int(sort.Offset + sort.Limit), last: absent,
		rows: batch.Concat(plan.Types(fields)),
	}
	if t.full = 2*t.need + spareRows; !sort.Ties {
		for _, col := range plan.Visible(fields) { // break ties in the same way as the engine
			t.keys = append(t.keys, plan.SortKey{Col: col})
		}
	}
	held := int64(0)
	s.each(sort.Input, func(c *chunk) {
		t.take(c)
		now := t.rows.Size()
		s.ctx.Held, held = s.ctx.Held+now-held, now
	})
	return t
}

// rankSupported reports whether a TopN node selects the first rows of a single order with their
// ties, such as the rows that have the maximum of a column.
func rankSupported(n *plan.TopN) bool {
	return n.Kind == plan.Rank && len(n.PartitionBy) == 0 && !n.Numbered && n.Offset == 0 &&
		n.Limit > 0 && n.Limit <= topRows
}

func (s *execution) ranked(n *plan.TopN) *batch.Batch {
	t := s.top(&plan.Sort{Input: n.Input, Keys: n.Keys, Limit: n.Limit, Ties: true})
	if t.rows.Len > t.need {
		t.prune()
	}
	return t.rows
}

func (t *top) take(c *chunk) {
	var ints []int64
	if len(t.keys) > 0 {
		if col := c.cols[t.keys[0].Col]; col.vec.Ints != nil && col.vec.Nulls == nil {
			ints = col.ints(&t.buf)
		}
	}
	for i := 0; i < c.n; i++ {
		if t.last != absent {
			if ints != nil {
				if i += t.skipWorse(ints[i:]); i == c.n {
					return
				}
			}
			if t.compare(c, i) > 0 {
				continue
			}
		}
		for k, col := range c.cols {
			t.rows.Cols[k].AppendFrom(col.vec, col.row(i))
		}
		if t.rows.Len++; t.rows.Len >= t.full {
			t.prune()
		}
	}
}

// skipWorse returns the number of leading values in ints, which belong to the first sort key, that
// sort after the threshold row.
func (t *top) skipWorse(ints []int64) int {
	key, flip := t.keys[0], int64(0)
	v := t.rows.Cols[key.Col]
	if v.IsNull(t.last) {
		return 0
	}
	if key.Desc {
		flip = -1
	}
	last := v.Ints[t.last] ^ flip
	for i, x := range ints {
		if x^flip <= last {
			return i
		}
	}
	return len(ints)
}

// compare compares row i of a chunk with the threshold row.
func (t *top) compare(c *chunk, i int) int {
	for _, k := range t.keys {
		col := &c.cols[k.Col]
		if d := order(k, col.vec, col.row(i), t.rows.Cols[k.Col], t.last); d != 0 {
			return d
		}
	}
	return 0
}

// order compares two values under a sort key.
func order(k plan.SortKey, v *value.Vec, i int, w *value.Vec, j int) (d int) {
	switch a, b := v.IsNull(i), w.IsNull(j); {
	case a && b:
	case a != b && a == k.NullsFirst:
		return -1
	case a != b:
		return 1
	case v.Ints != nil:
		d = cmp.Compare(v.Ints[i], w.Ints[j])
	default:
		d = v.CompareAt(i, w, j)
	}
	if k.Desc {
		return -d
	}
	return d
}

// prune keeps only the first t.need rows and those that tie with the last of them.
func (t *top) prune() {
	compare := func(x, y int32) int {
		for _, k := range t.keys {
			v := t.rows.Cols[k.Col]
			if d := order(k, v, int(x), v, int(y)); d != 0 {
				return d
			}
		}
		return 0
	}
	sorted := make([]int32, t.rows.Len)
	for i := range sorted {
		sorted[i] = int32(i)
	}
	slices.SortFunc(sorted, compare)
	n := t.need
	for n < len(sorted) && compare(sorted[n-1], sorted[n]) == 0 {
		n++
	}
	t.rows, t.last, t.full = t.rows.Select(sorted[:n]), n-1, 2*n+spareRows
}
