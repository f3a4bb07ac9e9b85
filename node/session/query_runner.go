package session

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"

	"weir/internal/invariant"
	"weir/node/memory"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
)

// queryState is the part of a State that evaluates plans. The engine calls watch with the query's
// current memory use, and stops if it returns an error.
type queryState interface {
	Query(p plan.Node, watch func(held int64) error) (*engine.Answer, error)
}

// exclusiveState marks a state that its owner modifies between queries. A cancelled query over it
// must finish before the caller continues.
type exclusiveState interface {
	queryState
	Exclusive()
}

// Finder is implemented by a State that can answer point lookups. They are so fast that
// cancellation and a separate goroutine would cost more than they save.
type Finder interface {
	// Find returns the same result as Query, or nil if the plan is not a point lookup.
	Find(p plan.Node) (*engine.Answer, error)
}

// QueryRunner evaluates queries and enforces their memory limits, from the first row until the
// client has received the last. A query that is cancelled, times out or exceeds a limit stops soon
// afterwards. The zero value has no limits.
type QueryRunner struct {
	memory.Pool
	Panicked func() // if set, it is called for each query that panics
	running  sync.WaitGroup
}

// HeldAnswer is a query result that counts against the memory limits until Free is called.
type HeldAnswer struct {
	*engine.Answer
	memory *memory.Account
	copies int64 // see Keep
	// Check, if set, returns an error once the rows must no longer be delivered.
	Check func() error
	// RowChecks do so for one row, which counts from 0.
	RowChecks []func(row int) error
}

// Free releases the result's memory and its temporary file.
func (h *HeldAnswer) Free() {
	h.Close()
	h.memory.Close()
}

// resultPartBytes is the size at which Part stops.
const resultPartBytes = 4 << 20

// Part returns a copy of at least one of the leading rows among lo..hi-1. A result may be larger
// than memory, and a single row nearly as large as a query's limit, so a part that is not small is
// reserved first, together with its encoding.
func (h *HeldAnswer) Part(lo, hi int) (*batch.Batch, error) {
	end, bytes := h.Fit(lo, hi, resultPartBytes)
	if bytes > resultPartBytes {
		if err := h.reserve(2 * bytes); err != nil {
			return nil, err
		}
	}
	return h.Batch(lo, end), nil
}

// Keep reserves memory for copies of rows that the caller keeps until the result is freed.
func (h *HeldAnswer) Keep(bytes int64) error {
	h.copies += bytes
	return h.reserve(0)
}

// reserve counts memory that is needed for a moment, on top of the result and its copies.
func (h *HeldAnswer) reserve(bytes int64) error {
	return h.memory.Set(context.Background(), h.Size()+h.copies+bytes)
}

// FreeAfter is Free for a result whose copies are in use until ctx is done.
func (h *HeldAnswer) FreeAfter(ctx context.Context) {
	h.Close()
	h.memory.CloseAfter(ctx)
}

// AllRows returns the entire result in row form, unless that would exceed the memory limits.
func (h *HeldAnswer) AllRows() (*engine.Rows, error) {
	if err := h.Keep(h.RowsBytes()); err != nil {
		return nil, err
	}
	return h.Rows(), nil
}

// hold finishes a query. From then on, the account covers only the result, or nothing after an
// error.
func hold(
	ctx context.Context, account *memory.Account, a *engine.Answer, err error,
) (*HeldAnswer, error) {
	if err == nil {
		if err = account.Set(ctx, a.Size()); err != nil {
			a.Close()
		}
	}
	if err != nil {
		account.Close()
		return nil, err
	}
	account.Stop()
	return &HeldAnswer{Answer: a, memory: account}, nil
}

// Answer evaluates a plan. It returns as soon as ctx is done; the evaluation stops a little later,
// and its memory is counted until then. The caller must free the result.
func (q *QueryRunner) Answer(
	ctx context.Context, state queryState, p plan.Node,
) (*HeldAnswer, error) {
	if h, err := q.find(ctx, state, p); h != nil || err != nil {
		return h, err
	}
	ended := make(chan struct{})
	h, err := q.Run(ctx, func(watch func(held int64) error) (*engine.Answer, error) {
		defer close(ended)
		return state.Query(p, watch)
	})
	if _, exclusive := state.(exclusiveState); exclusive {
		<-ended
	}
	return h, err
}

// find answers a point lookup. It returns nil for other plans.
func (q *QueryRunner) find(
	ctx context.Context, state queryState, p plan.Node,
) (*HeldAnswer, error) {
	f, ok := state.(Finder)
	if !ok {
		return nil, nil
	}
	a, err := q.recoverQuery(func() (*engine.Answer, error) { return f.Find(p) })
	if a == nil && err == nil {
		return nil, nil
	}
	return hold(ctx, q.Open(), a, err)
}

// Run calls query in a separate goroutine, under the memory limits.
func (q *QueryRunner) Run(ctx context.Context,
	query func(watch func(held int64) error) (*engine.Answer, error),
) (*HeldAnswer, error) {
	done := q.start(ctx, query)
	select {
	case r := <-done:
		return r.held, r.err
	case <-ctx.Done():
		abandon(done)
		return nil, context.Cause(ctx)
	}
}

type queryOutcome struct {
	held *HeldAnswer
	err  error
}

func (q *QueryRunner) start(ctx context.Context,
	query func(watch func(held int64) error) (*engine.Answer, error),
) <-chan queryOutcome {
	done := make(chan queryOutcome, 1)
	q.running.Go(func() {
		growStack(0)
		account := q.Start()
		a, err := q.recoverQuery(func() (*engine.Answer, error) {
			return query(func(held int64) error { return account.Set(ctx, held) })
		})
		held, err := hold(ctx, account, a, err)
		done <- queryOutcome{held, err}
	})
	return done
}

// abandon frees the result of a cancelled query once it has stopped.
func abandon(done <-chan queryOutcome) {
	go func() {
		if r := <-done; r.held != nil {
			r.held.Free()
		}
	}()
}

// growStack grows a new goroutine's stack to the size that a short query needs, while there is
// little to copy. Growing on demand would copy the stack twice, which costs a fifth of the time of
// reading one row.
//
//go:noinline
func growStack(at int) byte {
	var frame [12 << 10]byte
	return frame[at]
}

// recoverQuery converts a panic to an error. That is safe because a query modifies no shared state.
func (q *QueryRunner) recoverQuery(
	f func() (*engine.Answer, error),
) (a *engine.Answer, err error) {
	defer func() {
		if r := recover(); r != nil {
			cause := &invariant.Panic{Value: r}
			a, err = nil, fmt.Errorf("a query has failed: %w\n%s", cause, debug.Stack())
			if q.Panicked != nil {
				q.Panicked()
			}
		}
	}()
	return f()
}

// Wait returns when no query is running.
func (q *QueryRunner) Wait() { q.running.Wait() }
