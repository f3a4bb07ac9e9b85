package changefeed

import (
	"context"
	"errors"
	"fmt"
	"io"

	"weir/app"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/value"
)

// feed is a reader's place.
type feed struct {
	source *Source
	query  *engine.Linear
	from   rows
	upTo   int64
	ended  error
	failed *failures // nil unless the relation is a view

	told  int64 // the last whole height that the reader has heard of
	fresh bool  // nothing has been said yet
	begun bool  // a piece of a height that is not whole yet has been given
}

// rows are the changes of a relation, in the row space of one of its definitions.
type rows interface {
	// next returns a part of what comes next, or nil when there is nothing more up to the height tip,
	// where it stands then. An error of ctx moves nothing.
	next(ctx context.Context, tip int64) (*part, error)
	// place is where it stands: all up to this height has been given.
	place() *place
}

// part is what a piece is made of.
type part struct {
	def    *catalog.Relation
	rows   *batch.Batch // ordinals tell rows of one key apart from others; nil: no row
	height int64
	whole  bool
}

// Next implements subscribe.Feed.
func (f *feed) Next(ctx context.Context) (_ *subscribe.Piece, err error) {
	defer func() {
		if err != nil && f.ended == nil {
			err = f.source.pruned(err, *f.from.place())
		}
		if _, ok := errors.AsType[*pgwire.Error](err); ok || errors.Is(err, io.EOF) {
			f.ended = err
		}
	}()
	defer app.Recover(&err)
	p, err := f.next(ctx)
	if err == nil && f.failed != nil {
		if err := f.failed.check(f.source.ledger(), p); err != nil {
			f.ended = f.source.pruned(err, *f.from.place()) // the piece is lost
			return nil, f.ended
		}
	}
	return p, err
}

func (f *feed) next(ctx context.Context) (*subscribe.Piece, error) {
	for f.ended == nil {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		at := f.from.place()
		if f.upTo > 0 && at.height >= f.upTo && !at.within {
			if f.told < f.upTo {
				return f.tell(at.height), nil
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
			if out, err := f.piece(p); out != nil || err != nil {
				return out, err
			}
			continue
		}
		if at.height > f.told { // before it waits: whoever has enough then need not
			return f.tell(at.height), nil
		}
		if err := f.wait(ctx, at); err != nil {
			return nil, err
		}
	}
	return nil, f.ended
}

// tell says that nothing else has changed up to a height.
func (f *feed) tell(height int64) *subscribe.Piece {
	f.told, f.fresh, f.begun = height, false, false
	return &subscribe.Piece{Height: height, Rows: &batch.Batch{}, Whole: true}
}

// piece makes a piece of a part, nil if it says nothing.
func (f *feed) piece(p *part) (*subscribe.Piece, error) {
	out := &subscribe.Piece{Height: p.height, Rows: &batch.Batch{}, Whole: p.whole}
	if p.rows != nil && p.rows.Len > 0 {
		made, err := f.source.step(f.query, p)
		if err != nil {
			return nil, refusal(p.height, err)
		}
		out.Rows = spread(net(made))
	}
	if out.Rows.Len == 0 && !(p.whole && (f.begun || f.fresh)) {
		return nil, nil
	}
	if f.begun = !p.whole; p.whole {
		f.told, f.fresh = p.height, false
	}
	return out, nil
}

// wait returns when the relation may have changed, or when it is time to say that it has not.
func (f *feed) wait(ctx context.Context, at *place) error {
	short, cancel := context.WithTimeout(ctx, Told)
	defer cancel()
	var err error
	if f.upTo > 0 {
		err = f.source.heights.Reach(short, at.height+1)
	} else {
		err = f.source.watch.wait(short, at)
	}
	if err != nil && ctx.Err() == nil && short.Err() != nil {
		return nil
	}
	return err
}

// Close implements subscribe.Feed.
func (f *feed) Close() {
	if f.ended == nil {
		f.ended = io.EOF
	}
	f.from = nil
}

// step runs a query over a part. As many run at a time as there are processors, since one can take
// much memory before it is refused.
func (s *Source) step(query *engine.Linear, p *part) (*batch.Batch, error) {
	s.steps <- struct{}{}
	defer func() { <-s.steps }()
	made, err := query.Step(p.def, p.rows, engine.Env{
		MaxRows: MadeRows, Wide: true, CallWork: s.app.Snapshot().Env().CallWork,
	})
	if err == nil && made.Size() > MadeBytes {
		err = engine.ErrTooManyRows
	}
	return made, err
}

// refusal is how a feed ends whose query fails, as SELECT would as of that height.
func refusal(height int64, err error) error {
	at := fmt.Sprintf("at height %d", height)
	if v, ok := errors.AsType[*value.Error](err); ok {
		return &pgwire.Error{SQLState: v.SQLState, Message: v.Msg, Detail: "It fails " + at + "."}
	}
	if errors.Is(err, engine.ErrTooManyRows) {
		return &pgwire.Error{
			SQLState: "54000",
			Message: fmt.Sprintf("the query makes more than %d rows or %d MiB of a few changes", MadeRows,
				MadeBytes>>20),
			Detail: "It does so " + at + ".", Hint: "Make it a materialized view, and follow that.",
		}
	}
	return err
}

// net takes away what the query does not let one see: a row that comes for an equal one of its key.
func net(b *batch.Batch) *batch.Batch {
	if b.Weights == nil {
		return b
	}
	if b.Ord == nil { // one row may have made several
		return b.Consolidate()
	}
	sel := make([]int32, 0, b.Len)
	for i := 0; i < b.Len; i++ {
		if i+1 < b.Len && b.Ord[i] == b.Ord[i+1] && b.Weight(i) == -b.Weight(i+1) && same(b, i) {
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

// same tells whether a row looks like the next one.
func same(b *batch.Batch, i int) bool {
	for _, c := range b.Cols {
		if !c.Identical(i, c, i+1) {
			return false
		}
	}
	return true
}

// spread gives a row that counts several times as several rows.
func spread(b *batch.Batch) *batch.Batch {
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
