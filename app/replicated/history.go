package replicated

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"

	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/value"
)

// History reads rows from logs, in the row space of a stream or of a relation derived from it (see
// catalog.Relation.Shown).
type History struct {
	Log      func(ledger.Unit) *eventlog.Log
	Relation func(id uint32) *Relation
	// Erased returns the erasures of a stream in ascending order.
	Erased func(id uint32) []Erased
	// Budget, if metered, is charged for each batch read, and limits the size of a result.
	Budget *batch.Budget
}

// Offsets implements engine.Offsets.
func (h History) Offsets(id uint32) (first, next int64) {
	if rel := h.Relation(id); rel != nil {
		if log := h.Log(units.Log(cmp.Or(rel.Def.Of, id))); log != nil {
			return int64(log.Kept().Offset), int64(log.Next())
		}
	}
	return 0, 0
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
	after = max(after, int64(log.Kept().Offset)-1) // earlier rows have expired
	at, ok, err := log.Find(uint64(after + 1))
	if err != nil {
		return nil, after, false, fmt.Errorf("stream %d: %w", stream.Def.ID, err)
	}
	if !ok {
		return batch.Concat(types), after, false, nil
	}
	var parts []*batch.Batch
	scanned, maxScanned, size := 0, limit, int64(0)
	erased := h.Erased(stream.Def.ID)
	for next = after; at < log.Size() && limit > 0 && scanned < maxScanned &&
		size < engine.PieceBytes; at++ {
		if e := sysunits.ErasedAt(erased, at); e != nil {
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
		if len(sel) == limit && limit > 0 { // this Append may have more matching rows
			next = int64(lf.FirstOffset) + int64(sel[len(sel)-1])
		}
		limit -= len(sel)
		if len(sel) > 0 {
			parts = append(parts, h.rowsOf(stream, cols, lf, rel.Def.Shown(), sel))
		}
	}
	return batch.Concat(types, parts...), next, next+1 < int64(log.Next()), nil
}

// rowsOf is logrows.Stream.Rows. It charges a metered budget for the CHECK constraints that are
// evaluated again to find out why rows were rejected.
func (h History) rowsOf(
	stream *Relation, cols []*value.Vec, lf *leaf.Leaf, kind catalog.Kind, sel []int32,
) *batch.Batch {
	if kind != catalog.Rejected || !h.Budget.Meters() {
		return stream.Log.Rows(cols, lf, kind, sel)
	}
	meter := &fn.Meter{
		Most: math.MaxInt64, Left: h.Budget.Left / CallWeight, Patterns: true, Detailed: true,
	}
	rows := stream.Log.Metered(meter).Rows(cols, lf, kind, sel)
	if !h.Budget.Charge(CallWeight*meter.Units, 0) {
		panic(batch.Exhausted{})
	}
	return rows
}

// rowTypes returns the column types of a relation's row space.
func rowTypes(def *catalog.Relation) []value.Type {
	var out []value.Type
	for _, c := range def.RowSpace() {
		out = append(out, c.Type)
	}
	return out
}

// readAppend reads one Append from a log, for a relation of the given kind. size is the number of
// bytes and elements charged to a metered budget.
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
	// Columns missing from the batch get their defaults, which may be far larger than its payload.
	size = int64(lf.Rows) * (batch.FixedBytes(stream.Types) + engine.FillBytes(stream.Def, lf.Schema))
	work := LeafWork + int64(len(stream.Types)) + int64(lf.Rows/LeafRows)
	if kind == catalog.Rejected { // the reason for each row is recomputed
		work += int64(lf.Rejected.Count()) * stream.RowWork
	}
	if !h.Budget.Charge(work, size) {
		panic(batch.Exhausted{})
	}
	if cols, err = readPayload(log, at, stream, lf, nil); err != nil {
		return nil, nil, 0, err
	}
	rows := &batch.Batch{Cols: cols, Len: int(lf.Rows)}
	texts, elements := max(0, rows.MeteredBytes()-size), rows.Elements()
	h.Budget.Charge(elements/batch.ReadElements, texts)
	return lf, cols, size + texts + elements, nil
}

// readLeaf reads the log leaf of an Append.
func readLeaf(log *eventlog.Log, at uint64, stream *Relation) (*leaf.Leaf, error) {
	raw, err := log.Leaf(at)
	if err != nil {
		return nil, fmt.Errorf("leaf %d of stream %d: %w", at, stream.Def.ID, err)
	}
	lf, err := leaf.Decode(raw)
	invariant.Check(err == nil, "batch %d of stream %d is damaged", at, stream.Def.ID)
	return lf, nil
}

// readPayload decodes the rows of an Append. It decodes at least the columns in need, or all if
// need is nil.
func readPayload(log *eventlog.Log, at uint64, stream *Relation, lf *leaf.Leaf, need []bool) (
	[]*value.Vec, error,
) {
	payload, err := VerifiedPayload(log, at, lf)
	if errors.Is(err, eventlog.ErrErased) { // erased after the height being read
		return nil, ErasedSince(stream.Def.Name, lf.FirstOffset, lf.FirstOffset+uint64(lf.Rows))
	}
	if err != nil {
		return nil, fmt.Errorf("payload %d of stream %d: %w", at, stream.Def.ID, err)
	}
	cols, _, err := stream.Log.DecodeSome(lf.Schema, payload, int(lf.Rows), need)
	invariant.Check(err == nil, "payload %d of stream %d is damaged", at, stream.Def.ID)
	return cols, nil
}

// VerifiedPayload reads a payload and compares it with the hash in its leaf, which the log has
// verified. Damage would otherwise change rows, or fail a view on this node alone.
func VerifiedPayload(log *eventlog.Log, at uint64, lf *leaf.Leaf) ([]byte, error) {
	payload, err := log.Payload(at)
	if err == nil && sha256.Sum256(payload) != lf.PayloadHash {
		return nil, fmt.Errorf("%w: the payload does not match its hash", ledger.ErrCorrupt)
	}
	return payload, err
}
