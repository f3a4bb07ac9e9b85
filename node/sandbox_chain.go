package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/registry"
)

// maxSettleBlocks bounds the blocks that a Sandbox makes for one transaction or change of time.
const maxSettleBlocks = 100_000

// sandboxChain takes the place of CometBFT in a Sandbox. It makes blocks at once, and only while
// they have something to do, so every statement finds the background work of the last one done.
type sandboxChain struct {
	app *app.App
	now atomic.Int64 // block time, in Unix microseconds

	mu   sync.Mutex     // held while blocks are made; a session can submit from several goroutines
	last *app.Committed // set by the application's OnCommit

	private *sandboxDatabase // nil for a network
}

// SubmitTx implements submit.Chain. The transaction has been executed when it returns.
func (c *sandboxChain) SubmitTx(ctx context.Context, raw []byte) (uint32, string, error) {
	if rej := c.checkWriter(raw); rej != nil {
		return rej.Code, rej.Error(), nil
	}
	r, err := c.app.CheckTx(ctx, &abci.RequestCheckTx{Tx: raw})
	if err != nil {
		return 0, "", err
	}
	if r.Code != 0 {
		return r.Code, r.Log, nil
	}
	return 0, "", c.settle([][]byte{raw})
}

// PrecheckTx implements submit.Chain.
func (*sandboxChain) PrecheckTx([]byte) error { return nil }

// Results implements submit.Chain.
func (*sandboxChain) Results(int64) ([]*abci.ExecTxResult, bool, error) { return nil, false, nil }

// Block implements submit.Chain.
func (*sandboxChain) Block(int64) (*types.Block, error) {
	return nil, errors.New("a test network keeps no blocks")
}

// CatchingUp implements submit.Chain.
func (*sandboxChain) CatchingUp() bool { return false }

// settle executes transactions, and makes blocks until one is idle.
func (c *sandboxChain) settle(txs [][]byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for range maxSettleBlocks {
		if err := c.block(txs); err != nil || c.last.Idle {
			return err
		}
		txs = nil
	}
	return fmt.Errorf("the test network is still busy after %d blocks", maxSettleBlocks)
}

func (c *sandboxChain) emptyBlock() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.block(nil)
}

func (c *sandboxChain) block(txs [][]byte) error {
	ctx, height := context.Background(), int64(1)
	if s := c.app.Snapshot(); s != nil {
		height = s.Height() + 1
	}
	hash := sha256.Sum256(fmt.Append(nil, height))
	var news *registry.News
	if d := c.private; d != nil {
		if news = d.news; !d.told { // forks share d only afterwards
			rest := *news // links need its signers in each block
			rest.Changes = nil
			d.news, d.told = &rest, true
		}
	}
	if _, _, err := c.app.FinalizeDerived(&abci.RequestFinalizeBlock{
		Txs: txs, Height: height, Time: time.UnixMicro(c.now.Load()), Hash: hash[:],
	}, news); err != nil {
		return err
	}
	_, err := c.app.Commit(ctx, &abci.RequestCommit{})
	return err
}
