package gossip

import (
	"bytes"
	"context"
	"errors"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/mempool"
)

// sentinel is kept in CometBFT's mempool while any transaction is pending. It is never gossiped or
// proposed.
var sentinel = []byte("weir: transactions are waiting")

// codeRefused is the CheckTx code for a rejection by the pool rather than by the application.
const codeRefused = 1

// wake adds the sentinel if a transaction is pending, so that CometBFT starts a block. It must not
// be called with the admission lock held, nor from a CometBFT callback, which holds the lock of
// CometBFT's mempool.
func (p *Pool) wake() {
	if p.needsSentinel() {
		_ = p.cometPool.CheckTx(sentinel, nil, mempool.TxInfo{}) // a full mempool starts blocks anyway
	}
}

// needsSentinel reports whether a transaction is pending and the sentinel is not in CometBFT's
// mempool.
func (p *Pool) needsSentinel() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.order) > 0 && !p.hasSentinel
}

// CheckTx implements abci.Application for CometBFT's mempool, which checks the sentinel and the
// transactions submitted through CometBFT's RPC.
func (p *Pool) CheckTx(ctx context.Context, r *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	if bytes.Equal(r.Tx, sentinel) {
		p.mu.Lock()
		defer p.mu.Unlock()
		// CometBFT looks for a duplicate and inserts in two steps. It could never remove a second copy,
		// and each recheck would wait for that until recheck_timeout.
		if p.hasSentinel && r.Type == abci.CheckTxType_New {
			return checkResult(false, "the mempool has the sentinel"), nil
		}
		p.hasSentinel = len(p.order) > 0
		return checkResult(p.hasSentinel, "no transaction is waiting"), nil
	}
	if _, e := p.find(r.Tx); e != nil || r.Type == abci.CheckTxType_Recheck {
		return checkResult(e != nil, "the transaction is no longer in the pool"), nil
	}
	res, err := p.enter(ctx, r.Tx, "")
	if _, full := errors.AsType[mempool.ErrMempoolIsFull](err); full ||
		errors.Is(err, mempool.ErrTxInCache) {
		return checkResult(false, err.Error()), nil
	}
	return res, err
}

func checkResult(ok bool, why string) *abci.ResponseCheckTx {
	if ok {
		return &abci.ResponseCheckTx{}
	}
	return &abci.ResponseCheckTx{Code: codeRefused, Codespace: "pool", Log: why}
}
