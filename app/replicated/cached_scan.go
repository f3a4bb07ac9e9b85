package replicated

import (
	"bytes"
	"errors"
	"fmt"
	"math"

	"weir/app/logrows"
	"weir/app/units"
	"weir/ledger/eventlog"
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

// chunk implements zonemap.Chunk.
type chunk struct {
	cache *Cache // nil if the chunk is not cached
	key   CacheKey
	of    Batches
	width int // columns of the row space
	count func() int
	read  func(need []int) (*batch.Batch, error)
}

func (c *chunk) cached(need []int) *Piece {
	if p := c.cache.Get(c.key, need); p != nil && p.Batches == c.of {
		return p
	}
	return nil
}

// Len implements zonemap.Chunk.
func (c *chunk) Len() int {
	if p := c.cached(nil); p != nil {
		return p.Rows.Len
	}
	return c.count()
}

// Range implements zonemap.Chunk.
func (c *chunk) Range(column int) (access.Interval, bool) {
	if p := c.cached([]int{column}); p != nil {
		return p.Ranges[column], len(p.Rows.Cols[column].Ints) > 0
	}
	return access.Interval{}, false
}

// Load implements zonemap.Chunk.
func (c *chunk) Load(need []int) (_ *batch.Batch, err error) {
	defer Recover(&err)
	p := c.cached(need)
	if p == nil {
		rows, err := c.read(need)
		if err != nil {
			return nil, err
		}
		p = c.cache.Put(c.key, c.of, rows, need, c.width)
	}
	return p.Rows.Project(need), nil
}

// Stored implements engine.Pieces.
func (s pieces) Stored(id uint32, lo, hi []byte, visit func(zonemap.Chunk) bool) {
	rel := s.rels[id]
	t, ok := s.Version.Reader(units.RowsOf(rel.Def)).(*tree.Tree)
	if !ok {
		return
	}
	if bytes.Equal(lo, []byte{row.KeyTag}) && bytes.Equal(hi, []byte{row.KeyTag + 1}) {
		lo, hi = nil, nil // the same rows, but the edge subtrees become cacheable
	}
	width := len(rel.Def.RowSpace())
	t.Parts(lo, hi, func(p tree.Part) bool {
		c := &chunk{width: width, count: p.Len, read: func(need []int) (*batch.Batch, error) {
			lo, hi := p.Bounds()
			return s.queries.Decode(id, t, lo, hi).Project(need), nil
		}}
		if hash, whole := p.Hash(); whole {
			c.cache, c.key = s.columns, CacheKey{Hash: hash, Relation: id, Version: rel.Def.Version}
		}
		return visit(c)
	})
}

// Logged implements engine.Pieces.
func (s pieces) Logged(id uint32, at access.Interval, visit func(zonemap.Chunk) bool) error {
	rel := s.rels[id]
	stream := rel
	if rel.Def.Of != 0 {
		stream = s.rels[rel.Def.Of]
	}
	log := s.Log(units.Log(stream.Def.ID))
	if log == nil || at.From > at.To || at.To < 0 {
		return nil
	}
	i, ok, err := log.Find(max(uint64(max(at.From, 0)), log.Kept().Offset))
	cache, erased := s.columns.At(stream.Def.ID, s.Version.Height()), s.erasures(stream.Def.ID)
	for width := len(rel.Def.RowSpace()); ok && err == nil && i < log.Size(); {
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
		var r run
		if r, err = runAt(log, i, limit, uint64(at.To)); err != nil || r.end == i {
			break
		}
		i, ok = r.end, visit(&chunk{
			cache: cache, key: CacheKey{Batch: i, Relation: id, Version: stream.Def.Version},
			of: Batches{End: r.end}, width: width, count: func() int { return r.rows },
			read: func(need []int) (*batch.Batch, error) {
				if s.cachedOnly {
					return nil, errNotCached
				}
				return r.read(log, rel, stream, need)
			},
		})
	}
	if err != nil {
		return fmt.Errorf("stream %d: %w", stream.Def.ID, err)
	}
	return nil
}

// Small batches are combined into chunks. A chunk ends with the batch that reaches a multiple of
// pieceOffsets, so that queries which start at different offsets share all chunks but their first.
const pieceOffsets = 4096

// run is the leaves of a log with first <= index < end.
type run struct {
	first, end uint64
	rows       int
}

// runAt returns the chunk that starts at leaf i. It uses only leaves below limit whose first offset
// is at most last, and is empty if there is none.
func runAt(log *eventlog.Log, i, limit, last uint64) (run, error) {
	from, to, err := log.Offsets(i)
	if err != nil || from > last {
		return run{first: i, end: i}, err
	}
	end := i + 1
	if final := min(from|(pieceOffsets-1), last); to <= final {
		at, ok, err := log.Find(final)
		if err != nil {
			return run{}, err
		}
		if end = limit; ok {
			end = min(at+1, limit)
		}
		if _, to, err = log.Offsets(end - 1); err != nil {
			return run{}, err
		}
	}
	return run{i, end, int(to - from)}, nil
}

// read decodes the columns need of the run's rows.
func (r run) read(log *eventlog.Log, rel, stream *Relation, need []int) (*batch.Batch, error) {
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
