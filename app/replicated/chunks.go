package replicated

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"

	"weir/app/columns"
	"weir/ledger/tree"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/zonemap"
)

// chunkBytes is the estimated size above which a chunk is split.
const chunkBytes = 8 << 20

// backgroundChunkBytes limits the entries of a chunk that is read without a query. Every node does
// that by itself, and a writer can keep large rows out of the sample that gives the estimate.
const backgroundChunkBytes = 4 * chunkBytes

// errUnderestimated is the error of such a chunk, which is split when it is listed again.
var errUnderestimated = errors.New("the chunk is much larger than its estimate")

// chunkWrites is the largest number of a transaction's writes in one chunk.
const chunkWrites = 16 << 10

// pieces implements engine.Pieces. It reads relations through the node's column cache.
type pieces struct {
	engine     *engine.Engine // decodes the entries of stored relations
	relation   func(id uint32) *Relation
	rows       state.Relations
	history    History
	cache      *columns.Cache // may be nil
	height     uint64
	cachedOnly bool // chunks of logs fail to load instead of reading the ledger
	background bool // see backgroundChunkBytes
}

// UseCache makes the snapshot's queries use c. It must be called before the snapshot is shared.
func (s *Snapshot) UseCache(c *columns.Cache) {
	s.columns = c
	//weir:unordered each stream has an entry of its own
	for id, list := range s.erased {
		for _, e := range list {
			c.Erased(id, uint64(e.Height))
		}
	}
}

func (s *Snapshot) pieces() *pieces {
	h := s.history()
	return &pieces{
		engine: s.queries, relation: h.Relation, rows: snapshotRows{s}, history: h,
		cache: s.columns, height: s.Version.Height(),
	}
}

// PiecesOf returns the chunks of a transaction that runs on this snapshot. e and relation have its
// definitions, and rows and logs read its state. A chunk that the transaction has not written to is
// the snapshot's own. Chunks do not show the writes that follow their listing.
func (s *Snapshot) PiecesOf(
	e *engine.Engine, relation func(id uint32) *Relation, rows state.Relations, logs History,
) engine.Pieces {
	return &pieces{
		engine: e, relation: relation, rows: rows, history: logs,
		cache: s.columns, height: s.Version.Height(),
	}
}

// storedShape digests what decoding the entries of a stored relation depends on.
func storedShape(def *catalog.Relation) uint64 {
	b := []byte{byte(def.Kind)}
	types, since, fill := def.Growth()
	for i, t := range types {
		b = binary.AppendUvarint(append(b, byte(t.Kind)), uint64(since[i]))
		b = append(binary.AppendUvarint(b, uint64(len(fill[i]))), fill[i]...)
	}
	return digest(b)
}

func digest(b []byte) uint64 {
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// Stored implements engine.Pieces.
func (p *pieces) Stored(id uint32, lo, hi []byte, visit func(zonemap.Chunk) bool) {
	if bytes.Equal(lo, []byte{row.KeyTag}) && bytes.Equal(hi, []byte{row.KeyTag + 1}) {
		lo, hi = nil, nil // the same rows, but the edge subtrees become cacheable
	}
	def := p.relation(id).Def
	scan := &storedScan{p, def, columns.Chunk{
		Key: columns.Key{Relation: id, Shape: storedShape(def)}, Types: rowTypes(def), Height: p.height,
	}, visit}
	from := p.rows.Relation(id)
	var writes []state.Change
	if o, ok := from.(*Overlay); ok {
		if _, ok := o.base.(*tree.Tree); ok {
			from, writes = o.base, o.written(lo, hi)
		}
	}
	t, ok := from.(*tree.Tree)
	if !ok { // all its rows are in memory: it is temporary, or new in a transaction
		from.Scan(lo, hi, func(key, value []byte) bool {
			writes = append(writes, state.Change{Key: bytes.Clone(key), Value: value})
			return true
		})
		scan.merged(tree.New(), lo, hi, 0, writes)
		return
	}
	var next func(part tree.Part) bool
	next = func(part tree.Part) bool {
		c := scan.chunk(t, part)
		if scan.tooLarge(c, part) {
			return part.Split(next)
		}
		lo, hi := part.Bounds()
		n, _ := slices.BinarySearchFunc(writes, hi, func(w state.Change, hi []byte) int {
			return bytes.Compare(w.Key, hi)
		})
		if n == 0 {
			return visit(c)
		}
		own := writes[:n]
		writes = writes[n:]
		return scan.merged(t, lo, hi, c.Len(), own)
	}
	t.Parts(lo, hi, next)
}

// storedScan lists the chunks of a table or view.
type storedScan struct {
	*pieces
	def   *catalog.Relation
	model columns.Chunk // what its chunks have in common
	visit func(zonemap.Chunk) bool
}

// chunk returns the chunk of a part. Only an entire subtree is cached.
func (s *storedScan) chunk(t *tree.Tree, part tree.Part) *columns.Chunk {
	c := s.model
	lo, hi := part.Bounds()
	c.Count, c.Read = part.Len, s.reader(t, lo, hi, part.Len)
	if hash, whole := part.Hash(); whole {
		c.Cache, c.Key.Hash, c.Key.Level = s.cache, hash, uint8(part.Level())
	}
	if s.background && part.Level() > 0 {
		c.Read = func(need []int) (*batch.Batch, error) {
			from := &limitedTree{t, backgroundChunkBytes}
			rows, err := s.reader(from, lo, hi, part.Len)(need)
			if from.left < 0 {
				c.Cache.Note(c.Key, true, 0)
				return nil, errUnderestimated
			}
			return rows, err
		}
	}
	return &c
}

// limitedTree ends a scan when left, a number of bytes, becomes negative.
type limitedTree struct {
	*tree.Tree
	left int
}

// Scan implements state.Reader.
func (l *limitedTree) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	l.Tree.Scan(lo, hi, func(key, value []byte) bool {
		l.left -= len(value)
		return l.left >= 0 && visit(key, value)
	})
}

func (s *storedScan) reader(
	from state.Reader, lo, hi []byte, count func() int,
) func([]int) (*batch.Batch, error) {
	return func(need []int) (_ *batch.Batch, err error) {
		defer Recover(&err)
		return s.engine.DecodeSized(s.def.ID, from, lo, hi, count()).Project(need), nil
	}
}

// tooLarge reports whether the rows of a part are so wide that it must be split.
func (s *storedScan) tooLarge(c *columns.Chunk, part tree.Part) bool {
	if part.Level() == 0 || c.Cache.Filed(c.Key) {
		return false
	}
	large, ok := c.Cache.Noted(c.Key).(bool)
	if !ok {
		defaults := int64(part.Len()) * engine.FillBytes(s.def, 0) // older rows do not store them
		large = int64(part.EstimateBytes())+defaults > chunkBytes
		c.Cache.Note(c.Key, large, 0)
	}
	return large
}

// merged visits the rows with lo <= key < hi of a tree, which has the given number there, after
// some writes in that range.
func (s *storedScan) merged(t *tree.Tree, lo, hi []byte, rows int, writes []state.Change) bool {
	for len(writes) > 0 {
		n, end := 0, hi
		for size := 0; n < min(len(writes), chunkWrites) && size < chunkBytes; n++ {
			size += len(writes[n].Value)
		}
		if n < len(writes) {
			end = writes[n].Key
		}
		c := s.model
		c.Count = func() int { return rows + n }
		c.Read = s.reader(patched{t, writes[:n]}, lo, end, c.Count)
		if !s.visit(&c) {
			return false
		}
		lo, writes = end, writes[n:]
	}
	return true
}

// patched is a tree after sorted writes. Unlike an Overlay, it is immutable. Only Scan shows the
// writes, and its range must include all of them.
type patched struct {
	*tree.Tree
	writes []state.Change
}

// Scan implements state.Reader.
func (p patched) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	writes, more := p.writes, true
	next := func() {
		more = writes[0].Value == nil || visit(writes[0].Key, writes[0].Value)
		writes = writes[1:]
	}
	p.Tree.Scan(lo, hi, func(key, value []byte) bool {
		for more && len(writes) > 0 && bytes.Compare(writes[0].Key, key) < 0 {
			next()
		}
		switch {
		case !more:
		case len(writes) > 0 && bytes.Equal(writes[0].Key, key):
			next()
		default:
			more = visit(key, value)
		}
		return more
	})
	for more && len(writes) > 0 {
		next()
	}
}
