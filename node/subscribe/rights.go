package subscribe

import (
	"context"
	"errors"
	"fmt"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Guarded is a source for one reader, whose feeds end when he may no longer read what they show. He
// is judged at each new height, by the newest rights, so that nothing is shown that was taken back
// before.
type Guarded struct {
	Source
	Node session.Node
	// MayRead refuses a plan that the reader may not read by the rights of a state.
	MayRead func(now session.State, p plan.Node) error
}

// Open implements Source.
func (g Guarded) Open(ctx context.Context, r Request) (Feed, error) {
	f, err := g.Source.Open(ctx, r)
	if err != nil {
		return nil, err
	}
	return &guarded{Feed: f, source: g, query: r.Query, bound: r.Catalog, checked: r.Catalog}, nil
}

// judge refuses a reader who may no longer read, with the height at which that was seen.
func (g Guarded) judge(now session.State, query plan.Node) error {
	err := session.Refusal(g.MayRead(now, query))
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		ended := *e
		ended.Message = fmt.Sprintf("%s at height %d", e.Message, now.Height())
		return &ended
	}
	return err
}

type guarded struct {
	Feed
	source Guarded
	query  plan.Node
	judged int64 // the newest height by whose rights the reader was judged
	ended  error

	bound   *catalog.Catalog // that the query was bound over
	checked *catalog.Catalog // of the last piece that was checked at its own height, at first bound
	changed bool             // since then, a relation below the query was dropped or redefined
}

// Next implements Feed.
func (f *guarded) Next(ctx context.Context) (*Piece, error) {
	if f.ended != nil {
		return nil, f.ended
	}
	p, err := f.Feed.Next(ctx)
	if err != nil {
		return nil, err
	}
	now, err := f.source.Node.Newest(context.WithoutCancel(ctx), 0) // which waits for nothing
	if err == nil && now.Height() > f.judged {
		f.judged = now.Height()
		f.changed = f.changed || redefined(f.query, f.checked, now.Catalog())
		err = f.source.judge(now, f.query)
	}
	if err == nil && f.changed && p.Rows.Len > 0 {
		err = f.checkAt(ctx, now, p.Height)
	}
	if err != nil {
		f.ended = err
		return nil, err
	}
	return p, nil
}

// checkAt checks a piece by the definitions of its own height. The newest state does not know who
// read a relation that was dropped, nor what a view showed before it was replaced.
func (f *guarded) checkAt(ctx context.Context, now session.State, height int64) (err error) {
	at := now
	if height != now.Height() {
		if at, err = f.source.Node.At(context.WithoutCancel(ctx), height); err != nil {
			return err
		}
	}
	for _, r := range plan.Readings(f.query) {
		was, is := f.bound.ByID(r.Relation), at.Catalog().ByID(r.Relation)
		switch {
		case was == nil || was.Kind != catalog.PlainView:
		case is == nil:
			return &pgwire.Error{
				SQLState: "42P01", Message: fmt.Sprintf("view %q was dropped by height %d", was.Name, height),
			}
		case is.PlanHash != was.PlanHash || is.Owner != was.Owner:
			return &pgwire.Error{
				SQLState: "55000", Hint: "Begin again with a snapshot.",
				Message: fmt.Sprintf("view %q has another query or owner at height %d", was.Name, height),
			}
		}
	}
	f.checked = at.Catalog()
	f.changed = redefined(f.query, f.checked, now.Catalog())
	return f.source.judge(at, f.query)
}

// redefined reports whether a relation that a query reads, directly or through views, was dropped
// between two catalogs, or is a view that got another definition.
func redefined(query plan.Node, then, now *catalog.Catalog) bool {
	if then == now {
		return false
	}
	var left []uint32
	for _, r := range plan.Readings(query) {
		left = append(left, r.Relation)
	}
	for seen := map[uint32]bool{0: true}; len(left) > 0; left = left[1:] {
		was, is := then.ByID(left[0]), now.ByID(left[0])
		if was == nil || seen[left[0]] {
			continue
		}
		if is == nil || len(was.Plan) > 0 && (is.Version != was.Version || is.Owner != was.Owner) {
			return true
		}
		seen[was.ID], left = true, append(append(append(left, was.Of), was.Inputs...), was.Uses...)
	}
	return false
}
