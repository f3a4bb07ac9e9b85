package vectorized

import (
	"slices"

	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// sequential reports whether a window function needs only a few positions in its sorted partition
// at a time, so that the partition may be on disk.
func sequential(n *plan.Over, c plan.OverCall) bool {
	switch f := c.Frame; c.Func {
	case plan.OverRowNumber, plan.OverRank, plan.OverDenseRank, plan.OverPercentRank,
		plan.OverCumeDist:
		return true
	case plan.OverLag, plan.OverLead:
		_, constant := n.Shift(c)
		return constant && !c.IgnoreNulls
	case plan.OverAggregate, plan.OverFirst, plan.OverLast:
		return f.Start.Kind == plan.UnboundedPreceding && f.Exclude == plan.ExcludeNone &&
			(f.End.Kind == plan.CurrentRow || f.End.Kind == plan.UnboundedFollowing) && !c.IgnoreNulls &&
			(c.Func != plan.OverAggregate || mergeable(c.Call) && !distinct(c.Call))
	}
	return false
}

// over sorts its input by partition and order, and computes window functions in one pass.
func (x *execution) over(n *plan.Over, out *stage) {
	if slices.ContainsFunc(n.Calls, func(c plan.OverCall) bool { return !sequential(n, c) }) {
		x.partitioned(n, out)
		return
	}
	order := &plan.Sort{Input: n.Input, Limit: -1}
	for _, col := range n.PartitionBy {
		order.Keys = append(order.Keys, plan.SortKey{Col: col})
	}
	order.Keys = append(order.Keys, n.Keys...)
	sorted := x.sort(order)
	defer sorted.close()
	rows := newResult(sorted)
	w := &windowPass{
		partition: span{reader: reader{of: rows}, keys: order.Keys[:len(n.PartitionBy)]},
		peers:     span{reader: reader{of: rows}, keys: order.Keys},
	}
	calls := make([]*windowCall, len(n.Calls))
	for i, c := range n.Calls {
		calls[i] = &windowCall{OverCall: c, name: n.Names[i], reader: reader{of: rows}}
	}
	next := out.on(x.worker(0))
	for i := range sorted.blocks {
		x.check()
		x.push(sorted.block(i), func(c *chunk) { next(w.extend(c, calls)) })
	}
}

// span is the run of sorted rows that are equal to the current one in some keys.
type span struct {
	reader
	keys       []plan.SortKey
	start, end int
}

// next moves to the following run.
func (s *span) next() {
	if s.start = s.end; len(s.keys) == 0 {
		s.end = s.of.Len()
		return
	}
	first, at := s.at(s.start)
	for s.end++; s.end < s.of.Len(); s.end++ {
		if cols, i := s.at(s.end); compareKeys(s.keys, first, at, cols, i) != 0 {
			return
		}
	}
}

// windowPass is a position in the sorted input of window functions.
type windowPass struct {
	position         int
	partition, peers span
	denseRank        int
}

// extend returns the next rows with the results of the calls.
func (w *windowPass) extend(c *chunk, calls []*windowCall) *chunk {
	out := &chunk{n: c.n, cols: slices.Clone(c.cols)}
	for _, call := range calls {
		out.cols = append(out.cols, column{vec: value.NewVec(call.Type, c.n)})
	}
	for i := range c.n {
		if w.position == w.partition.end {
			w.partition.next()
			w.denseRank = 0
		}
		if w.position == w.peers.end {
			w.peers.next()
			w.denseRank++
		}
		for k, call := range calls {
			w.compute(call, c, i, out.cols[len(c.cols)+k].vec)
		}
		w.position++
	}
	return out
}

// compute appends the result of a call for the current row, which is row i of c.
func (w *windowPass) compute(call *windowCall, c *chunk, i int, to *value.Vec) {
	start, size := w.partition.start, w.partition.end-w.partition.start
	switch call.Func {
	case plan.OverRowNumber:
		to.AppendInt(int64(w.position - start + 1))
	case plan.OverRank:
		to.AppendInt(int64(w.peers.start - start + 1))
	case plan.OverDenseRank:
		to.AppendInt(int64(w.denseRank))
	case plan.OverPercentRank:
		to.AppendFloat(float64(float64(w.peers.start-start) / float64(max(size-1, 1))))
	case plan.OverCumeDist:
		to.AppendFloat(float64(float64(w.peers.end-start) / float64(size)))
	case plan.OverLag, plan.OverLead:
		w.shifted(call, c, i, to)
	case plan.OverFirst:
		call.appendArgument(to, start)
	case plan.OverLast:
		call.appendArgument(to, w.frameEnd(call.Frame)-1)
	default:
		call.aggregate(to, start, w.frameEnd(call.Frame))
	}
}

func (w *windowPass) frameEnd(f plan.Frame) int {
	switch {
	case f.End.Kind == plan.UnboundedFollowing:
		return w.partition.end
	case f.Mode == plan.FrameRows:
		return w.position + 1
	}
	return w.peers.end
}

func (w *windowPass) shifted(call *windowCall, c *chunk, i int, to *value.Vec) {
	by := int64(1)
	if len(call.Args) > 1 {
		col := c.cols[call.Args[1]]
		if by = col.vec.Ints[col.row(i)]; col.vec.IsNull(col.row(i)) {
			to.AppendNull()
			return
		}
	}
	if call.Func == plan.OverLag {
		by = -by
	}
	switch {
	case by >= int64(w.partition.start-w.position) && by < int64(w.partition.end-w.position):
		call.appendArgument(to, w.position+int(by))
	case len(call.Args) > 2:
		col := c.cols[call.Args[2]]
		to.AppendFrom(col.vec, col.row(i))
	default:
		to.AppendNull()
	}
}

// windowCall is the state of one window function.
type windowCall struct {
	plan.OverCall
	reader
	name string

	// An aggregate has added the rows from start to end-1 to the last of the groups of sum.
	sum        accumulator
	groups     int
	start, end int
	rows       chunk
	feed       callFeed
	sel, ids   []int32
}

func (c *windowCall) appendArgument(to *value.Vec, position int) {
	cols, i := c.at(position)
	to.AppendFrom(cols[c.Args[0]], i)
}

// aggregate appends the aggregate of the rows from start to end-1. The end of a partition's frames
// never moves back.
func (c *windowCall) aggregate(to *value.Vec, start, end int) {
	const groupsPerAccumulator = 256
	if c.sum == nil || start != c.start {
		if c.groups%groupsPerAccumulator == 0 {
			c.sum, c.groups = newAccumulator(c.Call, c.of.types), 0
		}
		c.groups, c.start, c.end = c.groups+1, start, start
		c.sum.grow(c.groups)
	}
	if c.end == end && to.Len() > 0 {
		to.AppendFrom(to, to.Len()-1)
		return
	}
	for c.end < end {
		cols, i := c.at(c.end)
		c.sel, c.ids = c.sel[:0], c.ids[:0]
		for k := range min(end-c.end, c.block.Len-i, chunkRows) {
			c.sel, c.ids = append(c.sel, int32(i+k)), append(c.ids, int32(c.groups-1))
		}
		c.feed.add(c.sum, c.Call, c.rows.set(cols, len(c.sel), c.sel), c.ids)
		c.end += len(c.sel)
	}
	if err := c.sum.results(to, c.groups-1, c.groups); err != nil {
		must(engine.ScalarError(err.SQLState, c.name))
	}
}
