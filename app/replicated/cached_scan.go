package replicated

import (
	"bytes"
	"errors"
	"fmt"
	"math"

	"weir/app/logrows"
	"weir/app/units"
	"weir/ledger/eventlog"
	"weir/ledger/proof"
	"weir/ledger/tree"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/row"
	"weir/stream/zonemap"
)

// pieces reads the relations of a snapshot in chunks, through the node's column cache.
type pieces struct {
	*Snapshot
	cachedOnly bool // fail with errNotCached instead of decoding a stream chunk
}

var errNotCached = errors.New("the piece is not in the cache")

// UseCache makes the snapshot's queries use c. It must be called before the snapshot is shared.
func (s *Snapshot) UseCache(c *Cache) {
	s.columns = c
	//weir:unordered each stream has an entry of its own
	for id, list := range s.erased {
		for _, e := range list {
			c.Erased(id, uint64(e.Height))
		}
	}
}

// Stored implements engine.Pieces.
func (s pieces) Stored(id uint32, lo, hi []byte, need []int, visit func(zonemap.Piece) bool) {
	rel := s.rels[id]
	t, ok := s.Version.Reader(units.RowsOf(rel.Def)).(*tree.Tree)
	if !ok {
		return
	}
	if bytes.Equal(lo, []byte{row.KeyTag}) && bytes.Equal(hi, []byte{row.KeyTag + 1}) {
		// the same rows, but the edge subtrees become cacheable
		lo, hi = nil, []byte{proof.SentinelHigh, 0}
	}
	t.Parts(lo, hi, func(lo, hi []byte, hash *proof.Hash) bool {
		if hash == nil {
			return visit(zonemap.Piece{Rows: s.queries.Decode(id, t, lo, hi)})
		}
		key := CacheKey{Hash: *hash, Relation: id, Version: rel.Def.Version}
		p := s.columns.Get(key, need)
		if p == nil {
			b := s.queries.Decode(id, t, lo, hi)
			p = s.columns.Put(key, Batches{}, b.Project(need), need, len(b.Cols))
		}
		return visit(p.Piece)
	})
}

// Logged implements engine.Pieces.
func (s pieces) Logged(
	id uint32, at access.Interval, need []int, visit func(zonemap.Piece) bool,
) error {
	rel := s.rels[id]
	stream := rel
	if rel.Def.Of != 0 {
		stream = s.rels[rel.Def.Of]
	}
	log := s.Log(units.Log(stream.Def.ID))
	if log == nil || at.From > at.To {
		return nil
	}
	i, ok, err := log.Find(max(uint64(at.From), log.Kept().Offset))
	if err != nil {
		return fmt.Errorf("stream %d: %w", stream.Def.ID, err)
	}
	cache, erased := s.columns.At(stream.Def.ID, s.Version.Height()), s.erasures(stream.Def.ID)
	for ok && i < log.Size() {
		for len(erased) > 0 && erased[0].End <= i {
			erased = erased[1:]
		}
		end := log.Size()
		if len(erased) > 0 {
			if end = erased[0].First; end <= i {
				i = erased[0].End
				continue
			}
		}
		key := CacheKey{Batch: i, Relation: id, Version: stream.Def.Version}
		p := cache.Get(key, need)
		if p == nil || p.End > end || p.End < end && !p.Full || p.Last > at.To {
			if s.cachedOnly {
				return errNotCached
			}
			rows, of, err := readBatches(log, rel, stream, need, i, end, at.To)
			if rows == nil {
				return err
			}
			p = cache.Put(key, of, rows, need, len(rel.Def.RowSpace()))
		}
		i, ok = p.End, visit(p.Piece)
	}
	return nil
}

// Small batches are combined into chunks. A chunk ends with the batch that reaches a multiple of
// pieceOffsets, so that queries which start at different offsets share all chunks but their first.
const (
	pieceOffsets = 4096
	pieceBytes   = 8 << 20
)

// readBatches reads one chunk starting at leaf i. It uses only leaves below end whose first offset
// is at most last, and returns nil if there is none.
func readBatches(
	log *eventlog.Log, rel, stream *Relation, need []int, i, end uint64, last int64,
) (_ *batch.Batch, of Batches, _ error) {
	var parts []*batch.Batch
	kind, size := rel.Def.Shown(), int64(0)
	for needed := stream.Log.Needs(kind, need); i < end && !of.Full; i++ {
		lf, err := readLeaf(log, i, stream)
		if err != nil {
			return nil, of, err
		}
		if int64(lf.FirstOffset) > last {
			break
		}
		cols, err := readPayload(log, i, stream, lf, needed)
		if err != nil {
			return nil, of, err
		}
		b := stream.Log.Rows(cols, lf, kind, logrows.Select(lf, kind, -1, math.MaxInt)).Project(need)
		b.Ord = nil
		parts, size = append(parts, b), size+b.Size()
		of = Batches{
			End: i + 1, Last: int64(lf.FirstOffset),
			Full: lf.FirstOffset%pieceOffsets+uint64(lf.Rows) >= pieceOffsets || size >= pieceBytes,
		}
	}
	if parts == nil {
		return nil, of, nil
	}
	return batch.Concat(parts[0].Types(), parts...), of, nil
}
