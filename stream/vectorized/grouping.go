package vectorized

import (
	"slices"

	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// grouping is a hash aggregation. Each worker aggregates into a table of its own, and the tables
// are merged at the end. A table that outgrows its memory is written to partitions as rows of keys
// and partial states, and each partition is then merged separately.
type grouping struct {
	*execution
	in        []value.Type
	keys      []int // the key columns of the input
	stateKeys []int // the key columns of a row of partial states, which are the first ones
	calls     []plan.AggCall
	names     []string
	tables    []*groupTable // by worker
	spilled   *partitions   // nil if the grouping cannot spill
}

func (x *execution) newGrouping(
	in []value.Type, keys []int, calls []plan.AggCall, names []string,
) *grouping {
	g := &grouping{
		execution: x, in: in, keys: keys, calls: calls, names: names,
		tables: make([]*groupTable, len(x.workers)),
	}
	for i := range keys {
		g.stateKeys = append(g.stateKeys, i)
	}
	if x.spills() && len(keys) > 0 {
		g.spilled = x.newPartitions(g.stateTypes(), g.stateKeys, 0)
	}
	return g
}

func (g *grouping) stateTypes() (types []value.Type) {
	for _, k := range g.keys {
		types = append(types, g.in[k])
	}
	for _, c := range g.calls {
		types = append(types, newAccumulator(c, g.in).stateTypes()...)
	}
	return types
}

// groupTable holds some groups with their accumulators.
type groupTable struct {
	table keyTable
	// originals has a value of each group for the key columns that the table holds only encoded.
	originals    []*value.Vec
	accumulators []accumulator
	key          keyBuffer
	memory       account
	spill        *scatter // nil until the table spills
}

func (g *grouping) newTable() *groupTable {
	t := &groupTable{memory: account{x: g.execution}}
	g.reset(t)
	return t
}

func (g *grouping) reset(t *groupTable) {
	t.table, t.originals, t.accumulators = keyTable{seed: g.Seed}, make([]*value.Vec, len(g.keys)), nil
	for i, k := range g.keys {
		if !verbatim(g.in[k]) {
			t.originals[i] = value.NewVec(g.in[k], 0)
		}
	}
	for _, c := range g.calls {
		t.accumulators = append(t.accumulators, newAccumulator(c, g.in))
	}
	t.memory.set(0)
}

func (g *grouping) table(w *worker) *groupTable {
	if g.tables[w.id] == nil {
		g.tables[w.id] = g.newTable()
	}
	return g.tables[w.id]
}

// group returns the group of each row of a chunk, and adds the groups that are new.
func (t *groupTable) group(c *chunk, keys []int) []int32 {
	t.key.load(c, keys)
	of := t.table.insert(&t.key)
	for i, v := range t.originals {
		if col := c.cols[keys[i]]; v != nil {
			for _, row := range t.key.fresh {
				v.AppendFrom(col.vec, col.row(int(row)))
			}
		}
	}
	for _, a := range t.accumulators {
		a.grow(t.table.count)
	}
	return of
}

// merge adds rows of keys and partial states to a table.
func (g *grouping) merge(t *groupTable, c *chunk) {
	of, states := t.group(c, g.stateKeys), c.cols[len(g.keys):]
	for _, a := range t.accumulators {
		n := len(a.stateTypes())
		a.merge(states[:n], of)
		states = states[n:]
	}
}

// full updates the memory account of a table, and reports whether it might exceed what is available
// when it next grows.
func (g *grouping) full(t *groupTable) bool {
	size := t.table.size()
	for _, v := range t.originals {
		if v != nil {
			size += sizeOf(v)
		}
	}
	for _, a := range t.accumulators {
		size += a.size()
	}
	t.memory.set(size)
	return g.spilled != nil && size+size/2 > g.available(size)
}

func (g *grouping) spillIfFull(t *groupTable) {
	if g.full(t) {
		g.spill(t, g.spilled)
	}
}

// spill moves the groups of a table to partitions.
func (g *grouping) spill(t *groupTable, to *partitions) {
	if t.spill == nil {
		t.spill = &scatter{partitions: to}
	}
	g.drain(t, t.spill.add)
}

// drain empties a table into rows of keys and partial states.
func (g *grouping) drain(t *groupTable, visit consumer) {
	c := &chunk{}
	for lo := 0; lo < t.table.count; lo += chunkRows {
		g.check()
		hi := min(lo+chunkRows, t.table.count)
		cols := t.keyColumns(lo, hi)
		for _, a := range t.accumulators {
			cols = append(cols, a.state(lo, hi)...)
		}
		visit(c.set(cols, hi-lo, nil))
	}
	g.reset(t)
}

func (t *groupTable) keyColumns(lo, hi int) (cols []*value.Vec) {
	for i, v := range t.originals {
		if v == nil {
			v = t.table.keys[i]
		}
		cols = append(cols, v.Slice(lo, hi))
	}
	return cols
}

// chunks returns the number of chunks that the groups of a table fill.
func (t *groupTable) chunks() int { return (t.table.count + chunkRows - 1) / chunkRows }

// results returns chunk i of the output of a table.
func (g *grouping) results(t *groupTable, i int) *chunk {
	lo, hi := i*chunkRows, min((i+1)*chunkRows, t.table.count)
	cols := t.keyColumns(lo, hi)
	for k, v := range cols {
		cols[k] = canonical(v)
	}
	for k, a := range t.accumulators {
		v := value.NewVec(g.calls[k].Type, hi-lo)
		if err := a.results(v, lo, hi); err != nil {
			must(engine.ScalarError(err.SQLState, g.names[k]))
		}
		cols = append(cols, v)
	}
	return (&chunk{}).set(cols, hi-lo, nil)
}

// finish pushes one row for each group to out.
func (g *grouping) finish(out *stage) {
	if len(g.keys) == 0 { // there is one group even without rows
		g.table(g.worker(0)).group(&chunk{n: 1}, nil)
	}
	tables := slices.DeleteFunc(g.tables, func(t *groupTable) bool { return t == nil })
	if slices.ContainsFunc(tables, func(t *groupTable) bool { return t.spill != nil }) {
		g.each(len(tables), func(_ *worker, i int) {
			g.spill(tables[i], g.spilled)
			tables[i].spill.close()
		})
		g.each(fanout, func(w *worker, i int) { g.finishPartition(g.spilled.parts[i], 1, out.on(w)) })
		g.spilled.close()
		return
	}
	if len(tables) == 0 {
		return
	}
	slices.SortFunc(tables, func(a, b *groupTable) int { return b.table.count - a.table.count })
	all := tables[0]
	for _, t := range tables[1:] {
		g.drain(t, func(c *chunk) { g.merge(all, c) })
		g.full(all)
	}
	g.each(all.chunks(), func(w *worker, i int) { out.on(w)(g.results(all, i)) })
	g.reset(all)
}

// finishPartition merges the partial states in a spool, and pushes the results to visit.
func (g *grouping) finishPartition(s *spool, level int, visit consumer) {
	if s.rows == 0 {
		return
	}
	t := g.newTable()
	divisible := level < maxLevel && s.rows > fanout
	var parts *partitions
	s.drain(func(c *chunk) {
		if g.merge(t, c); g.full(t) && divisible && t.table.count > 1 {
			if parts == nil {
				parts = g.newPartitions(s.types, g.stateKeys, level)
			}
			g.spill(t, parts)
		}
	})
	if parts == nil {
		for i := range t.chunks() {
			g.check()
			visit(g.results(t, i))
		}
		t.memory.set(0)
		return
	}
	g.spill(t, parts)
	t.spill.close()
	for _, part := range parts.parts {
		g.finishPartition(part, level+1, visit)
	}
	parts.close()
}
