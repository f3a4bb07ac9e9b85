package submit

import (
	"context"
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

// Chain is what a Submitter needs of CometBFT.
type Chain interface {
	SubmitTx(ctx context.Context, raw []byte) (code uint32, log string, err error)
	// Results returns what became of the transactions of a committed block, unless this node does not
	// keep that.
	Results(height int64) (did []*abci.ExecTxResult, kept bool, err error)
	// Block returns a committed block.
	Block(height int64) (*types.Block, error)
	// CatchingUp reports whether the network has blocks that this node fetches first.
	CatchingUp() bool
}

// Submitter takes transactions into the network and tells their fate.
type Submitter struct {
	app   *app.App
	hub   *Hub
	chain Chain
	since atomic.Uint64 // height at which the node had all blocks for the first time; 0: not yet

	release chan struct{} // has one token when waiting batches may have become next
}

// New returns a Submitter for a node's application, whose blocks h is told of.
func New(a *app.App, h *Hub, c Chain) *Submitter {
	return &Submitter{app: a, hub: h, chain: c, release: make(chan struct{}, 1)}
}

// Submit hands a transaction to the network and returns what the block that decides it did. A
// rejection at the door comes back as a result too, and so does the end of its validity. When ctx
// ends first, the outcome is unknown.
func (s *Submitter) Submit(ctx context.Context, raw []byte) (app.TxResult, error) {
	fate, forget, err := s.post(ctx, raw)
	if err != nil {
		return app.TxResult{}, err
	}
	defer forget()
	select {
	case r := <-fate:
		return r, nil
	case <-ctx.Done():
		return app.TxResult{}, ctx.Err()
	}
}

// post hands a transaction to the network and returns where its fate will come. forget must be
// called.
func (s *Submitter) post(ctx context.Context, raw []byte) (
	fate <-chan app.TxResult, forget func(), err error,
) {
	offered, err := s.app.Offer(raw)
	if rej := tx.AsReject(err); rej != nil {
		return known(app.TxResult{Hash: offered.Hash, Rejected: rej})
	}
	if err != nil {
		return nil, nil, err
	}
	if offered.Resend != nil {
		return known(*offered.Resend)
	}
	fate, forget = s.hub.expect(offered.Hash, offered.Until)
	if offered.Waiting {
		return fate, forget, nil
	}
	rej, err := s.pass(ctx, raw)
	if err != nil || rej != nil {
		forget()
	}
	if err != nil {
		return nil, nil, err
	}
	if rej != nil {
		return known(app.TxResult{Hash: offered.Hash, Rejected: rej})
	}
	s.wake()
	return fate, forget, nil
}

// known is a fate that needs no block.
func known(r app.TxResult) (fate <-chan app.TxResult, forget func(), err error) {
	c := make(chan app.TxResult, 1)
	c <- r
	return c, func() {}, nil
}

// pass puts a transaction into the node's pool. One that the pool holds already is fine: its fate
// is being waited for. The pool looks at its own limits before it asks the application.
func (s *Submitter) pass(ctx context.Context, raw []byte) (*tx.Reject, error) {
	code, log, err := s.chain.SubmitTx(ctx, raw)
	if errors.Is(err, mempool.ErrTxInCache) {
		return nil, nil
	}
	if full, ok := errors.AsType[mempool.ErrMempoolIsFull](err); ok {
		return tx.Rejectf(tx.CodePoolFull, "the pool of this node is full: %d transactions, %d bytes",
			full.NumTxs, full.TxsBytes), nil
	}
	if long, ok := errors.AsType[mempool.ErrTxTooLarge](err); ok {
		return tx.Rejectf(tx.CodeTooLarge, "the transaction has %d bytes, more than %d",
			long.Actual, long.Max), nil
	}
	if err != nil {
		return nil, fmt.Errorf("the pool: %w", err)
	}
	if code != 0 {
		info, _ := tx.Info(code)
		return &tx.Reject{
			Code: code, SQLState: info.SQLState, Message: strings.TrimPrefix(log, info.SQLState+": "),
		}, nil
	}
	return nil, nil
}

// wake asks for a look at the batches that wait for their predecessors.
func (s *Submitter) wake() {
	select {
	case s.release <- struct{}{}:
	default:
	}
}

// Run passes on what has waited for its predecessors, until ctx ends.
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
			_, err = s.pass(ctx, raw)
		}
		if len(txs) > 0 {
			s.wake() // the next ones may be next now
		}
	}
}
