package execute

import (
	"math"

	"weir/app/blind"
	"weir/app/replicated"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/tree"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/index"
	"weir/stream/state"
)

// rowWrites holds the changes of stored rows for all trees that have a copy of them. They are
// computed first, so that their cost is known before any page is copied.
type rowWrites struct {
	trees   []ledger.Write
	indexed int // the number of index entries that they count as
}

// writesOf returns the writes for the net changes of a stored relation.
func (b *blockState) writesOf(id uint32, net []state.Change) (w rowWrites) {
	if len(net) == 0 {
		return w
	}
	rows := b.x.RowsOf(id)
	w.trees = append(w.trees, ledger.Write{Unit: rows, Changes: net})
	w.trees = append(w.trees, b.logForCopies(rows, net)...)
	if blinded, n := b.blindedWrite(id, net); n > 0 {
		w.trees, w.indexed = append(w.trees, blinded), blind.Weight*n
	}
	if list := b.x.Indexes[id]; len(list) > 0 {
		m := index.NewMoves(b.x.Relations[id].Def, b.x.Decoder(id), net, b.ledger.Reader(rows))
		for _, k := range list {
			moved := m.Of(k.Def, k.Limit())
			w.trees = append(w.trees, ledger.Write{Unit: units.Index(k.Def.ID), Changes: moved})
			w.indexed += len(moved)
		}
	}
	return w
}

// viewWrites returns the writes for the rows and errors of a view's step.
func (b *blockState) viewWrites(v *engine.ViewResult) rowWrites {
	w := b.writesOf(v.ID, v.Changes)
	if v.ErrorsID != 0 {
		w.trees = append(w.trees, b.writesOf(v.ErrorsID, v.ErrorChanges).trees...)
	}
	return w
}

func (b *blockState) applyWrites(w rowWrites) { b.applyTrees(w.trees...) }

// pageWork returns the work of copying the pages that the writes change, or any amount above limit
// if it exceeds that.
func (b *blockState) pageWork(limit int64, writes ...ledger.Write) int64 {
	return b.footprintWork(replicated.LeafPrices(b.x.Rules), limit, writes)
}

// copyWork is pageWork as if all leaves were in memory. It decides whether a backfill fails, which
// must not depend on when a checkpoint is taken.
func (b *blockState) copyWork(limit int64, writes ...ledger.Write) int64 {
	prices := replicated.LeafPrices(b.x.Rules)
	prices.Stored = 0
	return b.footprintWork(prices, limit, writes)
}

func (b *blockState) footprintWork(
	prices tree.LeafPrices, limit int64, writes []ledger.Write,
) (work int64) {
	if b.x.Rules.Has(legacy.UnmeteredPages) {
		return 0
	}
	for _, t := range writes {
		left := (limit - work + 1) * batch.UnitBytes
		work += b.ledger.Footprint(t.Unit, t.Changes, prices, left) / batch.UnitBytes
	}
	return work
}

// lookupWork is like pageWork for looking up ascending keys in the rows of a relation.
func (b *blockState) lookupWork(id uint32, keys [][]byte, limit int64) int64 {
	w := ledger.Write{Unit: b.x.RowsOf(id), Changes: make([]state.Change, len(keys))}
	for i, key := range keys {
		w.Changes[i].Key = key
	}
	return b.pageWork(limit, w)
}

// applyFilled writes a chunk of the backfill of an index or a blinded tree. The chunk has already
// been charged as the given number of rows, and is charged more if its pages cost more.
func (b *blockState) applyFilled(w ledger.Write, charged int64) {
	b.fillLeft -= max(0, b.pageWork(math.MaxInt32, w)/replicated.FillRowWork-charged)
	b.applyTrees(w)
}
