package session

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/plan"
)

// FORMER PACKAGE queries runs the queries of clients beside them, and bounds the memory that they
// hold.
//
// A query that is canceled, runs out of time or holds too much ends soon after. It knows neither
// sessions nor SQL: a State answers plans.

// queryState answers plans; watch follows an evaluation as that of engine.Env does.
type queryState interface {
	Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error)
}

// exclusive is a State that its owner changes between queries, so one that has been canceled has to
// end before its caller goes on.
type exclusive interface {
	queryState
	Exclusive()
}

// Finder is a State that answers some plans at once: too soon to be worth canceling, or handing to
// another goroutine.
type Finder interface {
	// Find gives what Query gives, or nil if it leaves the plan to Query.
	Find(p plan.Node) (*engine.Answer, error)
}

// queryQueries runs queries and bounds the memory that they hold, from their first row until the
// client has taken the last. The zero value bounds nothing.
type queryQueries struct {
	Each, All int64 // bytes of one query, and of all together; 0: no bound
	held      atomic.Int64
	running   sync.WaitGroup
}

// queryHeld is an answer that counts as memory until Free.
type queryHeld struct {
	*engine.Answer
	load *load
	// Check returns an error once the rows must no longer be delivered; nil: they always may.
	Check func() error
}

// Free lets go of the answer.
func (h *queryHeld) Free() { h.load.set(0) }

// load is what one query holds.
type load struct {
	of   *queryQueries
	held int64
}

func (l *load) set(held int64) (all int64) {
	all = l.of.held.Add(held - l.held)
	l.held = held
	return all
}

// watch ends a query whose ctx has ended or that holds too much.
func (l *load) watch(ctx context.Context, held int64) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	all := l.set(held)
	switch q := l.of; {
	case q.Each > 0 && held > q.Each:
		return &pgwire.Error{
			SQLState: "54000",
			Message:  fmt.Sprintf("the query needs more than %d MiB of memory", q.Each>>20),
			Hint:     "Ask for fewer rows or columns, or raise query_mib in the node's weir.toml.",
		}
	case q.All > 0 && all > q.All:
		return &pgwire.Error{
			SQLState: "53200",
			Message: fmt.Sprintf("all running queries together need more than %d MiB of memory",
				q.All>>20),
			Hint: "Try again later, or raise queries_mib in the node's weir.toml.",
		}
	}
	return nil
}

// hold ends a query with its answer, which is all that it holds from now on, or with an error.
func (l *load) hold(ctx context.Context, a *engine.Answer, err error) (*queryHeld, error) {
	if err == nil {
		err = l.watch(ctx, a.Size())
	}
	if err != nil {
		l.set(0)
		return nil, err
	}
	return &queryHeld{Answer: a, load: l}, nil
}

// Answer evaluates a plan. It returns as soon as ctx ends: the query notices that a little later,
// and counts until then. The caller frees the answer.
func (q *queryQueries) Answer(
	ctx context.Context, state queryState, p plan.Node,
) (*queryHeld, error) {
	if f, ok := state.(Finder); ok {
		a, err := guarded(func() (*engine.Answer, error) { return f.Find(p) })
		if a != nil || err != nil {
			return (&load{of: q}).hold(ctx, a, err)
		}
	}
	ended := make(chan struct{})
	h, err := q.Run(ctx, func(watch func(held int64) error) (*engine.Answer, error) {
		defer close(ended)
		return state.Query(p, watch)
	})
	if _, own := state.(exclusive); own {
		<-ended
	}
	return h, err
}

// Run evaluates something beside the caller.
func (q *queryQueries) Run(ctx context.Context,
	query func(watch func(held int64) error) (*engine.Answer, error),
) (*queryHeld, error) {
	type result struct {
		held *queryHeld
		err  error
	}
	done := make(chan result, 1)
	q.running.Go(func() {
		growStack(0)
		l := &load{of: q}
		a, err := guarded(func() (*engine.Answer, error) {
			return query(func(held int64) error { return l.watch(ctx, held) })
		})
		held, err := l.hold(ctx, a, err)
		done <- result{held, err}
	})
	select {
	case r := <-done:
		return r.held, r.err
	case <-ctx.Done():
		go func() { // it ends by itself, soon
			if r := <-done; r.held != nil {
				r.held.Free()
			}
		}()
		return nil, context.Cause(ctx)
	}
}

// growStack gives a new goroutine the stack that a short query needs, while there is little to
// move. Grown on the way, it is moved twice, in a fifth of the time of reading one row.
//
//go:noinline
func growStack(at int) byte {
	var frame [12 << 10]byte
	return frame[at]
}

// guarded turns a panic into an error: a query keeps nothing, so what breaks costs the query.
func guarded(f func() (*engine.Answer, error)) (a *engine.Answer, err error) {
	defer func() {
		if r := recover(); r != nil {
			a, err = nil, fmt.Errorf("a query has failed: %v\n%s", r, debug.Stack())
		}
	}()
	return f()
}

// Holds is how many bytes all queries hold.
func (q *queryQueries) Holds() int64 { return q.held.Load() }

// Wait returns when no query is running.
func (q *queryQueries) Wait() { q.running.Wait() }
