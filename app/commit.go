package app

import (
	"context"
	"fmt"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/internal/invariant"
	"weir/internal/stages"
)

// Commit publishes the executed block to readers and acknowledges it. Only a block with a
// checkpoint writes anything; CometBFT has the block itself on disk already.
func (a *App) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	b := a.pending
	invariant.Check(b != nil, "Commit without a block")
	a.pending = nil
	task := b.Task()
	task.Resume()
	task.Enter(stages.Commit)
	did := b.Summary()
	if err := a.saveDroppedErasures(did.Height); err != nil {
		return nil, fmt.Errorf("committing block %d: %w", did.Height, err)
	}
	v, err := b.Commit()
	if err != nil {
		return nil, fmt.Errorf("committing block %d: %w", did.Height, err)
	}
	s := a.state.Snapshot(v)
	a.publish(s)
	if err := a.advancePool(s, did.Txs); err != nil {
		return nil, fmt.Errorf("advancing the pool: %w", err)
	}
	a.offerSnapshot()
	if a.cfg.OnCommit != nil {
		a.cfg.OnCommit(did)
	}
	a.running.Lock()
	if !a.postponeEviction(did) {
		a.evict()
	}
	a.executed = false
	a.running.Unlock()
	low, err := a.retainHeight()
	if a.cfg.OnTimed != nil {
		a.cfg.OnTimed(new(task.Pause()))
	}
	return &abci.ResponseCommit{RetainHeight: low}, err
}

// retainHeight is the lowest block that CometBFT must keep: 0 keeps all. Blocks above the oldest
// kept checkpoint are what a restart, an audit or a rollback executes again; which of those below
// it are still needed, consensus knows. It moves when a checkpoint does, and is this node's own.
func (a *App) retainHeight() (int64, error) {
	durable := a.ledger().Durable()
	if a.cfg.Retain == nil || durable == a.retained {
		return 0, nil
	}
	a.retained = durable
	oldest, err := a.ledger().OldestBlock()
	if err != nil || oldest == 0 {
		return 0, err
	}
	low := a.cfg.Retain(int64(oldest))
	if low > 0 {
		a.low.Store(low)
	}
	return low, nil
}

// KeepsBlocks reports whether this node's CometBFT may keep some block up to a height.
func (a *App) KeepsBlocks(height int64) bool {
	return a.low.Load() <= height
}
