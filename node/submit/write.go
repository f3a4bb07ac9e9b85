package submit

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/node/hold"
	"weir/stream/value"
)

// CommitWait is how long a write waits for its verdict, unless it says otherwise.
const CommitWait = 30 * time.Second

// Write is what one session changes, all or nothing: rows of streams, each stream at most once, and
// then statements.
type Write struct {
	Role       string
	Rows       []Rows
	Statements []string
	Paths      [][]string     // along which the names of each are looked up; nil: that of the role
	Wait       time.Duration  // for the verdict; 0: CommitWait
	Number     uint64         // that Gateway.Number gave it; 0: each of its bodies has one
	Numbers    [][]tx.Numbers // that each statement brings; nil: none does
	Lease      *tx.Numbers    // it does nothing but take so many from a sequence; nil: no lease
	Ahead      *Ahead         // of statements that have run before; nil: they have not
	Beside     tx.Beside      // messages, and what becomes of advisory locks
	Part       *tx.Part       // of a load, which is all that it brings; nil: none
}

// Ahead is what a body says of statements whose results a program has seen: see the header's
// format.
type Ahead struct {
	Shown [][]byte // a digest for each statement; empty: whatever it shows will do
	Began int64    // what now() gave
	Found bool     // digests cover the rows that UPDATE and DELETE found, too
	Work  uint64   // that the statements have done
}

// Rows are rows of one stream that a body appends.
type Rows struct {
	Relation, Version uint32 // of the stream, and of its columns
	Cols              []*value.Vec
	N                 int
	Hold              hold.Hold // of a part of a COPY
}

// Undecided is the error of a write that may have been applied, or may yet be.
type Undecided struct {
	Hash  [32]byte // of the transaction that has it
	ID    uint64   // its number, for Gateway.Fate
	Until uint64   // the height after which it does not apply any more
	Wait  time.Duration
}

// Error implements error.
func (u *Undecided) Error() string {
	return fmt.Sprintf("no block included transaction %x within %s", u.Hash, u.Wait)
}

// ErrNotSent is that of a write that no block could take in time, and that none will.
var ErrNotSent = errors.New("the network did not accept the write in time")

// write is a Write on its way. Whoever asked for it waits at done, and may wish that it does not
// happen; whoever signs bodies asks it before each one.
type write struct {
	Write
	size  int         // bytes of its rows
	work  uint64      // declared for its statements; 0: what a body may do that declares none
	alone bool        // shares no body: it has a number, or one that it shared was refused
	done  chan result // has room for one, and gets one

	mu      sync.Mutex
	signed  bool // in a body that may apply
	dropped bool // nobody wants it any more
	hash    [32]byte
	id      uint64
	until   uint64
}

type result struct {
	app.TxResult
	err error
}

// begin takes a write into a body. false: it is not wanted any more, and nobody waits for it.
func (w *write) begin() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.signed = !w.dropped
	return w.signed
}

// in notes the body that a write is in.
func (w *write) in(hash [32]byte, id, until uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.hash, w.id, w.until = hash, id, until
}

// again notes that the body of a write never applies. false: it was dropped meanwhile.
func (w *write) again() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.signed = false
	if w.dropped {
		w.done <- result{err: context.Canceled}
	}
	return !w.dropped
}

// drop wishes that a write does not happen, and reports whether that is certain.
func (w *write) drop() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dropped = true
	return !w.signed
}

// undecided is what is known of a write that is in a body.
func (w *write) undecided(wait time.Duration) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return &Undecided{w.hash, w.id, w.until, wait}
}

// wait returns the verdict. When ctx ends, a write that is in no body never happens, and ctx's
// cause is the error; one that is in a body is waited for on. Time passes only while this process
// runs: one that was stopped first sees the blocks that it has missed.
func (w *write) wait(ctx context.Context, stop <-chan struct{}) (app.TxResult, error) {
	limit := w.Wait
	if limit == 0 {
		limit = CommitWait
	}
	step := min(limit, time.Second)
	ticks := time.NewTicker(step)
	defer ticks.Stop()
	canceled := ctx.Done()
	for left := limit; left > 0; {
		select {
		case r := <-w.done:
			if errors.Is(r.err, context.Canceled) {
				r.err = context.Cause(ctx)
			}
			return r.TxResult, r.err
		case <-canceled:
			if canceled = nil; w.drop() {
				return app.TxResult{}, context.Cause(ctx)
			}
		case <-ticks.C:
			left -= step
		case <-stop:
			left = 0
		}
	}
	if w.drop() {
		return app.TxResult{}, ErrNotSent
	}
	select {
	case r := <-w.done: // just now
		return r.TxResult, r.err
	default:
		return app.TxResult{}, w.undecided(limit)
	}
}

// anew reports whether a refusal is about when or where a body came, not about what it asks for:
// the gateway signs another one, of which no client hears.
func anew(r *app.TxResult) bool {
	if r.Rejected == nil {
		for i := range r.Ops {
			if r.Ops[i].Resend { // of equal rows that a gateway before this one has sent
				return true
			}
		}
		return false
	}
	switch r.Rejected.Code {
	case tx.CodeExpired, tx.CodeNonceUsed, tx.CodeAlreadyRejected, tx.CodeTooManyNonces,
		tx.CodeSeqConflict, tx.CodeSeqTooOld, tx.CodeSeqGap, tx.CodeSeqOverlap,
		tx.CodePreviousMismatch, tx.CodeMixedResend, tx.CodeWaitingFull:
		return true
	}
	return r.Rejected.Crowded()
}
