package vectorized

import (
	"slices"

	"weir/stream/access"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/zonemap"
)

// clusteredAggregation is a streaming aggregation over a scan whose chunks ascend in one of the
// grouping columns, as those of a table do in the first column of its key. A group whose value lies
// strictly inside a chunk's zone map has all its rows in that chunk. It is emitted at the end of
// the chunk, and is neither merged nor spilled. The other rows go to the ordinary hash tables.
type clusteredAggregation struct {
	node   *plan.Aggregate
	groups *grouping
	inside []chunkGroups // by worker
	out    *stage

	key   int               // the clustered column of the aggregate's input
	zones []access.Interval // its zone map in each chunk
}

// chunkGroups holds the groups that are confined to the chunk that a worker is reading.
type chunkGroups struct {
	zone    access.Interval // exclusive, and therefore empty between chunks
	table   *groupTable
	in, out []int32
	some    selection
}

// scannedColumn returns the scan from which filters and projections pass a column on unchanged, or
// nil, and the column's position there.
func scannedColumn(n plan.Node, column int) (*plan.Scan, int) {
	switch n := n.(type) {
	case *plan.Scan:
		return n, column
	case *plan.Filter:
		return scannedColumn(n.Input, column)
	case *plan.Project:
		if col, ok := n.Exprs[column].(expr.Column); ok {
			return scannedColumn(n.Input, col.Index)
		}
	}
	return nil, 0
}

// applies reports whether the chunks of a scan ascend in a grouping column, and chooses that
// column. c may be nil.
func (c *clusteredAggregation) applies(scan *plan.Scan, chunks []zonemap.Chunk, need []int) bool {
	return c != nil && len(chunks) > 1 && slices.ContainsFunc(c.node.GroupBy, func(key int) bool {
		from, column := scannedColumn(c.node.Input, key)
		if from != scan {
			return false
		}
		c.key, c.zones = key, nil
		for i, chunk := range chunks {
			zone, ok := chunk.Range(need[column])
			if !ok || zone.From > zone.To || i > 0 && zone.From < c.zones[i-1].To {
				return false
			}
			c.zones = append(c.zones, zone)
		}
		return true
	})
}

// aggregateChunk calls read, which pushes the rows of chunk i, and emits the groups confined to it.
func (c *clusteredAggregation) aggregateChunk(w *worker, i int, read func()) {
	s := &c.inside[w.id]
	s.zone = c.zones[i]
	read()
	if s.zone = (access.Interval{}); s.table == nil {
		return
	}
	for i := range s.table.chunks() {
		c.out.on(w)(c.groups.results(s.table, i))
	}
	c.groups.reset(s.table)
}

// consumer divides the rows of a worker between the groups of its chunk and those of a.
func (c *clusteredAggregation) consumer(a *aggregator) consumer {
	s, g := &c.inside[a.w.id], a.groups
	confined := func(rows *chunk) {
		if s.table == nil {
			s.table = g.newTable()
		}
		if a.accumulate(s.table, rows); g.full(s.table) { // only the ordinary tables can spill
			s.zone = access.Interval{}
			g.drain(s.table, func(states *chunk) {
				g.merge(g.table(a.w), states)
				g.spillIfFull(g.table(a.w))
			})
		}
	}
	return func(rows *chunk) {
		if s.zone.From == s.zone.To {
			a.add(rows)
			return
		}
		col, in, out := rows.cols[c.key], s.in[:0], s.out[:0]
		for i, at := range col.rows(rows.n) {
			if x := col.vec.Ints[at]; s.zone.From < x && x < s.zone.To && !col.vec.IsNull(int(at)) {
				in = append(in, int32(i))
			} else {
				out = append(out, int32(i))
			}
		}
		s.in, s.out = in, out
		s.some.visit(rows, in, confined)
		s.some.visit(rows, out, a.add)
	}
}
