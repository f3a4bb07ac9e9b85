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
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// Limits of feeds.
const (
	// PieceBytes is how many bytes of stored rows a piece is made of. It has one row at least.
	PieceBytes = 64 << 10
	// PieceRows is how many rows a piece is made of.
	PieceRows = 2048
	// MadeRows and MadeBytes are how much the query of a feed may make of one piece; else 54000.
	MadeRows  = 100_000
	MadeBytes = 16 << 20
	// WalksMax is how many walks over stored changes there are at a time; who needs one more waits.
	WalksMax = 16
	// Told is how often a feed whose relation does not change says how far it has come.
	Told = time.Second
)

// Heights tells of committed blocks.
type Heights interface {
	// Reach waits until a height has been committed.
	Reach(ctx context.Context, height int64) error
}

// Source reads changes out of the ledger of an application.
type Source struct {
	app     *app.App
	heights Heights
	walks   walks
	watch   watch
	pages   appends
	steps   chan struct{} // has room for the queries that may run at a time
}

var _ subscribe.Source = (*Source)(nil)

// New returns the source of a node. It needs no end: without readers nothing runs.
func New(a *app.App, heights Heights) *Source {
	s := &Source{app: a, heights: heights, steps: make(chan struct{}, runtime.GOMAXPROCS(0))}
	s.walks.source, s.watch.source = s, s
	return s
}

func (s *Source) ledger() *ledger.Ledger { return s.app.Ledger() }

// height is that of the last committed block, 0 before the first.
func (s *Source) height() int64 {
	if now := s.app.Snapshot(); now != nil {
		return now.Height()
	}
	return 0
}

// Open implements subscribe.Source. It waits for a height that is to come.
func (s *Source) Open(ctx context.Context, r subscribe.Request) (_ subscribe.Feed, err error) {
	defer func() { err = s.pruned(err, place{height: r.After}) }()
	defer app.Recover(&err)
	query, err := engine.NewLinear(r.Query)
	if why, ok := engine.IsUnsupported(err); ok {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "changes of this query cannot be followed: " + why,
			Hint: "Make it a materialized view, and follow that.",
		}
	}
	if err != nil {
		return nil, fmt.Errorf("compile the query of a feed: %w", err)
	}
	if err := s.heights.Reach(ctx, r.After); err != nil {
		return nil, err
	}
	def := r.Catalog.ByID(query.Relation())
	if def == nil {
		return nil, &pgwire.Error{SQLState: "42P01", Message: "the relation does not exist"}
	}
	f := &feed{source: s, query: query, upTo: r.UpTo, told: r.After, fresh: true}
	if def.Kind == catalog.View {
		f.failed = &failures{view: def.ID, schemas: r.Catalog}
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

// Still reports whether the block of a height has surely left the rows of a relation as they were,
// if it has left its definition, def, as it was. It takes two look-ups, where a feed has to be
// opened and read.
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

// pruned makes gone of the error of a reader from under whom a place went: its height has left what
// is kept, and so have pages that were to be read.
func (s *Source) pruned(err error, at place) error {
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, context.Canceled) ||
		errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	if _, ok := errors.AsType[*pgwire.Error](err); ok {
		return err
	}
	if errors.Is(err, ledger.ErrOutside) || errors.Is(s.kept(at), ledger.ErrOutside) {
		return gone(at.height)
	}
	return err
}

// kept returns ledger.ErrOutside for a place whose height or unit is no longer kept.
func (s *Source) kept(at place) (err error) {
	defer app.Recover(&err) // the store may be why somebody asks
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

// gone refuses heights that are no longer kept.
func gone(after int64) error {
	return &pgwire.Error{
		SQLState: "55000",
		Message:  fmt.Sprintf("this node no longer has the changes above height %d", after),
		Hint:     "Begin with a snapshot.",
	}
}
