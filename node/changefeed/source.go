package changefeed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"weir/app"
	"weir/app/units"
	"weir/ledger"
	"weir/node/memory"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// Limits of changefeeds.
const (
	// ChunkBytes limits the bytes of stored rows in a chunk, which can always hold one row.
	ChunkBytes = 64 << 10
	// ChunkRows limits the number of rows in a chunk.
	ChunkRows = 2048
	// MaxOutputRows and MaxOutputBytes limit the output of a changefeed's query for one chunk.
	// Exceeding them is SQLSTATE 54000.
	MaxOutputRows  = 100_000
	MaxOutputBytes = 16 << 20
	// MaxWalks limits the concurrent walks over stored changes. Further subscribers wait.
	MaxWalks = 16
	// ProgressInterval is how often a changefeed reports progress while its relation is unchanged.
	ProgressInterval = time.Second
)

// Heights lets a Source wait for committed blocks.
type Heights interface {
	// Reach waits until a height has been committed.
	Reach(ctx context.Context, height int64) error
}

// Source opens changefeeds on the ledger of an application.
type Source struct {
	// Memory, if set, accounts for the queries of changefeeds and for their undelivered chunks.
	Memory *memory.Pool

	app     *app.App
	heights Heights
	walks   walkPool
	watch   watcher
	batches batchCache
	steps   chan struct{} // semaphore that limits concurrent query evaluations
}

var _ subscribe.Source = (*Source)(nil)

// New returns the Source of a node. It need not be closed, since it runs nothing without
// subscribers.
func New(a *app.App, heights Heights) *Source {
	s := &Source{app: a, heights: heights, steps: make(chan struct{}, runtime.GOMAXPROCS(0))}
	s.walks.source, s.watch.source = s, s
	return s
}

func (s *Source) ledger() *ledger.Ledger { return s.app.Ledger() }

// height returns the height of the last committed block, or 0 if there is none.
func (s *Source) height() int64 {
	if now := s.app.Snapshot(); now != nil {
		return now.Height()
	}
	return 0
}

// Open implements subscribe.Source. If the starting height is in the future, Open waits for it.
func (s *Source) Open(
	ctx context.Context, r subscribe.Request,
) (_ subscribe.Changefeed, err error) {
	defer func() { err = s.pruned(err, position{height: r.After}) }()
	defer app.Recover(&err)
	query, err := engine.NewLinear(r.Query)
	if why, ok := engine.IsUnsupported(err); ok {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "changes of this query cannot be followed: " + why,
			Hint: "Create a materialized view for the query, and subscribe to the view.",
		}
	}
	if err != nil {
		return nil, fmt.Errorf("compile the query of a changefeed: %w", err)
	}
	if err := s.heights.Reach(ctx, r.After); err != nil {
		return nil, err
	}
	def := r.Catalog.ByID(query.Relation())
	if def == nil {
		return nil, &pgwire.Error{SQLState: "42P01", Message: "the relation does not exist"}
	}
	f := &changefeed{source: s, query: query, upTo: r.UpTo, reported: r.After, fresh: true}
	if def.Kind == catalog.View {
		f.failed = &failures{view: def.ID, query: r.Query, schemas: r.Catalog}
	}
	if def.Log() {
		var log *logRows
		log, err = s.openLog(def, r)
		if f.from = log; def.Corrected() {
			f.from = &correctedRows{log: log}
		}
	} else {
		f.from, err = s.openTree(def, r)
	}
	if err != nil {
		return nil, err
	}
	return f, nil
}

// Still reports whether the block at height certainly left the rows of a relation unchanged, given
// that it left the definition def unchanged. It costs two lookups, which is much less than opening
// and reading a changefeed.
func (s *Source) Still(def *catalog.Relation, height int64) bool {
	unit := units.RowsOf(def)
	if def.Log() {
		unit = units.Log(cmp.Or(def.Of, def.ID))
	}
	old, err := s.ledger().At(uint64(height - 1))
	if err != nil {
		return false
	}
	now, err := s.ledger().At(uint64(height))
	if err != nil {
		return false
	}
	was, _ := old.Root(unit)
	is, _ := now.Root(unit)
	return was == is && !def.Corrected()
}

// pruned replaces err with the error of prunedError if the likely cause is that the position's
// height, and with it the pages to be read, have been pruned.
func (s *Source) pruned(err error, at position) error {
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, context.Canceled) ||
		errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	if _, ok := errors.AsType[*pgwire.Error](err); ok {
		return err
	}
	if errors.Is(err, ledger.ErrOutside) || errors.Is(s.checkRetained(at), ledger.ErrOutside) {
		return prunedError(at.height)
	}
	return err
}

// checkRetained returns ledger.ErrOutside if the height or unit of a position is no longer
// retained.
func (s *Source) checkRetained(at position) (err error) {
	defer app.Recover(&err) // a storage fault may be the reason for this call
	oldest, err := s.ledger().Oldest()
	switch {
	case err != nil:
		return err
	case uint64(at.height) < oldest:
		return ledger.ErrOutside
	}
	_, err = s.ledger().Walk(at.unit, uint64(at.height))
	return err
}

// prunedError reports that the changes above a height are no longer retained.
func prunedError(after int64) error {
	return &pgwire.Error{
		SQLState: "55000",
		Message:  fmt.Sprintf("this node no longer has the changes above height %d", after),
		Hint:     "Start with a snapshot.",
	}
}
