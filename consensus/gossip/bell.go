package gossip

import (
	"bytes"
	"context"
	"errors"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/mempool"
)

// bell is in CometBFT's pool while a transaction waits. It is never sent and never proposed.
var bell = []byte("weir: transactions are waiting")

// codeRefused is that of CheckTx where the pool refuses, and not the application.
const codeRefused = 1

// ring makes CometBFT begin a block if a transaction waits. It must not be called with the door, or
// from a call of CometBFT, which holds the lock of its pool.
func (p *Pool) ring() {
	if p.silent() {
		_ = p.bell.CheckTx(bell, nil, mempool.TxInfo{}) // a pool that is full begins blocks anyway
	}
}

// silent reports whether a transaction waits and CometBFT does not know.
func (p *Pool) silent() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.order) > 0 && !p.rung
}

// CheckTx implements abci.Application for CometBFT's pool: for the bell, and what its RPC takes.
func (p *Pool) CheckTx(ctx context.Context, r *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	if bytes.Equal(r.Tx, bell) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.rung = len(p.order) > 0
		return verdict(p.rung, "no transaction is waiting"), nil
	}
	if _, e := p.find(r.Tx); e != nil || r.Type == abci.CheckTxType_Recheck {
		return verdict(e != nil, "the transaction is no longer in the pool"), nil
	}
	res, err := p.enter(ctx, r.Tx, "")
	if _, full := errors.AsType[mempool.ErrMempoolIsFull](err); full ||
		errors.Is(err, mempool.ErrTxInCache) {
		return verdict(false, err.Error()), nil
	}
	return res, err
}

func verdict(ok bool, why string) *abci.ResponseCheckTx {
	if ok {
		return &abci.ResponseCheckTx{}
	}
	return &abci.ResponseCheckTx{Code: codeRefused, Codespace: "pool", Log: why}
}
