package subscribe

import (
	"context"
	"slices"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Source opens changefeeds.
type Source interface {
	// Open opens a changefeed. It fails with a *pgwire.Error: SQLSTATE 0A000 for a query that needs
	// operator state, and 55000 for a pruned height or a relation that is not readable.
	Open(ctx context.Context, r Request) (Changefeed, error)
}

// Request specifies a changefeed.
type Request struct {
	// Query filters and projects the rows of one relation. Its visible columns are the columns of the
	// changefeed.
	Query plan.Node
	// Catalog is the catalog against which Query was bound.
	Catalog *catalog.Catalog
	// Functions names the functions whose bodies Query may contain.
	Functions []catalog.Name
	// After is the starting height. The changefeed delivers the changes of later blocks.
	After int64
	// Snapshot makes the changefeed start with all rows as of After, each with weight 1.
	Snapshot bool
	// UpTo is the last height to deliver, or 0 for no end.
	UpTo int64
	// Keyed specifies that the subscriber applies the changes by the key of the relation.
	Keyed bool
	// Resumable specifies that the subscriber resumes by binding the query again at a later height.
	// The changefeed must then not pass a height at which the query would mean something else.
	Resumable bool
	// AllColumns specifies that the subscriber needs the later columns of the relation too.
	AllColumns bool
}

// Changefeed iterates over the changes of a relation on behalf of one subscriber.
type Changefeed interface {
	// Next waits for the next chunk. It returns io.EOF after the last chunk of a bounded changefeed.
	// If ctx is cancelled, the position does not move, and the next call continues from there. If the
	// relation is dropped or suspended, or changes in a way that Columns rejects, the changefeed ends
	// with a *pgwire.Error that names the height.
	Next(ctx context.Context) (*Chunk, error)
	Close()
}

// Chunk is part of the net changes of one block: a row that was inserted and deleted in the same
// block does not appear. Rows are ordered by key, with the old row of a key before the new one. The
// rows of a stream are ordered by offset.
//
// A complete chunk without rows reports that nothing has changed up to its height. A changefeed
// returns such a chunk for the newest block before it waits for the next. Otherwise the position of
// a subscriber to a rarely changing relation would fall behind and be pruned.
type Chunk struct {
	Height   int64
	Rows     *batch.Batch // weights are -1 or 1; valid until the next call of Next
	Complete bool         // no more changes at or below this height will follow
	// Warnings lists the views read by the changefeed that have omitted rows because of errors, as of
	// Height. It is set in the first chunk, and again whenever the list changes.
	Warnings []*pgwire.Error
	// Columns is set for a materialized view. It is as of Height if the chunk is complete.
	Columns *Columns
}

// Warner suppresses the repeated warnings of a changefeed.
type Warner struct{ last []*pgwire.Error }

// Changed returns the current warnings if they differ from those of the last call.
func (w *Warner) Changed(now []*pgwire.Error) []*pgwire.Error {
	if slices.EqualFunc(w.last, now, func(a, b *pgwire.Error) bool { return a.Message == b.Message }) {
		return nil
	}
	w.last = now
	return now
}
