package changefeed

import (
	"fmt"
	"sync"

	"weir/app"
	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/zstd"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/catalog"
	"weir/stream/value"
)

// appendsKept is how many batches of streams are kept as rows for who reads them next: readers of
// one stream come at the same time, and a batch can be more than a piece.
const appendsKept = 4

// appends reads batches of streams.
type appends struct {
	mu   sync.Mutex
	kept []*appended // the newest first
}

// appended is a batch of a stream.
type appended struct {
	*leaf.Leaf
	unit   ledger.Unit
	index  uint64
	stream *logrows.Stream
	cols   []*value.Vec
	size   int64 // of a row, about; never 0
}

// leaf reads what is said of a batch.
func (c *appends) leaf(log *eventlog.Log, index uint64) (*leaf.Leaf, error) {
	raw, err := log.Leaf(index)
	if err != nil {
		return nil, err
	}
	return leaf.Decode(raw)
}

// rows reads a batch with its rows.
func (c *appends) rows(now *app.Snapshot, log *eventlog.Log, u ledger.Unit, index uint64) (
	*appended, error,
) {
	c.mu.Lock()
	defer c.mu.Unlock()
	lf, err := c.leaf(log, index)
	if err != nil {
		return nil, err
	}
	def := now.Catalog.ByID(lf.Relation)
	for _, a := range c.kept {
		if a.unit == u && a.index == index && a.stream.Def == def {
			return a, nil
		}
	}
	a := &appended{Leaf: lf, unit: u, index: index}
	for _, k := range c.kept {
		if k.stream.Def == def {
			a.stream = k.stream
		}
	}
	if a.stream == nil {
		if a.stream, err = logrows.New(def); err != nil {
			return nil, err
		}
	}
	payload, err := log.Payload(index)
	if err != nil {
		return nil, err
	}
	if a.cols, _, err = a.stream.Decode(lf.Schema, payload, int(lf.Rows)); err != nil {
		return nil, fmt.Errorf("payload %d: %w", index, err)
	}
	a.size = int64(zstd.Length(payload))/max(1, int64(lf.Rows)) + 1
	c.kept = append([]*appended{a}, c.kept[:min(len(c.kept), appendsKept-1)]...)
	return a, nil
}

func typesOf(def *catalog.Relation) (types []value.Type) {
	for _, c := range def.RowSpace() {
		types = append(types, c.Type)
	}
	return types
}
