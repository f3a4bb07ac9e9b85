package submit

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/tx"
)

// Chain is the part of CometBFT that a Submitter needs.
type Chain interface {
	SubmitTx(ctx context.Context, raw []byte) (code uint32, log string, err error)
	// PrecheckTx returns mempool.ErrMempoolIsFull if SubmitTx would, without verifying raw.
	PrecheckTx(raw []byte) error
	// Results returns the results of the transactions in a committed block. kept is false if this node
	// does not retain them.
	Results(height int64) (results []*abci.ExecTxResult, kept bool, err error)
	// Block returns a committed block.
	Block(height int64) (*types.Block, error)
	// CatchingUp reports whether the node is still fetching blocks from its peers.
	CatchingUp() bool
}

// Submitter submits transactions to the network and reports their results.
type Submitter struct {
	app   *app.App
	hub   *Hub
	chain Chain
	since atomic.Uint64 // the height at which the node first caught up, or 0 if it has not

	admission *admission
	release   chan struct{} // signalled when out-of-order batches may have become ready
	searching chan struct{} // holds a token while old blocks are searched
}

// New returns a Submitter for a node's application. h must receive the application's committed
// blocks.
func New(a *app.App, h *Hub, c Chain) *Submitter {
	return &Submitter{
		app: a, hub: h, chain: c, release: make(chan struct{}, 1), searching: make(chan struct{}, 1),
		admission: newAdmission(h.Height),
	}
}

// Submit submits a transaction and returns its result once a block has decided it. Rejection at
// admission and expiry are also returned as results. If ctx ends first, the outcome is unknown.
func (s *Submitter) Submit(ctx context.Context, raw []byte) (app.TxResult, error) {
	place, rej := s.ticketFor(raw)
	if rej != nil {
		return app.TxResult{Rejected: rej}, nil
	}
	if place != nil && !s.admission.enter(ctx, place, QueueWait) {
		return app.TxResult{Rejected: overloaded()}, nil
	}
	committed := false
	defer func() { s.admission.leave(place, committed) }()
	result, forget, err := s.postAdmitted(ctx, raw, place)
	if err != nil {
		return app.TxResult{}, err
	}
	defer forget()
	select {
	case r := <-result:
		committed = r.Rejected == nil && !retryable(&r)
		return r, nil
	case <-ctx.Done():
		return app.TxResult{}, ctx.Err()
	}
}

// ticketFor returns the ticket that a transaction needs, or nil if it adds nothing to the mempool,
// because it is there already or is malformed. The header is not verified yet, but a forged one
// holds its place only until it is. A group is refused, since a receipt could not say which of its
// statements have failed.
func (s *Submitter) ticketFor(raw []byte) (*ticket, *tx.Reject) {
	snap := s.app.Snapshot()
	if snap == nil || s.chain.PrecheckTx(raw) != nil {
		return nil, nil
	}
	t, err := tx.Peek(raw, snap.TxLimits())
	if err != nil {
		return nil, nil
	}
	if t.Header.GetGroup() {
		return nil, tx.Rejectf(tx.CodeMalformed,
			"only the gateway of a node can send a group: sign each statement by itself")
	}
	place := &ticket{key: flowKey{role: t.Header.GetRole()}, share: shareOf(snap, t.Size())}
	if !t.Size().Small() {
		place.key.kind = bulkFlow
	}
	if len(t.Batches) > 0 {
		place.lane, place.key.relation = t.Batches[0].Lane, t.Batches[0].Lane.Relation
	}
	return place, nil
}

func shareOf(snap *app.Snapshot, size tx.Size) int64 {
	p := snap.Params()
	return max(size.Share(uint64(p.BlockBytes), p.BlockWork), tx.WholeBlock/int64(max(p.BlockTxs, 1)))
}

// post submits a transaction of the gateway, whose writes have been admitted, and returns the
// channel on which its result will arrive. The caller must call forget.
func (s *Submitter) post(ctx context.Context, raw []byte) (
	result <-chan app.TxResult, forget func(), err error,
) {
	return s.postAdmitted(ctx, raw, nil)
}

// postAdmitted is post for a transaction that may have a ticket of its own.
func (s *Submitter) postAdmitted(ctx context.Context, raw []byte, place *ticket) (
	result <-chan app.TxResult, forget func(), err error,
) {
	// Producers retry while the mempool is full. Verifying each attempt would starve the blocks.
	if rej := mempoolFull(s.chain.PrecheckTx(raw)); rej != nil {
		return immediateResult(app.TxResult{Rejected: rej})
	}
	offered, err := s.app.Offer(raw)
	if rej := tx.AsReject(err); rej != nil {
		return immediateResult(app.TxResult{Hash: offered.Hash, Rejected: rej})
	}
	if err != nil {
		return nil, nil, err
	}
	if offered.Resend != nil {
		return immediateResult(*offered.Resend)
	}
	result, forget = s.hub.expect(offered.Hash, offered.Until)
	if offered.Waiting {
		s.admission.park(place, offered.Hash)
		return result, forget, nil
	}
	rej, err := s.addToMempool(ctx, raw)
	if err != nil || rej != nil {
		forget()
	}
	if err != nil {
		return nil, nil, err
	}
	if rej != nil {
		// A block may have applied another copy since the offer.
		if applied := s.app.Applied(raw); applied != nil {
			return immediateResult(*applied)
		}
		return immediateResult(app.TxResult{Hash: offered.Hash, Rejected: rej})
	}
	s.wake()
	return result, forget, nil
}

// immediateResult returns the values of post for a result that is known without a block.
func immediateResult(r app.TxResult) (result <-chan app.TxResult, forget func(), err error) {
	c := make(chan app.TxResult, 1)
	c <- r
	return c, func() {}, nil
}

// addToMempool adds a transaction to the node's mempool. A duplicate is not an error, because the
// caller waits for the result of the copy that is already there. The mempool checks its own limits
// before it calls the application.
func (s *Submitter) addToMempool(ctx context.Context, raw []byte) (*tx.Reject, error) {
	code, log, err := s.chain.SubmitTx(ctx, raw)
	if errors.Is(err, mempool.ErrTxInCache) {
		return nil, nil
	}
	if rej := mempoolFull(err); rej != nil {
		return rej, nil
	}
	if long, ok := errors.AsType[mempool.ErrTxTooLarge](err); ok {
		return tx.Rejectf(tx.CodeTooLarge, "the transaction has %d bytes, more than %d",
			long.Actual, long.Max), nil
	}
	if err != nil {
		return nil, fmt.Errorf("add the transaction to the mempool: %w", err)
	}
	if code != 0 {
		info, _ := tx.Info(code)
		state := info.SQLState
		if code == tx.CodeSQL { // which has none of its own
			state, _, _ = strings.Cut(log, ": ")
		}
		return &tx.Reject{Code: code, SQLState: state, Message: strings.TrimPrefix(log, state+": ")}, nil
	}
	return nil, nil
}

// mempoolFull returns the rejection for mempool.ErrMempoolIsFull, and nil for any other error.
func mempoolFull(err error) *tx.Reject {
	full, ok := errors.AsType[mempool.ErrMempoolIsFull](err)
	if !ok {
		return nil
	}
	rej := tx.Rejectf(tx.CodePoolFull, "the mempool of this node is full: %d transactions, %d bytes",
		full.NumTxs, full.TxsBytes)
	rej.Hint = retryHint
	return rej
}

// wake makes Run check the batches that are waiting for their predecessors.
func (s *Submitter) wake() {
	select {
	case s.release <- struct{}{}:
	default:
	}
}

// Run moves batches that arrived out of order to the mempool once their predecessors are there. It
// also records when the node has caught up. It returns when ctx is done.
func (s *Submitter) Run(ctx context.Context) {
	for {
		select {
		case <-s.hub.next():
			if s.since.Load() == 0 && !s.chain.CatchingUp() {
				s.since.Store(uint64(s.hub.Height()))
			}
			continue
		case <-s.release:
		case <-ctx.Done():
			return
		}
		txs, err := s.app.Released()
		for _, raw := range txs {
			if err != nil {
				break
			}
			s.admission.unpark(sha256.Sum256(raw))
			_, err = s.addToMempool(ctx, raw)
		}
		if len(txs) > 0 {
			s.wake() // their successors may now be ready
		}
	}
}
