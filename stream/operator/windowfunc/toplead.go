package windowfunc

import (
	"bytes"
	"math"
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
)

// lay encodes and sorts a delta. If the input is append-only, a row that is preceded by enough
// other rows of the same delta can be neither emitted nor stored, so it is pruned before its
// variable-length values are copied. Pruning does not change the step's output, writes or metered
// work.
func (t *TopN) lay(ctx *operator.Context, b *batch.Batch) *laid {
	if !t.spec.AppendOnly || t.rest || t.bound == math.MaxInt64 ||
		slices.ContainsFunc(b.Weights, func(w int64) bool { return w <= 0 }) {
		return t.spec.lay(ctx, b, &t.keys)
	}
	k := t.spec.encoder(b)
	all := &laid{e: ctx.ReuseEntries(&t.fronts, b.Len, k.front), cuts: make([]cut, b.Len)}
	for i := range b.Len {
		all.e.Arena, all.cuts[i] = k.begin(all.e.Arena, i)
		all.e.Close(i, 1)
	}
	all.order = all.e.Sorted()
	rows, ends := t.leading(all)

	l := &laid{b: b, e: ctx.ReuseEntries(&t.keys, len(rows), k.size), cuts: make([]cut, 0, len(rows))}
	for n, i := range rows {
		k.end(l, append(l.e.Arena, all.e.Key(i)...), all.cuts[i], int(i))
		rows[n] = int32(n)
	}
	from := int32(0)
	for _, to := range ends {
		if to-from > 1 {
			l.e.Sort(rows[from:to], int(l.cuts[from].order))
		}
		from = to
	}
	l.order = l.e.Net(rows)
	return l
}

// leading returns, in order, the rows that have fewer than t.bound rows (for dense_rank, peer
// groups) ahead of them, and the end offset of each peer group among these. The keys in all must
// not include the tie-breaking columns. leading overwrites all.order.
func (t *TopN) leading(all *laid) (rows, ends []int32) {
	rows, ends = all.order[:0], make([]int32, 0, len(all.order))
	for i := 0; i < len(all.order); {
		end := all.partitionEnd(i)
		for ahead := int64(0); i < end && ahead < t.bound; {
			j := i + 1
			for j < end && bytes.Equal(all.key(j), all.key(i)) {
				j++
			}
			if ahead++; t.spec.Kind != DenseRank {
				ahead += int64(j - i - 1)
			}
			rows = append(rows, all.order[i:j]...)
			ends, i = append(ends, int32(len(rows))), j
		}
		i = end
	}
	return rows, ends
}
