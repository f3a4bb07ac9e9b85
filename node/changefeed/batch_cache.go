package changefeed

import (
	"fmt"
	"sync"

	"weir/app"
	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/replicated"
	"weir/app/zstd"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/catalog"
	"weir/stream/value"
)

// batchCacheSize is the number of decoded stream batches that are cached. Subscribers of a stream
// tend to read the same batch at the same time, and one batch can span several chunks.
const batchCacheSize = 4

// batchCache reads and decodes batches of streams, and caches the most recent ones.
type batchCache struct {
	mu     sync.Mutex
	cached []*decodedBatch // newest first
}

// decodedBatch is a batch of a stream with its decoded columns.
type decodedBatch struct {
	*leaf.Leaf
	unit   ledger.Unit
	index  uint64
	stream *logrows.Stream
	cols   []*value.Vec
	size   int64 // approximate bytes per row; never 0
}

// leaf reads the log leaf that describes a batch.
func (c *batchCache) leaf(log *eventlog.Log, index uint64) (*leaf.Leaf, error) {
	raw, err := log.Leaf(index)
	if err != nil {
		return nil, err
	}
	return leaf.Decode(raw)
}

// rows returns a batch with its decoded rows.
func (c *batchCache) rows(now *app.Snapshot, log *eventlog.Log, u ledger.Unit, index uint64) (
	*decodedBatch, error,
) {
	c.mu.Lock()
	defer c.mu.Unlock()
	lf, err := c.leaf(log, index)
	if err != nil {
		return nil, err
	}
	def := now.Catalog.ByID(lf.Relation)
	for _, a := range c.cached {
		if a.unit == u && a.index == index && a.stream.Def == def {
			return a, nil
		}
	}
	a := &decodedBatch{Leaf: lf, unit: u, index: index}
	for _, k := range c.cached {
		if k.stream.Def == def {
			a.stream = k.stream
		}
	}
	if a.stream == nil {
		if a.stream, err = logrows.New(def); err != nil {
			return nil, err
		}
	}
	payload, err := replicated.VerifiedPayload(log, index, lf)
	if err != nil {
		return nil, err
	}
	if a.cols, _, err = a.stream.Decode(lf.Schema, payload, int(lf.Rows)); err != nil {
		return nil, fmt.Errorf("payload %d: %w", index, err)
	}
	a.size = int64(zstd.Length(payload))/max(1, int64(lf.Rows)) + 1
	c.cached = append([]*decodedBatch{a}, c.cached[:min(len(c.cached), batchCacheSize-1)]...)
	return a, nil
}

func typesOf(def *catalog.Relation) (types []value.Type) {
	for _, c := range def.RowSpace() {
		types = append(types, c.Type)
	}
	return types
}
