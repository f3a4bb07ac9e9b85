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
	Each, All int64 // limits in bytes for one query and for all together; 0 means none
	held      atomic.Int64
	running   sync.WaitGroup
}

// HeldAnswer is a query result that counts against the memory limits until Free is called.
type HeldAnswer struct {
	*engine.Answer
	memory *queryMemory
	// Check, if set, returns an error once the rows must no longer be delivered.
	Check func() error
}

// Free releases the result's memory and its temporary file.
func (h *HeldAnswer) Free() {
	h.Close()
	h.memory.set(0)
}

// AllRows returns the entire result in row form, unless that would exceed the memory limits.
func (h *HeldAnswer) AllRows() (*engine.Rows, error) {
	if err := h.memory.watch(context.Background(), h.Size()+h.RowsBytes()); err != nil {
		return nil, err
	}
	return h.Rows(), nil
}

// queryMemory is the memory account of one query.
type queryMemory struct {
	runner *QueryRunner
	held   int64
}

func (l *queryMemory) set(held int64) (all int64) {
	all = l.runner.held.Add(held - l.held)
	l.held = held
	return all
}

// watch records the query's memory use. It returns an error if ctx is done or a limit is exceeded.
func (l *queryMemory) watch(ctx context.Context, held int64) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	all := l.set(held)
	switch q := l.runner; {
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

// hold finishes a query. From then on, the account covers only the result, or nothing after an
// error.
func (l *queryMemory) hold(ctx context.Context, a *engine.Answer, err error) (*HeldAnswer, error) {
	if err == nil {
		if err = l.watch(ctx, a.Size()); err != nil {
			a.Close()
		}
	}
	if err != nil {
		l.set(0)
		return nil, err
	}
	return &HeldAnswer{Answer: a, memory: l}, nil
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
	a, err := recoverQuery(func() (*engine.Answer, error) { return f.Find(p) })
	if a == nil && err == nil {
		return nil, nil
	}
	return (&queryMemory{runner: q}).hold(ctx, a, err)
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
		l := &queryMemory{runner: q}
		a, err := recoverQuery(func() (*engine.Answer, error) {
			return query(func(held int64) error { return l.watch(ctx, held) })
		})
		held, err := l.hold(ctx, a, err)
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
func recoverQuery(f func() (*engine.Answer, error)) (a *engine.Answer, err error) {
	defer func() {
		if r := recover(); r != nil {
			a, err = nil, fmt.Errorf("a query has failed: %v\n%s", r, debug.Stack())
		}
	}()
	return f()
}

// MemoryInUse returns the number of bytes that all queries hold.
func (q *QueryRunner) MemoryInUse() int64 { return q.held.Load() }

// Wait returns when no query is running.
func (q *QueryRunner) Wait() { q.running.Wait() }
