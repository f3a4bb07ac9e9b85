package memory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"weir/node/pgwire"
)

// Pool limits the memory of requests. The zero value has no limits, and neither has a nil Pool.
type Pool struct {
	Each, All int64 // limits in bytes for one request and for all together; 0 means none
	// Ceiling, if set, returns a limit for the whole process that may be below the Go runtime's.
	Ceiling func() int64
	// Shared, if set, is the pool that opens all accounts in place of this one.
	Shared *Pool

	held atomic.Int64

	mu      sync.Mutex
	running []*Account // those that can be cancelled, oldest first
	pressure
}

// InUse returns the number of bytes that all requests hold.
func (p *Pool) InUse() int64 { return p.held.Load() }

// Account is the memory of one request. Its methods must not be called concurrently, except for
// Close. A nil Account allows everything.
type Account struct {
	pool *Pool
	held atomic.Int64
	// pending is the last growth, which may not have been allocated yet. See pressure.
	pending atomic.Int64
	bounded bool // see Step

	// These matter between Start and Stop.
	liveAtStart int64
	cancelled   atomic.Bool
	stopped     chan struct{}
}

// Open returns an empty account.
func (p *Pool) Open() *Account {
	if p == nil {
		return nil
	}
	return &Account{pool: cmp.Or(p.Shared, p)}
}

// Start is Open for a request that calls Set regularly, and can therefore be cancelled. It must be
// followed by Stop or Close.
func (p *Pool) Start() *Account {
	a := p.Open()
	if a == nil {
		return nil
	}
	p = a.pool
	// With a stale sample, the request would be blamed for what grew while the node had no requests.
	if p.All != 0 && int64(time.Since(epoch)) >= p.nextSample.Load() {
		p.headroom()
	}
	a.liveAtStart, a.stopped = p.live.Load(), make(chan struct{})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = append(p.running, a)
	return a
}

// Set records that the request holds, or is about to allocate, a total of the given size. It
// returns an error, and records nothing, if ctx is done, a limit would be exceeded, or the pool has
// cancelled the request.
func (a *Account) Set(ctx context.Context, bytes int64) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if a == nil {
		return nil
	}
	p, growth := a.pool, bytes-a.held.Load()
	a.settle()
	switch {
	case a.cancelled.Load():
		return errCancelled
	case p.Each > 0 && bytes > p.Each && !a.bounded:
		return &pgwire.Error{
			SQLState: "54000",
			Message:  fmt.Sprintf("the query needs more than %d MiB of memory", p.Each>>20),
			Hint:     "Ask for fewer rows or columns, or raise query_mib in the node's weir.toml.",
		}
	case !a.take(growth):
		return p.exhausted()
	}
	a.held.Add(growth)
	return p.relieve(ctx, a, growth)
}

// take adds to the total unless that would exceed All. A bounded request is not refused while no
// other holds anything.
func (a *Account) take(bytes int64) bool {
	p := a.pool
	for {
		held := p.held.Load()
		if p.All > 0 && bytes > 0 && held+bytes > p.All && !(a.bounded && held == a.held.Load()) {
			return false
		}
		if p.held.CompareAndSwap(held, held+bytes) {
			return true
		}
	}
}

func (p *Pool) exhausted() error {
	return &pgwire.Error{
		SQLState: "53200",
		Message:  fmt.Sprintf("all running queries together need more than %d MiB of memory", p.All>>20),
		Hint:     "Try again later, or raise queries_mib in the node's weir.toml.",
	}
}

// AcquireWait is how long Acquire waits for other requests to free memory.
const AcquireWait = 10 * time.Second

// Acquire returns an account of the given size, for a request with a fixed limit of its own, to
// which Each does not apply. Since the size is the worst case, it waits rather than fails if the
// pool is full. It fails with 53200 after AcquireWait.
func (p *Pool) Acquire(ctx context.Context, bytes int64) (*Account, error) {
	const poll = 5 * time.Millisecond
	a := p.Open()
	if a == nil {
		return nil, nil
	}
	p, a.bounded = a.pool, true
	for deadline := time.Now().Add(AcquireWait); !a.take(bytes); time.Sleep(poll) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if time.Now().After(deadline) {
			return nil, p.exhausted()
		}
	}
	a.held.Store(bytes)
	if err := p.relieve(ctx, a, bytes); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

// Shrink lowers the account to the given size, if it is larger.
func (a *Account) Shrink(bytes int64) {
	if a != nil && bytes < a.held.Load() {
		a.pool.held.Add(bytes - a.held.Swap(bytes))
	}
}

// Stop records that the request no longer computes, though it may still hold its result.
func (a *Account) Stop() {
	if a == nil {
		return
	}
	if a.settle(); a.stopped == nil {
		return
	}
	p := a.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.Index(p.running, a); i >= 0 {
		p.running = slices.Delete(p.running, i, i+1)
		close(a.stopped)
	}
}

// Close releases the account. It may be called more than once.
func (a *Account) Close() {
	a.Shrink(0)
	a.Stop()
}

// CloseAfter stops the account, and closes it when ctx is done. It is for a result that an HTTP
// handler has yet to send, whose context ends with the response.
func (a *Account) CloseAfter(ctx context.Context) {
	if a.Stop(); a == nil || ctx.Done() == nil {
		a.Close()
		return
	}
	context.AfterFunc(ctx, a.Close)
}
