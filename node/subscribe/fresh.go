package subscribe

import (
	"context"
	"time"

	"weir/node/session"
)

// freshnessInterval is how often a changefeed that waits for a block checks whether it is stale.
const freshnessInterval = time.Second

// fresh ends a changefeed, between two heights, while the node or a link of its relation is stale.
// Only the newest state counts, so that a subscriber can resume over the heights of an outage.
type fresh struct {
	Changefeed
	source    Guarded
	relations []uint32
	upTo      int64
	partial   bool // the last chunk did not complete its height
}

func (f *fresh) check(ctx context.Context) error {
	if f.upTo > 0 {
		now, err := f.source.Node.Newest(session.WithLag(context.WithoutCancel(ctx), 0), 0)
		if err != nil || now.Height() >= f.upTo {
			return err // past heights are never stale
		}
	}
	return f.source.CheckFeed(ctx, f.relations)
}

// Next implements Changefeed.
func (f *fresh) Next(ctx context.Context) (*Chunk, error) {
	if !f.partial {
		if err := f.check(ctx); err != nil {
			return nil, err
		}
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		defer cancel(nil)
		defer time.AfterFunc(freshnessInterval, func() { cancel(f.watch(ctx)) }).Stop()
	}
	p, err := f.Changefeed.Next(ctx)
	switch {
	case err == nil:
		f.partial = !p.Complete
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	}
	return p, err
}

// watch repeats the check until it fails or ctx ends. A node that is cut off gets no more blocks.
func (f *fresh) watch(ctx context.Context) error {
	for {
		if err := f.check(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(freshnessInterval):
		}
	}
}
