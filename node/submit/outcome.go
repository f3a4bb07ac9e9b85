package submit

import (
	"bytes"
	"context"
	"errors"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/tx"
)

// Executed is a call in the block that has applied it, or rejected it for good.
type Executed struct {
	Raw     []byte // as the block has it; a signature may differ from that of the request
	Height  int64
	Results []*abci.ExecTxResult // of the whole block
	Index   int
}

// ErrPruned means that a call may have been executed in a block that this node does not retain.
var ErrPruned = errors.New("this node does not retain the blocks that may have executed the call")

// recentBlocks is the number of blocks that a search reads without waiting for other searches. A
// call that has just been executed is among them.
const recentBlocks = 8

// Call submits a call whose signature is valid, unless a block has executed it, and returns that
// execution. A *tx.Reject means that there has been none; with tx.CodeExpired, there never will be.
func (s *Submitter) Call(ctx context.Context, t *tx.Tx) (*Executed, error) {
	r, err := s.Submit(ctx, t.Raw)
	if err != nil {
		return nil, err
	}
	if r.Rejected != nil && r.Rejected.Code == tx.CodePoolFull {
		return nil, r.Rejected // clients try again
	}
	// Even a refusal can be due to the call itself, if that has used up a quota or replaced its key.
	snap, until := s.app.Snapshot(), int64(t.Header.GetValidUntil())
	ahead := max(snap.TxLimits().ValidUntilAhead, tx.DefaultLimits().ValidUntilAhead)
	first, last := max(until-int64(ahead), 1), min(until, max(snap.Height(), s.hub.Height()))
	if r.Rejected == nil {
		first, last = r.Ops[0].Height, r.Ops[0].Height
	}
	found, complete, err := s.findCall(ctx, t, first, last)
	switch {
	case found != nil || err != nil:
		return found, err
	case r.Rejected == nil, !complete && mayHideCall(r.Rejected):
		return nil, ErrPruned
	}
	return nil, r.Rejected
}

// mayHideCall reports whether a refusal suggests that a block has executed the call, or would be
// taken as proof that none has.
func mayHideCall(rej *tx.Reject) bool {
	return rej.Code == tx.CodeExpired || rej.Code == tx.CodeAlreadyRejected
}

// findCall searches blocks for the outcome of a call, newest first. complete reports whether this
// node retains all of them.
func (s *Submitter) findCall(ctx context.Context, t *tx.Tx, first, last int64) (
	found *Executed, complete bool, err error,
) {
	nonce := app.NonceInfo(t.Header.GetNonce())
	for h := last; h >= first; h-- {
		if last-h == recentBlocks {
			select {
			case s.searching <- struct{}{}:
				defer func() { <-s.searching }()
			case <-ctx.Done():
			}
		}
		if ctx.Err() != nil {
			return nil, false, ctx.Err()
		}
		results, kept, err := s.chain.Results(h)
		if err != nil || !kept {
			return nil, false, err
		}
		for i, r := range results {
			if r.Info != nonce || len(r.Data) == 0 {
				continue
			}
			if raw, err := s.sameBody(t, r, h, i); raw != nil || err != nil {
				return &Executed{raw, h, results, i}, true, err
			}
		}
	}
	return nil, true, nil
}

// sameBody returns transaction i of a block, whose result is r, if it has the body of t.
func (s *Submitter) sameBody(t *tx.Tx, r *abci.ExecTxResult, height int64, i int) ([]byte, error) {
	if bytes.HasPrefix(r.Data, t.Hash[:]) {
		return t.Raw, nil
	}
	b, err := s.chain.Block(height)
	if err != nil {
		return nil, err
	}
	// A call has no payloads, so it ends with its header, which begins with the signer.
	if raw := b.Txs[i]; len(raw) == len(t.Raw) && bytes.HasSuffix(raw, t.HeaderBytes()) {
		return raw, nil
	}
	return nil, nil
}
