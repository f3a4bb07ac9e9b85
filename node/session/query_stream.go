package session

import (
	"context"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Streamer is implemented by an immutable State that can deliver rows before a query has finished.
type Streamer interface {
	// Stream is like Query, but may pass the leading rows to emit. The answer has the remaining ones.
	Stream(p plan.Node, watch func(held int64) error, emit func(*batch.Batch) error) (
		*engine.Answer, error)
}

// Stream is like Answer, but may pass the leading rows of the result to send while the query runs.
// It calls send on the caller's goroutine, and the query waits for it.
func (q *QueryRunner) Stream(
	ctx context.Context, state queryState, p plan.Node, send func(*batch.Batch) error,
) (*HeldAnswer, error) {
	from, ok := state.(Streamer)
	if !ok {
		return q.Answer(ctx, state, p)
	}
	if h, err := q.find(ctx, state, p); h != nil || err != nil {
		return h, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	rows := make(chan *batch.Batch)
	done := q.start(ctx, func(watch func(held int64) error) (*engine.Answer, error) {
		return from.Stream(p, watch, func(b *batch.Batch) error {
			select {
			case rows <- b:
				return nil
			case <-ctx.Done():
				return context.Cause(ctx)
			}
		})
	})
	var err error
	for err == nil {
		select {
		case b := <-rows:
			err = send(b)
		case r := <-done:
			return r.held, r.err
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	abandon(done)
	return nil, err
}
