package vectorized

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/operator"
	"weir/stream/operator/join"
	"weir/stream/plan"
	"weir/stream/value"
)

// joinTable is the build side of a hash join, or a part of it.
type joinTable struct {
	*batch.Batch
	keys keyTable
	// The rows with key k are rows[starts[k]:starts[k+1]]. Both are nil if key k is only in row k.
	starts, rows []int32
	width        int       // upper bound on the variable-length bytes of a row
	matched      [][]bool  // by worker and row, if the build side is tracked
	tree         *spanTree // nil unless the join is on ranges
	memory       account
}

func (h *hashJoin) newTable(w *worker, b *batch.Batch) *joinTable {
	t := &joinTable{
		Batch: b, keys: keyTable{seed: h.Seed}, matched: make([][]bool, len(h.workers)),
		memory: account{x: h.execution},
	}
	for _, v := range b.Cols {
		t.width += column{vec: v}.longest()
	}
	t.memory.set(sizeOf(b.Cols...) + joinRowBytes*int64(b.Len))
	ids, key := make([]int32, 0, b.Len), &keyBuffer{}
	h.push(b, func(c *chunk) {
		if key.load(c, h.build.keys); len(ids) == 0 && len(key.cols) > 0 {
			var ints []int64
			if v := b.Cols[h.build.keys[0]]; len(key.cols) == 1 && v.Nulls == nil {
				ints = v.Ints
			}
			t.keys.expect(key, ints, b.Len)
		}
		ids = append(ids, t.keys.insert(key)...)
	})
	if t.keys.count < b.Len || !slices.IsSorted(ids) || h.overlaps != nil {
		t.groupRows(ids)
	}
	t.memory.set(sizeOf(b.Cols...) + t.keys.size() + int64(4*(len(t.starts)+len(t.rows))+b.Len))
	if h.overlaps != nil {
		t.memory.set(t.memory.bytes + spanRowBytes*int64(b.Len))
		h.indexSpans(w, t)
	}
	return t
}

// groupRows sorts the rows by the number of their key (counting sort).
func (t *joinTable) groupRows(ids []int32) {
	t.starts, t.rows = make([]int32, t.keys.count+1), make([]int32, len(ids))
	for _, k := range ids {
		t.starts[k]++
	}
	for k := 1; k < len(t.starts); k++ {
		t.starts[k] += t.starts[k-1]
	}
	for i, k := range slices.Backward(ids) {
		t.starts[k]--
		t.rows[t.starts[k]] = int32(i)
	}
}

// prober is the probe side of a hash join on one worker.
type prober struct {
	*hashJoin
	worker      *worker
	next        consumer
	residual    *predicate // nil if there is none
	key         keyBuffer
	axis        *axis // nil unless the join is on ranges
	overlapping []int32

	// The buffered pairs, and the flags of the rows of each side that have a match.
	probeRows, buildRows       []int32
	probeMatched, buildMatched []bool

	flags      []bool
	some, kept selection
	out        chunk
}

func (h *hashJoin) prober(w *worker) *prober {
	if h.probers[w.id] == nil {
		p := &prober{hashJoin: h, worker: w, next: h.out.on(w)}
		if h.node.Residual != nil {
			p.residual = h.newPredicate(w, h.node.Residual, join.JoinExpression)
		}
		if h.overlaps != nil {
			_, p.axis = h.axes()
		}
		h.probers[w.id] = p
	}
	return h.probers[w.id]
}

// join joins a chunk with the entire build side.
func (p *prober) join(t *joinTable, c *chunk) {
	if p.probe.tracked {
		p.flags = operator.Resize(p.flags, c.n)
		clear(p.flags)
	}
	p.match(t, c, p.flags)
	p.emitTracked(&p.probe, c, p.flags)
}

// match emits the pairs of a chunk, and flags the rows of tracked sides that are part of one.
func (p *prober) match(t *joinTable, c *chunk, matched []bool) {
	if p.build.tracked && t.matched[p.worker.id] == nil {
		t.matched[p.worker.id] = make([]bool, t.Len)
	}
	p.probeMatched, p.buildMatched = matched, t.matched[p.worker.id]
	p.key.load(c, p.probe.keys)
	ids := t.keys.find(&p.key)
	switch {
	case p.node.Kind.Half() && p.residual == nil && !p.buildsLeft:
		for i, id := range ids {
			matched[i] = matched[i] || id != absent
		}
	case t.rows == nil && rowsWithin(t.width) >= c.n:
		p.probeRows = operator.Resize(p.probeRows, c.n)
		rows, n := p.probeRows, 0
		for i, id := range ids {
			rows[n], ids[n], n = int32(i), id, n+int(uint32(^id)>>31)
		}
		if n > 0 && n < c.n {
			c = p.some.of(c, rows[:n])
		}
		p.emitPairs(t, c, rows[:n], ids[:n])
	default:
		p.enumerate(t, c, ids)
	}
}

// enumerate pairs each row of a chunk with each row that has its key.
func (p *prober) enumerate(t *joinTable, c *chunk, ids []int32) {
	width, half := t.width, p.node.Kind.Half()
	for _, col := range c.cols {
		width += col.longest()
	}
	most, probeRows, buildRows := rowsWithin(width), p.probeRows[:0], p.buildRows[:0]
	flush := func() {
		p.emitPairs(t, p.some.of(c, probeRows), probeRows, buildRows)
		probeRows, buildRows = probeRows[:0], buildRows[:0]
	}
	var spans []join.Span
	if p.axis != nil {
		spans = p.axis.spans(c.batch(), p.worker.ctx.Env)
	}
	for i, id := range ids {
		if id == absent {
			continue
		}
		rows := ids[i : i+1]
		if t.rows != nil {
			rows = t.rows[t.starts[id]:t.starts[id+1]]
		}
		if spans != nil {
			p.overlapping = t.tree.appendOverlapping(p.overlapping[:0], rows, spans[i])
			rows = p.overlapping
		}
		if half && p.buildsLeft && p.residual == nil && p.buildMatched[rows[0]] {
			continue // all rows of a key are matched together
		}
		for _, row := range rows {
			if half && !p.buildsLeft && p.probeMatched[i] {
				break
			}
			if half && p.buildsLeft && p.buildMatched[row] {
				continue
			}
			probeRows, buildRows = append(probeRows, int32(i)), append(buildRows, row)
			if len(probeRows) == most {
				p.check()
				flush()
			}
		}
	}
	if len(probeRows) > 0 {
		flush()
	}
	p.probeRows, p.buildRows = probeRows, buildRows
}

// emitPairs processes candidate pairs. c has the probe row of each.
func (p *prober) emitPairs(t *joinTable, c *chunk, probeRows, buildRows []int32) {
	if len(probeRows) == 0 {
		return
	}
	pairs, sel := p.pair(c, t.Cols, buildRows), identity[:c.n]
	if p.residual != nil {
		sel = p.residual.rows(pairs)
	}
	if p.probe.tracked {
		for _, i := range sel {
			p.probeMatched[probeRows[i]] = true
		}
	}
	if p.build.tracked {
		for _, i := range sel {
			p.buildMatched[buildRows[i]] = true
		}
	}
	if !p.node.Kind.Half() {
		p.kept.visit(pairs, sel, p.next)
	}
}

// pair returns the rows of a probe chunk, each beside the corresponding row of the build side.
func (p *prober) pair(c *chunk, build []*value.Vec, rows []int32) *chunk {
	return p.beside(c, build, rows, p.buildsLeft)
}

// beside returns the columns of c together with some rows of other columns, which come first if
// before is set.
func (p *prober) beside(c *chunk, others []*value.Vec, rows []int32, before bool) *chunk {
	cols := p.out.cols[:0]
	if !before {
		cols = append(cols, c.cols...)
	}
	for _, v := range others {
		cols = append(cols, column{v, rows})
	}
	if before {
		cols = append(cols, c.cols...)
	}
	p.out = chunk{c.n, cols}
	return &p.out
}

// emitTracked emits the rows of one side that the join returns without a partner: for a semi join
// those that have a match, and otherwise those that have none.
func (p *prober) emitTracked(side *joinSide, c *chunk, matched []bool) {
	if !side.tracked {
		return
	}
	p.probeRows = append(p.probeRows[:0], identity[:c.n]...)
	sel := marked(p.probeRows, matched, p.node.Kind == plan.SemiJoin)
	if p.node.Kind.Half() {
		p.some.visit(c, sel, p.next)
		return
	}
	other := &p.build
	if side == other {
		other = &p.probe
	}
	p.some.visit(c, sel, func(c *chunk) {
		nulls := make([]*value.Vec, len(other.types))
		for i, t := range other.types {
			nulls[i] = value.FromDatums(t, value.NullDatum)
		}
		p.next(p.beside(c, nulls, zeros[:c.n], (other == &p.build) == p.buildsLeft))
	})
}

// finish emits the tracked rows of the build side, once all probe rows have been matched.
func (p *prober) finish(t *joinTable) {
	if !p.build.tracked {
		return
	}
	matched := make([]bool, t.Len)
	for _, flags := range t.matched {
		for i, flag := range flags {
			matched[i] = matched[i] || flag
		}
	}
	p.push(t.Batch, func(c *chunk) {
		p.emitTracked(&p.build, c, matched[:c.n])
		matched = matched[c.n:]
	})
}
