package vectorized

import (
	"math"
	"slices"

	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/value"
)

const (
	// maxRunBytes bounds a sorted run. Larger ones would only miss the CPU caches.
	maxRunBytes = 32 << 20
	// spareRows is the minimum number of rows that a sort with a limit buffers between two prunings.
	spareRows = 64
)

// sorter is an external merge sort. Each worker sorts its rows into runs, which are then merged.
// With a limit, a worker keeps only the rows that may be within it (top-n).
type sorter struct {
	*execution
	ordering
	node    *plan.Sort
	types   []value.Type
	need    int64 // the number of leading rows that the result needs, apart from ties
	store   *store
	buffers []*sortBuffer // by worker
}

func (x *execution) newSorter(n *plan.Sort) *sorter {
	s := &sorter{
		execution: x, ordering: orderingOf(n), node: n, types: plan.Types(n.Schema()),
		need: n.Offset + n.Limit, store: x.newStore(), buffers: make([]*sortBuffer, len(x.workers)),
	}
	if n.Limit < 0 || s.need < 0 {
		s.need = math.MaxInt64
	}
	return s
}

// sort returns the rows of a Sort in order, in a spool with a store of its own.
func (x *execution) sort(n *plan.Sort) *spool {
	s := x.newSorter(n)
	if n.Limit != 0 {
		x.produce(n.Input, nil, x.stage(s.consumer))
	}
	return s.finish()
}

func (s *sorter) consumer(w *worker) consumer {
	b := &sortBuffer{sorter: s, rows: builder{types: s.types}, memory: account{x: s.execution}}
	s.buffers[w.id] = b
	return b.add
}

// finish merges the rows of all workers.
func (s *sorter) finish() *spool {
	x, offset := s.execution, s.node.Offset
	buffers := slices.DeleteFunc(s.buffers, func(b *sortBuffer) bool { return b == nil })
	x.each(len(buffers), func(_ *worker, i int) { buffers[i].flush() })
	var runs []*spool
	for _, b := range buffers {
		runs = append(runs, b.runs...)
	}
	if len(runs) == 1 && offset == 0 {
		return runs[0]
	}
	for len(runs) > mergeWays {
		merged := x.newSpool(s.store, s.types)
		s.merge(runs[:mergeWays], merged, 0)
		runs = append(runs[mergeWays:], merged)
	}
	out := x.newSpool(x.newStore(), s.types)
	s.merge(runs, out, offset)
	s.store.close()
	return out
}

// topN pushes the first rows of a subquery.
func (x *execution) topN(n *plan.TopN, out *stage) {
	if len(n.PartitionBy) > 0 || n.Kind == plan.DenseRank || n.Kind == plan.Rank && n.Offset > 0 {
		x.partitioned(n, out)
		return
	}
	order := &plan.Sort{
		Input: n.Input, Keys: n.Keys, Limit: n.Limit, Offset: n.Offset, Ties: n.Kind == plan.Rank,
	}
	rows := x.sort(order)
	defer rows.close()
	if n.Numbered {
		rows.drain(numbered(n, out.on(x.worker(0))))
	} else {
		x.pushAll(rows, out)
	}
}

// numbered returns a consumer that appends its number to each row of a TopN. The rows must come in
// order, and without selection vectors.
func numbered(n *plan.TopN, next consumer) consumer {
	var last *batch.Batch // the previous row
	position, number := n.Offset, int64(0)
	return func(c *chunk) {
		b, numbers := c.batch(), value.NewVec(int8Type, c.n)
		for i := range c.n {
			position++
			before, at := b, i-1
			if i == 0 {
				before, at = last, 0
			}
			if n.Kind != plan.Rank || before == nil || compareKeys(n.Keys, before.Cols, at, b.Cols, i) != 0 {
				number = position
			}
			numbers.AppendInt(number)
		}
		last = b.Select([]int32{int32(c.n - 1)})
		next((&chunk{}).set(append(b.Cols, numbers), c.n, nil))
	}
}

// sortBuffer holds the unsorted rows of one worker.
type sortBuffer struct {
	*sorter
	rows   builder
	runs   []*spool
	memory account
	// threshold, if set, is a row that at least need rows equal or precede.
	threshold []*value.Vec
	pruned    int // the number of rows after the last pruning
	some      selection
	sel       []int32
}

func (b *sortBuffer) add(c *chunk) {
	if b.threshold == nil {
		b.rows.add(c)
	} else {
		b.some.visit(c, b.candidates(c), b.rows.add)
	}
	if int64((b.rows.n-spareRows)/2) >= max(b.need, int64(b.pruned)) {
		kept := b.rows.batch().Select(b.leading())
		b.rows.cols, b.rows.n, b.pruned = kept.Cols, kept.Len, kept.Len
	}
	size := sizeOf(b.rows.cols...) + sortEntryBytes*int64(b.rows.n)
	b.memory.set(size)
	if size > min(maxRunBytes, b.available(size)/2) {
		b.flush()
	}
}

// candidates returns the rows of a chunk that do not come after the threshold.
func (b *sortBuffer) candidates(c *chunk) []int32 {
	keys, sel := b.keys, append(b.sel[:0], identity[:c.n]...)
	if b.sel = sel; b.node.Ties {
		keys = keys[:b.peers]
	}
	if len(keys) == 0 {
		return sel
	}
	col, bound := c.cols[keys[0].Col], b.threshold[keys[0].Col]
	if col.vec.Ints != nil && col.vec.Nulls == nil && !bound.IsNull(0) {
		flip, n := int64(0), 0
		if keys[0].Desc {
			flip = -1
		}
		for i, at := range col.rows(c.n) {
			if col.vec.Ints[at]^flip <= bound.Ints[0]^flip {
				sel[n], n = int32(i), n+1
			}
		}
		sel = sel[:n]
	}
	return slices.DeleteFunc(sel, func(i int32) bool {
		for _, k := range keys {
			col := c.cols[k.Col]
			if d := compareKey(k, col.vec, col.row(int(i)), b.threshold[k.Col], 0); d != 0 {
				return d > 0
			}
		}
		return false
	})
}

// leading returns the buffered rows that the result may need, in order, and updates the threshold.
func (b *sortBuffer) leading() []int32 {
	cols := b.rows.cols
	rows := b.sorted(b.ordering, cols, b.rows.n)
	if int64(len(rows)) <= b.need {
		return rows
	}
	n, last := int(b.need), rows[b.need-1]
	for b.node.Ties && n < len(rows) && b.tied(cols, int(last), cols, int(rows[n])) {
		n++
	}
	b.threshold = b.rows.batch().Select([]int32{last}).Cols
	return rows[:n]
}

// flush turns the buffered rows into a run.
func (b *sortBuffer) flush() {
	if b.rows.n == 0 {
		return
	}
	run := b.newSpool(b.store, b.types)
	w, c := run.writer(), &chunk{}
	perBlock := int(w.limit * int64(b.rows.n) / max(usedBy(b.rows.cols...), 1))
	for rows := range slices.Chunk(b.leading(), min(perBlock+1, chunkRows)) {
		w.add(c.set(b.rows.cols, len(rows), rows))
	}
	w.close()
	b.rows.release()
	b.memory.set(0)
	b.runs, b.pruned = append(b.runs, run), 0
}
