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

	last reader // for Rows
}

func newResult(s *spool) *result {
	r := &result{
		store: s.store, types: s.types, blocks: s.blocks, memory: s.memory.bytes, bytes: s.bytes,
	}
	for _, b := range s.blocks {
		r.ends = append(r.ends, r.Len()+b.n)
	}
	r.last.of = r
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
	for lo < hi {
		if err := r.last.seek(lo); err != nil {
			invariant.Raise(err)
		}
		first, end := r.last.first, min(hi, r.last.first+r.last.block.Len)
		for c, v := range r.last.block.Cols {
			out.cols[c].AppendVec(v.Slice(lo-first, end-first))
		}
		out.n, lo = out.n+end-lo, end
	}
	return out.batch()
}

// Fit implements engine.SortedRows. It counts whole blocks, since they are read as a whole.
func (r *result) Fit(lo, hi int, most int64) (end int, bytes int64) {
	end = lo
	for i := sort.SearchInts(r.ends, lo+1); end < hi && bytes < most; i++ {
		end, bytes = min(hi, r.ends[i]), bytes+r.blocks[i].bytes
	}
	return end, bytes
}

// reader reads rows of a result by position, and keeps the block that it read last.
type reader struct {
	of    *result
	block *batch.Batch
	first int // the position of the block's first row
}

func (r *reader) seek(position int) (err error) {
	if r.block == nil || position < r.first || position >= r.first+r.block.Len {
		i := sort.SearchInts(r.of.ends, position+1)
		r.block, err = r.of.store.read(r.of.blocks[i], r.of.types)
		r.first = r.of.ends[i] - r.of.blocks[i].n
	}
	return err
}

// at returns the columns that have the row at a position, and its index in them.
func (r *reader) at(position int) ([]*value.Vec, int) {
	must(r.seek(position))
	return r.block.Cols, position - r.first
}
