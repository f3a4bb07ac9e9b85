package changefeed

import (
	"bytes"
	"slices"

	"weir/internal/invariant"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// collector builds a chunk from the entries of a tree, which it receives in key order.
type collector struct {
	def   *catalog.Relation // the definition in whose row space the rows are
	rows  *batch.Builder
	shape *row.Shape // set if entries may be encoded in older schema versions
	keys  uint32     // number of keys so far
	bytes int

	old, now  *movedColumns // nil if those entries have the columns of def
	reordered bool          // equal bytes in an old and a new entry do not mean equal rows

	late       *addedKey // nil if rows are stored under the key that subscribers see
	secondPass bool      // second pass: collect only the new versions of rows whose key changed
	moved      bool      // the key of some row changed, so a second pass is needed
	newStorage bool      // the relation has new storage; see treeRows.differences

	skip uint64 // copies of the first key's rows that earlier chunks contained
	stop bool   // the chunk is full; the next one resumes at key and skips done copies
	key  []byte
	done uint64
}

// movedColumns decodes the entries of a view into the columns of an earlier definition.
type movedColumns struct {
	into []*value.Vec // for each column of an entry; those that were added are discarded
	gone []*value.Vec // the columns that entries no longer have, which the query does not read
}

func newMovedColumns(c *subscribe.Columns, cols []*value.Vec) *movedColumns {
	if !c.Moved() {
		return nil
	}
	m := &movedColumns{}
	for _, column := range c.Now.Columns {
		m.into = append(m.into, value.NewVec(column.Type, 0))
	}
	for i, at := range c.At {
		if at < 0 {
			m.gone = append(m.gone, cols[i])
		} else {
			m.into[at] = cols[i]
		}
	}
	return m
}

// newCollector returns a collector for the changes between two positions.
func newCollector(from, to *position, skip uint64) (*collector, error) {
	def := to.state.def
	if def.Kind == catalog.View {
		def = to.columns.Bound
	}
	g := &collector{def: def, skip: skip}
	if def.Grows() {
		var err error
		if g.shape, err = row.NewShape(def.Growth()); err != nil {
			return nil, err
		}
	}
	g.rows = batch.NewBuilder(typesOf(def), 0)
	if def.Kind == catalog.View {
		g.old = newMovedColumns(from.columns, g.rows.Cols)
		g.now = newMovedColumns(to.columns, g.rows.Cols)
		g.reordered = !slices.Equal(from.columns.At, to.columns.At)
	}
	var err error
	g.late, err = addedKeyOf(from.state.def, def)
	return g, err
}

// add collects the change of one key from old to now. It returns false if the chunk is full.
func (g *collector) add(key, old, now []byte) bool {
	if g.late != nil {
		if old, now = g.forPass(old, now); old == nil && now == nil {
			return true
		}
	}
	if g.bytes >= ChunkBytes || g.rows.Len() >= ChunkRows {
		return g.end(key, 0)
	}
	minus, plus := g.weight(old), g.weight(now)
	// Check whether only the multiplicity has changed.
	if minus > 0 && plus > 0 && g.shape == nil && !g.reordered && sameRow(old, now) {
		both := min(minus, plus)
		minus, plus = minus-both, plus-both
	}
	g.keys++
	done := g.skip
	for _, side := range [...]struct {
		entry []byte
		n     uint64
		sign  int64
	}{{old, minus, -1}, {now, plus, 1}} {
		passed := min(g.skip, side.n)
		g.skip -= passed
		left := side.n - passed
		if left == 0 {
			continue
		}
		n := min(left, g.capacity(len(side.entry)))
		g.take(side.entry, side.sign*int64(n))
		if done += n; n < left {
			return g.end(key, done)
		}
	}
	g.skip = 0
	return true
}

func (g *collector) end(key []byte, done uint64) bool {
	g.stop, g.key, g.done = true, bytes.Clone(key), done
	return false
}

// capacity returns how many copies of an entry of the given size still fit, but at least one.
func (g *collector) capacity(size int) uint64 {
	return uint64(max(1, min(ChunkRows-g.rows.Len(), (ChunkBytes-g.bytes)/size)))
}

func (g *collector) take(entry []byte, weight int64) {
	if weight < 0 {
		g.decode(entry, g.old)
	} else {
		g.decode(entry, g.now)
	}
	g.rows.Close(weight)
	g.rows.Place(batch.Ordinal{Row: g.keys})
	g.bytes += len(entry) * int(max(weight, -weight))
}

func (g *collector) decode(entry []byte, moved *movedColumns) {
	var err error
	switch {
	case g.shape != nil:
		_, err = g.shape.DecodeEntryInto(g.rows.Cols, entry)
	case moved != nil:
		_, err = row.DecodeEntryInto(moved.into, entry)
		for _, v := range moved.gone {
			v.AppendNull()
		}
	default:
		_, err = row.DecodeEntryInto(g.rows.Cols, entry)
	}
	invariant.Check(err == nil, "a stored entry does not decode: %v", err)
}

// weight returns the multiplicity of an entry. Rows of tables have keys, so theirs is always 1.
func (g *collector) weight(entry []byte) uint64 {
	if entry == nil {
		return 0
	}
	if g.shape != nil {
		return 1
	}
	n, _, err := row.SplitEntry(entry)
	invariant.Check(err == nil, "a stored entry does not decode: %v", err)
	return n
}

func sameRow(old, now []byte) bool {
	_, a, _ := row.SplitEntry(old)
	_, b, _ := row.SplitEntry(now)
	return bytes.Equal(a, b)
}
