package agreed

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math"

	"weir/app/columns"
	"weir/app/entries"
	"weir/app/logrows"
	"weir/app/units"
	"weir/ledger/proof"
	"weir/ledger/tree"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/row"
)

// pieces reads the relations of a snapshot for queries, through the node's cache of columns.
type pieces struct{ *Snapshot }

// Cached lets the queries of a snapshot use a cache. It comes before anybody reads the snapshot.
func (s *Snapshot) Cached(c *columns.Cache) {
	s.columns = c
	//weir:unordered each stream has an entry of its own
	for id, list := range s.erased {
		for _, e := range list {
			c.Erased(id, uint64(e.Height))
		}
	}
}

// Stored implements engine.Pieces.
func (s pieces) Stored(id uint32, lo, hi []byte, need []int, visit func(*batch.Batch) bool) {
	rel := s.rels[id]
	t, ok := s.Version.Reader(units.RowsOf(rel.Def)).(*tree.Tree)
	if !ok {
		return
	}
	if bytes.Equal(lo, []byte{row.KeyTag}) && bytes.Equal(hi, []byte{row.KeyTag + 1}) {
		lo, hi = nil, []byte{proof.SentinelHigh, 0} // the same rows, with the first and last part whole
	}
	t.Parts(lo, hi, func(lo, hi []byte, whole *proof.Hash) bool {
		cache, name := s.columns, columns.Name{Relation: id, Version: rel.Def.Version}
		if whole == nil {
			cache = nil
		} else {
			name.Hash = *whole
		}
		b, _ := cache.Get(name, need, func() (*batch.Batch, error) {
			return s.queries.Decode(id, t, lo, hi), nil
		})
		return visit(b)
	})
}

// keptRows is from how many rows on a batch of a stream is worth its place in the cache.
const keptRows = 64

// Logged implements engine.Pieces.
func (s pieces) Logged(
	id uint32, at access.Interval, need []int, visit func(*batch.Batch) bool,
) error {
	rel := s.rels[id]
	stream := rel
	if rel.Def.Of != 0 {
		stream = s.rels[rel.Def.Of]
	}
	log := s.Version.Log(units.Log(stream.Def.ID))
	if log == nil || at.From > at.To {
		return nil
	}
	i, ok, err := log.Find(max(uint64(at.From), log.Kept().Offset))
	if err != nil {
		return fmt.Errorf("stream %d: %w", stream.Def.ID, err)
	}
	kept := s.columns.At(stream.Def.ID, s.Version.Height())
	kind := rel.Def.Shown()
	columnsNeeded := stream.Log.Needs(kind, need)
	for gone := s.erasures(stream.Def.ID); ok && i < log.Size(); i++ {
		if e := entries.ErasedAt(gone, i); e != nil {
			i = e.End - 1
			continue
		}
		lf, raw, err := readLeaf(log, i, stream)
		if err != nil || int64(lf.FirstOffset) > at.To {
			return err
		}
		cache, name := kept, columns.Name{Relation: id, Version: stream.Def.Version}
		if lf.Rows < keptRows {
			cache = nil
		} else {
			name.Hash = sha256.Sum256(raw) // it has the hash of the payload
		}
		b, err := cache.Get(name, need, func() (*batch.Batch, error) {
			cols, err := readPayload(log, i, stream, lf, columnsNeeded)
			if err != nil {
				return nil, err
			}
			return stream.Log.Rows(cols, lf, kind, logrows.Select(lf, kind, -1, math.MaxInt)), nil
		})
		if err != nil || !visit(b) {
			return err
		}
	}
	return nil
}
