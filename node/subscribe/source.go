package subscribe

import (
	"context"
	"slices"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Source has the changes of relations.
type Source interface {
	// Open begins a feed. It refuses with a *pgwire.Error: 0A000 a query that needs state, 55000 a
	// height below those that are kept, or a relation that does not answer.
	Open(ctx context.Context, r Request) (Feed, error)
}

// Request says what a reader wants.
type Request struct {
	// Query filters and projects the rows of one relation; its visible columns are those of the feed.
	Query plan.Node
	// Catalog is what Query was bound over.
	Catalog *catalog.Catalog
	// After is a height: the feed has the changes of the blocks above it.
	After int64
	// Snapshot makes it begin with all rows as of After, each with weight 1.
	Snapshot bool
	// UpTo is the last height; 0: the feed goes on.
	UpTo int64
}

// Feed is a place in the changes of a relation. It belongs to one reader.
type Feed interface {
	// Next waits for the next piece. After the last one of a feed with an end it returns io.EOF. An
	// error of ctx moves nothing: the next call goes on at the same place. A relation that is dropped,
	// replaced or suspended ends the feed with a *pgwire.Error that names the height.
	Next(ctx context.Context) (*Piece, error)
	Close()
}

// Piece is a part of what one block changed, net: a row that came and went in the same block is not
// in it. Rows ascend by key, the old one of a key before the new one; those of a stream by offset.
//
// A whole piece without rows says that nothing has changed up to its height. A feed that waits for
// the next block has given one for the newest before: a reader's place has to move on, or the past
// would go from under whoever follows a relation that seldom changes.
type Piece struct {
	Height int64
	Rows   *batch.Batch // with weights -1 and 1; valid until the next call of Next
	Whole  bool         // nothing more of this height, nor of any below, will come
	// Warnings say which views below the feed have left out failed rows as of Height. They come with
	// the first piece, and again when they change.
	Warnings []*pgwire.Error
}

// Warner keeps a feed from repeating its warnings.
type Warner struct{ last []*pgwire.Error }

// Changed returns the current warnings if they differ from those of the last call.
func (w *Warner) Changed(now []*pgwire.Error) []*pgwire.Error {
	if slices.EqualFunc(w.last, now, func(a, b *pgwire.Error) bool { return a.Message == b.Message }) {
		return nil
	}
	w.last = now
	return now
}
