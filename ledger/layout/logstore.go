package layout

import (
	lru "github.com/hashicorp/golang-lru/v2"

	"weir/internal/invariant"
	"weir/ledger/eventlog"
	"weir/ledger/store"
)

// Sizes of the cache that all logs of a ledger share.
const (
	cachedBlocks = 512   // blocks of hashes, 8 KiB each
	cachedHeads  = 16384 // heads of leaf records
)

// LogCache is an LRU cache of immutable log data: full blocks of hashes and the heads of leaf
// records. It does not verify them, because the log verifies everything that it reads.
type LogCache struct {
	blocks lruCache[[]byte]
	heads  lruCache[eventlog.Head]
}

// lruCache is an *lru.Cache, which importers would compile again if a field had that type.
type lruCache[V any] interface {
	Get(logCacheKey) (V, bool)
	Add(logCacheKey, V) (evicted bool)
}

type logCacheKey struct {
	unit  Unit
	index uint64
}

// NewLogCache returns an empty cache.
func NewLogCache() *LogCache {
	blocks, err1 := lru.New[logCacheKey, []byte](cachedBlocks)
	heads, err2 := lru.New[logCacheKey, eventlog.Head](cachedHeads)
	invariant.Check(err1 == nil && err2 == nil, "cache sizes: %v %v", err1, err2)
	return &LogCache{blocks, heads}
}

// LogSource reads the records and hashes of one log from the store.
type LogSource struct {
	KV    store.KV
	Unit  Unit
	cache *LogCache // optional
}

// Hashes implements eventlog.Source.
func (s LogSource) Hashes(block uint64, _ int) ([]byte, error) {
	if s.cache != nil {
		if b, ok := s.cache.blocks.Get(logCacheKey{s.Unit, block}); ok {
			return b, nil
		}
	}
	b, err := Read(s.KV, IndexKey(ClassHashes, s.Unit, block))
	if err == nil && s.cache != nil && len(b) == eventlog.BlockHashes*len(Hash{}) {
		s.cache.blocks.Add(logCacheKey{s.Unit, block}, b)
	}
	return b, err
}

// Head implements eventlog.Source.
func (s LogSource) Head(index uint64) (eventlog.Head, error) {
	if s.cache != nil {
		if h, ok := s.cache.heads.Get(logCacheKey{s.Unit, index}); ok {
			return h, nil
		}
	}
	b, err := s.Leaf(index)
	if err != nil {
		return eventlog.Head{}, err
	}
	h, err := eventlog.DecodeHead(index, b)
	if err == nil && s.cache != nil {
		s.cache.heads.Add(logCacheKey{s.Unit, index}, h)
	}
	return h, err
}

// Leaf implements eventlog.Source.
func (s LogSource) Leaf(index uint64) ([]byte, error) {
	return Read(s.KV, IndexKey(ClassLeaf, s.Unit, index))
}

// Payload implements eventlog.Source.
func (s LogSource) Payload(index uint64) ([]byte, error) {
	return Read(s.KV, IndexKey(ClassPayload, s.Unit, index))
}

// LogKeeper writes the records and hashes of one log through Set.
type LogKeeper struct {
	Set  func(key, value []byte) error
	Unit Unit
}

// PutHashes implements eventlog.Keeper.
func (k LogKeeper) PutHashes(block uint64, hashes []byte) error {
	return k.Set(IndexKey(ClassHashes, k.Unit, block), hashes)
}

// PutLeaf implements eventlog.Keeper.
func (k LogKeeper) PutLeaf(index uint64, record []byte) error {
	return k.Set(IndexKey(ClassLeaf, k.Unit, index), record)
}

// PutPayload implements eventlog.Keeper.
func (k LogKeeper) PutPayload(index uint64, record []byte) error {
	return k.Set(IndexKey(ClassPayload, k.Unit, index), record)
}
