package changefeed

import (
	"bytes"

	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
)

// gather collects the rows of a piece from entries of a tree, in order of keys.
type gather struct {
	rows  *batch.Builder
	shape *row.Shape // where entries may be of older versions
	keys  uint32     // so far
	bytes int

	late  *lateKey // nil: rows are kept by the key that readers see
	again bool     // the rows that have got another key follow, and nothing else
	moved bool     // there are such rows
	other bool     // the rows are in the place of others: see treeRows.differences

	skip uint64 // copies of rows of the first key that were given already
	stop bool   // the piece is full: it goes on at key, behind copies of its rows
	key  []byte
	done uint64
}

func newGather(def *catalog.Relation, skip uint64) (*gather, error) {
	g := &gather{skip: skip}
	if def.Grows() {
		var err error
		if g.shape, err = row.NewShape(def.Growth()); err != nil {
			return nil, err
		}
	}
	g.rows = batch.NewBuilder(typesOf(def), 0)
	var err error
	g.late, err = lateKeyOf(def)
	return g, err
}

// add takes what became of a key; it returns false when the piece is full.
func (g *gather) add(key, old, now []byte) bool {
	if g.late != nil {
		if old, now = g.inTurn(old, now); old == nil && now == nil {
			return true
		}
	}
	if g.bytes >= PieceBytes || g.rows.Len() >= PieceRows {
		return g.end(key, 0)
	}
	minus, plus := g.weight(old), g.weight(now)
	if minus > 0 && plus > 0 && g.shape == nil && sameRow(old, now) { // of some, one more or less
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
		n := min(left, g.room(len(side.entry)))
		g.take(side.entry, side.sign*int64(n))
		if done += n; n < left {
			return g.end(key, done)
		}
	}
	g.skip = 0
	return true
}

func (g *gather) end(key []byte, done uint64) bool {
	g.stop, g.key, g.done = true, bytes.Clone(key), done
	return false
}

// room is how many copies of an entry there is room for: at least one.
func (g *gather) room(size int) uint64 {
	return uint64(max(1, min(PieceRows-g.rows.Len(), (PieceBytes-g.bytes)/size)))
}

func (g *gather) take(entry []byte, weight int64) {
	g.decode(entry)
	g.rows.Close(weight)
	g.rows.Place(batch.Ordinal{Row: g.keys})
	g.bytes += len(entry) * int(max(weight, -weight))
}

func (g *gather) decode(entry []byte) {
	var err error
	if g.shape != nil {
		_, err = g.shape.DecodeEntryInto(g.rows.Cols, entry)
	} else {
		_, err = row.DecodeEntryInto(g.rows.Cols, entry)
	}
	invariant.Check(err == nil, "a stored entry does not decode: %v", err)
}

// weight is how often an entry counts; rows of tables have keys, so each counts once.
func (g *gather) weight(entry []byte) uint64 {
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
