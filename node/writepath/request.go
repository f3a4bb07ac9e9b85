package writepath

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"weir/node/session"
)

// CommitWait is how long a request waits for its outcome if session.Write.Wait is zero.
const CommitWait = 30 * time.Second

// Request is a write whose outcome, of type R, is not known yet. The session blocks in Await. The
// sender calls Begin before it signs each transaction for the write, and afterwards Finish or
// Retry.
type Request[R any] struct {
	entry
	done chan outcome[R] // buffered; receives at most one value

	mu       sync.Mutex
	inFlight bool // part of a transaction that is being signed or may still be applied
	canceled bool // the session no longer wants the write
	signed   SignedTx
}

// entry is the part of a Request by which a Batcher groups it with others.
type entry struct {
	session.Write
	// Alone prevents the request from sharing a transaction. The sender may change it only while the
	// request is not queued.
	Alone bool
	size  int // of the encoded rows, in bytes
}

type outcome[R any] struct {
	value R
	err   error
}

// SignedTx identifies the transaction that carries a request.
type SignedTx struct {
	Hash  [32]byte
	ID    uint64 // 0 if no transaction has been signed yet
	Until uint64 // the last height at which it can be applied
}

// Pending is implemented by *Request and by the types in which senders embed it.
type Pending interface {
	Begin() bool
	Retry() bool
	isCanceled() bool
	queueEntry() *entry
}

// NewRequest returns a request for w.
func NewRequest[R any](w session.Write) *Request[R] {
	return &Request[R]{entry: entry{Write: w}, done: make(chan outcome[R], 1)}
}

func (r *Request[R]) queueEntry() *entry { return &r.entry }

// Begin marks the request as in flight. It returns false if the request was cancelled, in which
// case the sender must discard it.
func (r *Request[R]) Begin() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.inFlight = !r.canceled
	return r.inFlight
}

// Signed records the transaction that carries the request.
func (r *Request[R]) Signed(t SignedTx) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.signed = t
}

// Retry records that the request's transaction can never be applied, and reports whether the sender
// should sign another. If the request was cancelled while in flight, Retry finishes it.
func (r *Request[R]) Retry() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.inFlight, r.signed = false, SignedTx{}
	if r.canceled {
		r.Fail(context.Canceled)
	}
	return !r.canceled
}

// Finish passes the outcome to Await. It must be called at most once, and does not block.
func (r *Request[R]) Finish(value R, err error) { r.done <- outcome[R]{value, err} }

// Fail finishes the request with an error and no value.
func (r *Request[R]) Fail(err error) { r.done <- outcome[R]{err: err} }

// cancel prevents further transactions for the request. It returns true if none is in flight, so
// that the write is certain not to be applied.
func (r *Request[R]) cancel() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.canceled = true
	return !r.inFlight
}

func (r *Request[R]) isCanceled() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.canceled
}

// Await returns the outcome of the request. If ctx ends while no transaction is in flight, the
// write is never applied and Await returns the cause of ctx; otherwise it keeps waiting for that
// transaction. When the time limit passes or stop is closed, the error is ErrNotSent or an
// *UndecidedError.
//
// The limit is counted down in steps of a second, so a process that was suspended can read the
// blocks that it missed before it gives up.
func (r *Request[R]) Await(ctx context.Context, stop <-chan struct{}) (value R, err error) {
	limit := cmp.Or(r.Wait, CommitWait)
	timer := time.NewTimer(min(limit, time.Second))
	defer timer.Stop()
	canceled := ctx.Done()
	for left := limit; left > 0; {
		select {
		case o := <-r.done:
			if errors.Is(o.err, context.Canceled) && ctx.Err() != nil {
				o.err = context.Cause(ctx)
			}
			return o.value, o.err
		case <-canceled:
			if canceled = nil; r.cancel() {
				return value, context.Cause(ctx)
			}
		case <-timer.C:
			left -= time.Second
			timer.Reset(min(left, time.Second))
		case <-stop:
			left = 0
		}
	}
	if r.cancel() {
		return value, ErrNotSent
	}
	select {
	case o := <-r.done:
		return o.value, o.err
	default:
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return value, &UndecidedError{r.signed, limit}
}

// AwaitLate waits for the outcome of a request for which Await has returned an *UndecidedError. It
// returns false if stop is closed first.
func (r *Request[R]) AwaitLate(stop <-chan struct{}) bool {
	select {
	case <-r.done:
		return true
	case <-stop:
		return false
	}
}

// BeginAll calls Begin on each request, and returns those that are now in flight.
func BeginAll[P Pending](requests []P) []P {
	return slices.DeleteFunc(slices.Clone(requests), func(p P) bool { return !p.Begin() })
}

// RetryAll calls Retry on each request, and returns those that should be signed again.
func RetryAll[P Pending](requests []P) []P {
	return slices.DeleteFunc(slices.Clone(requests), func(p P) bool { return !p.Retry() })
}
