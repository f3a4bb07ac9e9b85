package vectorized

import (
	"sort"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/value"
)

// result is the sorted output of a query. It implements engine.SortedRows.
type result struct {
	store         *store
	types         []value.Type
	blocks        []block
	ends          []int // the number of rows up to the end of each block
	memory, bytes int64

	cached   *batch.Batch // the block that was read last
	cachedAt int
}

func newResult(s *spool) *result {
	r := &result{
		store: s.store, types: s.types, blocks: s.blocks, memory: s.memory.bytes, bytes: s.bytes,
	}
	for _, b := range s.blocks {
		r.ends = append(r.ends, r.Len()+b.n)
	}
	return r
}

// Len implements engine.SortedRows.
func (r *result) Len() int {
	if len(r.ends) == 0 {
		return 0
	}
	return r.ends[len(r.ends)-1]
}

// Size implements engine.SortedRows.
func (r *result) Size() int64 { return r.memory }

// RowsBytes implements engine.SortedRows.
func (r *result) RowsBytes() int64 { return r.bytes }

// Close implements engine.SortedRows.
func (r *result) Close() { r.store.close() }

// Rows implements engine.SortedRows.
func (r *result) Rows(lo, hi int) *batch.Batch {
	out := builder{types: r.types}
	out.init()
	for i := sort.SearchInts(r.ends, lo+1); lo < hi; i++ {
		if r.cached == nil || r.cachedAt != i {
			b, err := r.store.read(r.blocks[i], r.types)
			if err != nil {
				invariant.Raise(err)
			}
			r.cached, r.cachedAt = b, i
		}
		first, end := r.ends[i]-r.cached.Len, min(hi, r.ends[i])
		for c, v := range r.cached.Cols {
			out.cols[c].AppendVec(v.Slice(lo-first, end-first))
		}
		out.n, lo = out.n+end-lo, end
	}
	return out.batch()
}
