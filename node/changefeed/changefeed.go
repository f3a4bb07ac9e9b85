package changefeed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"

	"weir/app"
	"weir/node/memory"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/value"
)

// changefeed implements subscribe.Changefeed by applying a query to the changes of one relation.
type changefeed struct {
	source *Source
	query  *engine.Linear
	from   changeReader
	upTo   int64
	ended  error
	failed *failures // nil unless the relation is a view
	// memory covers the last chunk, until the subscriber asks for the next. It is nil for a small one.
	memory *memory.Account

	reported int64 // last complete height reported to the subscriber
	fresh    bool  // nothing has been returned yet
	begun    bool  // some, but not all, chunks of a height have been returned
}

// changeReader reads the changes of a relation, in the row space of one of its definitions.
type changeReader interface {
	// next returns the next chunk of changes. It returns nil if there are no more up to the height
	// tip, and is then positioned at tip. If ctx is cancelled, the position does not move.
	next(ctx context.Context, tip int64) (*rawChunk, error)
	// position returns the current position. All changes up to its height have been returned.
	position() *position
}

// rawChunk is a chunk of changes before the query is applied.
type rawChunk struct {
	def      *catalog.Relation
	rows     *batch.Batch // rows of the same key share an ordinal; nil if there are no rows
	height   int64
	complete bool
}

// Next implements subscribe.Changefeed.
func (f *changefeed) Next(ctx context.Context) (_ *subscribe.Chunk, err error) {
	defer func() {
		if err != nil && f.ended == nil {
			err = f.source.pruned(err, *f.from.position())
		}
		if _, ok := errors.AsType[*pgwire.Error](err); ok || errors.Is(err, io.EOF) {
			f.ended = err
		}
	}()
	defer app.Recover(&err)
	f.release()
	p, err := f.next(ctx)
	if c := f.columns(); err == nil && c != nil && c.Now.Kind == catalog.View {
		p.Columns = c
	}
	if err == nil && f.failed != nil {
		if err := f.failed.check(f.source.app, p); err != nil {
			f.ended = f.source.pruned(err, *f.from.position()) // the chunk cannot be read again
			return nil, f.ended
		}
	}
	return p, err
}

// Start returns the height after which a changefeed that has just been opened begins. It is below
// the requested one if the view was unreadable there.
func (f *changefeed) Start() int64 { return f.from.position().height }

// columns returns the columns as of the position, or nil if the changefeed is closed.
func (f *changefeed) columns() *subscribe.Columns {
	if f.from == nil {
		return nil
	}
	return f.from.position().columns
}

func (f *changefeed) next(ctx context.Context) (*subscribe.Chunk, error) {
	for f.ended == nil {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		at := f.from.position()
		if f.upTo > 0 && at.height >= f.upTo && !at.within {
			if f.reported < f.upTo {
				return f.progress(at.height), nil
			}
			return nil, io.EOF
		}
		tip := f.source.height()
		if f.upTo > 0 {
			tip = min(tip, f.upTo)
		}
		p, err := f.from.next(ctx, tip)
		if err != nil {
			return nil, err
		}
		if p != nil {
			if out, err := f.chunk(p); out != nil || err != nil {
				return out, err
			}
			continue
		}
		if at.height > f.reported { // report progress first: the subscriber may not need to wait
			return f.progress(at.height), nil
		}
		if f.upTo > 0 && at.ahead >= f.upTo {
			filling := relationState{def: at.state.def, state: catalog.Backfilling}
			return nil, filling.checkReadable(f.upTo)
		}
		if err := f.wait(ctx, at); err != nil {
			return nil, err
		}
	}
	return nil, f.ended
}

// progress returns an empty chunk, which reports that nothing else has changed up to height.
func (f *changefeed) progress(height int64) *subscribe.Chunk {
	f.reported, f.fresh, f.begun = height, false, false
	return &subscribe.Chunk{Height: height, Rows: &batch.Batch{}, Complete: true}
}

// chunk applies the query to p. It returns nil if the result has nothing to report.
func (f *changefeed) chunk(p *rawChunk) (*subscribe.Chunk, error) {
	out := &subscribe.Chunk{Height: p.height, Rows: &batch.Batch{}, Complete: p.complete}
	if p.rows != nil && p.rows.Len > 0 {
		var err error
		if out.Rows, err = f.step(p); err != nil {
			f.release()
			return nil, queryError(p.height, err)
		}
	}
	if out.Rows.Len == 0 && !(p.complete && (f.begun || f.fresh)) {
		return nil, nil
	}
	if f.begun = !p.complete; p.complete {
		f.reported, f.fresh = p.height, false
	}
	return out, nil
}

// wait blocks until the relation may have changed or a progress report is due.
func (f *changefeed) wait(ctx context.Context, at *position) error {
	short, cancel := context.WithTimeout(ctx, ProgressInterval)
	defer cancel()
	var err error
	if f.upTo > 0 || at.ahead != 0 {
		err = f.source.heights.Reach(short, max(at.height, at.ahead)+1)
	} else {
		err = f.source.watch.wait(short, at)
	}
	if err != nil && ctx.Err() == nil && short.Err() != nil {
		return nil
	}
	return err
}

// Close implements subscribe.Changefeed.
func (f *changefeed) Close() {
	if f.ended == nil {
		f.ended = io.EOF
	}
	f.from = nil
	f.release()
}

func (f *changefeed) release() {
	f.memory.Close()
	f.memory = nil
}

// smallChunk is the memory that a changefeed may use without an account, so that an ordinary
// subscription does not end because queries have filled the pool.
const smallChunk = 16 * ChunkBytes

// reserve is the Watch of the query. It ignores the subscriber's context, since an interrupted step
// would lose its chunk.
func (f *changefeed) reserve(bytes int64) error {
	if f.memory == nil && bytes > smallChunk {
		f.memory = f.source.Memory.Start()
	}
	return f.memory.Set(context.Background(), bytes)
}

// step evaluates a query over a chunk. Concurrency is limited to the number of processors, because
// an evaluation can use a lot of memory before it hits a limit.
func (f *changefeed) step(p *rawChunk) (*batch.Batch, error) {
	f.release()
	s := f.source
	s.steps <- struct{}{}
	defer func() { <-s.steps }()
	made, err := f.query.Step(p.def, p.rows, engine.Env{
		Limits: fn.StoredLimits, Watch: f.reserve,
		MaxRows: MaxOutputRows, CallWork: s.app.Snapshot().Env().CallWork,
	})
	if err != nil {
		return nil, err
	}
	if made.Size() > MaxOutputBytes {
		return nil, engine.ErrTooManyRows
	}
	made = dropNoOps(made)
	// The subscriber encodes the rows once more.
	if err := f.reserve(2 * expandedSize(made)); err != nil {
		return nil, err
	}
	f.memory.Stop()
	return expandWeights(made), nil
}

// expandedSize returns the size of the result of expandWeights.
func expandedSize(b *batch.Batch) int64 {
	size := b.Size()
	for i, w := range b.Weights {
		if copies := max(w, -w) - 1; copies > 0 {
			size += min(copies, math.MaxInt32) * (8 + batch.GatheredBytes(b.Cols, []int32{int32(i)}))
		}
	}
	return size
}

// queryError converts the failure of a changefeed's query into the error that SELECT would report
// as of that height.
func queryError(height int64, err error) error {
	at := fmt.Sprintf("at height %d", height)
	if v, ok := errors.AsType[*value.Error](err); ok {
		return &pgwire.Error{SQLState: v.SQLState, Message: v.Msg, Detail: "The query failed " + at + "."}
	}
	if errors.Is(err, engine.ErrTooManyRows) {
		return &pgwire.Error{
			SQLState: "54000",
			Message: fmt.Sprintf("the query produces more than %d rows or %d MiB from one chunk of changes",
				MaxOutputRows,
				MaxOutputBytes>>20),
			Detail: "This fixed limit was exceeded " + at + ".",
			Hint:   "Create a materialized view for the query, and subscribe to the view.",
		}
	}
	return err
}

// dropNoOps removes the changes that are invisible after the query: a retraction and an insertion
// of identical rows under the same key.
func dropNoOps(b *batch.Batch) *batch.Batch {
	if b.Weights == nil {
		return b
	}
	if b.Ord == nil { // an input row may have produced several output rows
		return b.Consolidate()
	}
	sel := make([]int32, 0, b.Len)
	for i := 0; i < b.Len; i++ {
		if i+1 < b.Len && b.Ord[i] == b.Ord[i+1] && b.Weight(i) == -b.Weight(i+1) && equalsNext(b, i) {
			i++
			continue
		}
		sel = append(sel, int32(i))
	}
	if len(sel) == b.Len {
		return b
	}
	return b.Select(sel)
}

// equalsNext reports whether row i is identical to row i+1.
func equalsNext(b *batch.Batch, i int) bool {
	for _, c := range b.Cols {
		if !c.Identical(i, c, i+1) {
			return false
		}
	}
	return true
}

// expandWeights turns each row of weight n or -n into n rows of weight 1 or -1.
func expandWeights(b *batch.Batch) *batch.Batch {
	n := 0
	for i := range b.Len {
		n += int(max(b.Weight(i), -b.Weight(i)))
	}
	out := *b
	if n != b.Len {
		sel := make([]int32, 0, n)
		for i := range b.Len {
			for range max(b.Weight(i), -b.Weight(i)) {
				sel = append(sel, int32(i))
			}
		}
		out = *b.Select(sel)
	}
	weights := make([]int64, n)
	for i := range weights {
		if weights[i] = 1; out.Weight(i) < 0 {
			weights[i] = -1
		}
	}
	out.Weights, out.Ord = weights, nil
	return &out
}
