package replicated

import (
	"errors"
	"fmt"

	"weir/app/entries"
	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/value"
)

// History reads the rows of logs in the row space of the relation that shows them
// (catalog.Relation.Shown).
type History struct {
	Log      func(ledger.Unit) *eventlog.Log
	Relation func(id uint32) *Relation
	// Erased lists the erasures of a stream, ascending.
	Erased func(id uint32) []Erased
	// Budget, if it is metered, pays for each batch that is read, and limits the size of a result.
	Budget *batch.Budget
}

// Rows implements engine.History.
func (h History) Rows(id uint32, after int64, limit int) (
	rows *batch.Batch, next int64, more bool, err error,
) {
	rel := h.Relation(id)
	if rel == nil || !rel.Def.Log() {
		return &batch.Batch{}, after, false, nil
	}
	stream := rel
	if rel.Def.Of != 0 {
		stream = h.Relation(rel.Def.Of)
	}
	types := rowTypes(rel.Def)
	log := h.Log(units.Log(stream.Def.ID))
	if log == nil {
		return batch.Concat(types), after, false, nil
	}
	after = max(after, int64(log.Kept().Offset)-1) // rows below are forgotten
	at, ok, err := log.Find(uint64(after + 1))
	if err != nil {
		return nil, after, false, fmt.Errorf("stream %d: %w", stream.Def.ID, err)
	}
	if !ok {
		return batch.Concat(types), after, false, nil
	}
	var parts []*batch.Batch
	scanned, most, size := 0, limit, int64(0)
	gone := h.Erased(stream.Def.ID)
	for next = after; at < log.Size() && limit > 0 && scanned < most &&
		size < engine.PieceBytes; at++ {
		if e := entries.ErasedAt(gone, at); e != nil {
			at, next = e.End-1, int64(e.Last)-1
			continue
		}
		lf, cols, read, err := h.readAppend(log, at, stream, rel.Def.Shown())
		if err != nil {
			return nil, after, false, err
		}
		size += read
		scanned += int(lf.Rows) + 1
		sel := logrows.Select(lf, rel.Def.Shown(), next, limit)
		next = int64(lf.FirstOffset) + int64(lf.Rows) - 1
		if len(sel) == limit && limit > 0 { // there may be more of them in this Append
			next = int64(lf.FirstOffset) + int64(sel[len(sel)-1])
		}
		limit -= len(sel)
		if len(sel) > 0 {
			parts = append(parts, stream.Log.Rows(cols, lf, rel.Def.Shown(), sel))
		}
	}
	return batch.Concat(types, parts...), next, next+1 < int64(log.Next()), nil
}

// rowTypes are the column types of a relation's row space.
func rowTypes(def *catalog.Relation) []value.Type {
	var out []value.Type
	for _, c := range def.RowSpace() {
		out = append(out, c.Type)
	}
	return out
}

// readAppend reads one Append of a log for a kind of relation. size is what a metered budget has
// paid in bytes.
func (h History) readAppend(log *eventlog.Log, at uint64, stream *Relation, kind catalog.Kind) (
	lf *leaf.Leaf, cols []*value.Vec, size int64, err error,
) {
	if lf, err = readLeaf(log, at, stream); err != nil {
		return nil, nil, 0, err
	}
	if !h.Budget.Meters() {
		cols, err = readPayload(log, at, stream, lf, nil)
		return lf, cols, 0, err
	}
	// Columns that the batch lacks get their defaults, which may be far more than its payload.
	size = int64(lf.Rows) * (batch.FixedBytes(stream.Types) + engine.FillBytes(stream.Def, lf.Schema))
	work := LeafWork + int64(len(stream.Types)) + int64(lf.Rows/LeafRows)
	if kind == catalog.Rejected { // the reason for each row is found again
		work += int64(lf.Rejected.Count()) * stream.RowWork
	}
	if !h.Budget.Charge(work, size) {
		panic(batch.Exhausted{})
	}
	if cols, err = readPayload(log, at, stream, lf, nil); err != nil {
		return nil, nil, 0, err
	}
	texts := max(0, (&batch.Batch{Cols: cols, Len: int(lf.Rows)}).MeteredBytes()-size)
	h.Budget.Charge(0, texts)
	return lf, cols, size + texts, nil
}

// readLeaf reads what the log says of an Append.
func readLeaf(log *eventlog.Log, at uint64, stream *Relation) (*leaf.Leaf, error) {
	raw, err := log.Leaf(at)
	if err != nil {
		return nil, fmt.Errorf("leaf %d of stream %d: %w", at, stream.Def.ID, err)
	}
	lf, err := leaf.Decode(raw)
	invariant.Check(err == nil, "batch %d of stream %d is damaged", at, stream.Def.ID)
	return lf, nil
}

// readPayload reads the rows of an Append, at least the columns that are needed; nil: all.
func readPayload(log *eventlog.Log, at uint64, stream *Relation, lf *leaf.Leaf, need []bool) (
	[]*value.Vec, error,
) {
	payload, err := log.Payload(at)
	if errors.Is(err, eventlog.ErrErased) { // after the height that is read
		return nil, ErasedSince(stream.Def.Name, lf.FirstOffset, lf.FirstOffset+uint64(lf.Rows))
	}
	if err != nil {
		return nil, fmt.Errorf("payload %d of stream %d: %w", at, stream.Def.ID, err)
	}
	cols, _, err := stream.Log.DecodeSome(lf.Schema, payload, int(lf.Rows), need)
	invariant.Check(err == nil, "payload %d of stream %d is damaged", at, stream.Def.ID)
	return cols, nil
}
