package replicated

import (
	"crypto/sha256"
	"fmt"
	"math"

	"weir/app/columns"
	"weir/app/logrows"
	"weir/app/units"
	"weir/app/zstd"
	"weir/ledger/eventlog"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/zonemap"
)

// Small batches are combined into chunks. A chunk ends with the batch that reaches a multiple of
// chunkOffsets, so that queries which start at different offsets share all chunks but their first.
const chunkOffsets = 4096

// sampledLeaves is the number of batches from which the size of a chunk is estimated.
const sampledLeaves = 4

// logShape digests the definitions under which the rows of a relation are read from a stream's log.
func logShape(def, stream *catalog.Relation) uint64 {
	b := append(catalog.AppendDefinition(nil, stream), byte(def.Shown()))
	return digest(b)
}

// Logged implements engine.Pieces.
func (p *pieces) Logged(id uint32, at access.Interval, visit func(zonemap.Chunk) bool) error {
	rel := p.history.Relation(id)
	if rel == nil {
		return nil
	}
	stream := rel
	if rel.Def.Of != 0 {
		stream = p.history.Relation(rel.Def.Of)
	}
	log := p.history.Log(units.Log(stream.Def.ID))
	if log == nil || at.From > at.To || at.To < 0 {
		return nil
	}
	model := columns.Chunk{
		Cache: p.cache.At(stream.Def.ID, p.height), Types: rowTypes(rel.Def), Height: p.height,
		Key: columns.Key{Relation: id, Shape: logShape(rel.Def, stream.Def)},
	}
	erased, defaults := p.history.Erased(stream.Def.ID), engine.FillBytes(stream.Def, 0)
	i, ok, err := log.Find(max(uint64(max(at.From, 0)), log.Kept().Offset))
	for ok && err == nil && i < log.Size() {
		for len(erased) > 0 && erased[0].End <= i {
			erased = erased[1:]
		}
		limit := log.Size()
		if len(erased) > 0 {
			if limit = erased[0].First; limit <= i {
				i = erased[0].End
				continue
			}
		}
		note := columns.Key{Relation: stream.Def.ID, First: i}
		r, _ := model.Cache.Noted(note).(*run)
		if r == nil || r.end > limit || r.end < limit && !r.full || r.lastOffset > uint64(at.To) {
			if r, err = runAt(log, i, limit, uint64(at.To)); r == nil {
				break
			}
			model.Cache.Note(note, r, 0)
		}
		c := model
		c.Key.Hash, c.Key.First, c.Key.End, c.Transient = r.hash, r.first, r.end, !r.full
		// A file would have the defaults of all later columns, even if the query reads none of them.
		c.Transient = c.Transient || int64(r.rows)*defaults > chunkBytes
		if c.Count = func() int { return r.rows }; !p.cachedOnly {
			c.Read = func(need []int) (*batch.Batch, error) { return r.read(log, rel, stream, need) }
		}
		i, ok = r.end, visit(&c)
	}
	if err != nil {
		return fmt.Errorf("stream %d: %w", stream.Def.ID, err)
	}
	return nil
}

// run is the leaves of a log with first <= index < end, which form a chunk.
type run struct {
	first, end uint64
	lastOffset uint64 // the first offset of the last leaf
	rows       int
	full       bool     // no further leaf would be added
	hash       [32]byte // of the last leaf, which differs if the log was rolled back and rewritten
}

// runAt returns the run that starts at leaf i. It uses only leaves below limit whose first offset
// is at most last, and returns nil if there is none.
func runAt(log *eventlog.Log, i, limit, last uint64) (*run, error) {
	from, to, err := log.Offsets(i)
	if err != nil || from > last {
		return nil, err
	}
	r, boundary := &run{first: i, end: i + 1, lastOffset: from}, from|(chunkOffsets-1)
	if final := min(boundary, last); to <= final {
		at, ok, err := log.Find(final)
		if err != nil {
			return nil, err
		}
		if r.end = limit; ok {
			r.end = min(at+1, limit)
		}
		r.shorten(log)
		if r.lastOffset, to, err = log.Offsets(r.end - 1); err != nil {
			return nil, err
		}
	}
	leaf, err := log.Leaf(r.end - 1)
	if err != nil {
		return nil, err
	}
	r.rows, r.full, r.hash = int(to-from), r.full || to > boundary, sha256.Sum256(leaf)
	return r, nil
}

// shorten ends a run of many large batches early.
func (r *run) shorten(log *eventlog.Log) {
	n, largest := r.end-r.first, 1
	for i := uint64(0); i < sampledLeaves && n > sampledLeaves; i++ {
		payload, _ := log.Payload(r.first + i*n/sampledLeaves) // reading the chunk reports errors
		largest = max(largest, zstd.Length(payload))
	}
	if most := uint64(max(chunkBytes/largest, 1)); most < n {
		r.end, r.full = r.first+most, true
	}
}

// read decodes the columns need of the run's rows.
func (r *run) read(log *eventlog.Log, rel, stream *Relation, need []int) (
	_ *batch.Batch, err error,
) {
	defer Recover(&err)
	var parts []*batch.Batch
	kind := rel.Def.Shown()
	for i, needed := r.first, stream.Log.Needs(kind, need); i < r.end; i++ {
		lf, err := readLeaf(log, i, stream)
		if err != nil {
			return nil, err
		}
		cols, err := readPayload(log, i, stream, lf, needed)
		if err != nil {
			return nil, err
		}
		b := stream.Log.Rows(cols, lf, kind, logrows.Select(lf, kind, -1, math.MaxInt)).Project(need)
		b.Ord = nil
		parts = append(parts, b)
	}
	return batch.Concat(parts[0].Types(), parts...), nil
}
