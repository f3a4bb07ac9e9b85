package consensus

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
)

// FORMER PACKAGE stall names in the log the transaction at which a block does not get executed, for
// the operators of a halted network.
//
// A block can fail in three ways, and each gets a line with height, transaction index and hash:
//
//   - It panics or returns an error. The line is written as the failure passes.
//   - It does not end. A timer writes the line, again and again.
//   - It kills the process: out of memory, stack overflow. Nothing can be written then, so the next
//     start announces each transaction of the interrupted block before executing it.
//
// The package only observes. It never changes the outcome of a block.

// slowBlock is how long a block may execute before it is logged, and the time between such lines.
const slowBlock = 10 * time.Second

// Monitor follows the execution of blocks.
type Monitor struct {
	log         *slog.Logger
	slow        time.Duration
	interrupted int64 // height of the block that the last run did not finish; 0: none

	block atomic.Pointer[abci.RequestFinalizeBlock] // nil: none is being executed
	tx    atomic.Pointer[[]byte]                    // empty: the block is outside its transactions
}

// NewStall returns a monitor that writes to a log.
func NewStall(log *slog.Logger) *Monitor { return &Monitor{log: log, slow: slowBlock} }

// Interrupted tells the monitor, before any block, of a stored block whose execution never ended.
func (m *Monitor) Interrupted(height int64) { m.interrupted = height }

// Executing is called by the application with each transaction before it executes that, and with
// nil afterwards.
func (m *Monitor) Executing(raw []byte) {
	m.tx.Store(&raw)
	r := m.block.Load()
	switch {
	case r == nil || r.Height != m.interrupted:
	case raw != nil:
		m.log.Warn("executing a transaction of the interrupted block", m.position(r)...)
	default:
		m.log.Warn("executed the transaction", "height", r.Height)
	}
}

// position describes where a block stands, as attributes of a line.
func (m *Monitor) position(r *abci.RequestFinalizeBlock) []any {
	raw := *m.tx.Load()
	if raw == nil {
		return []any{"height", r.Height, "transaction", "none"}
	}
	index := slices.IndexFunc(r.Txs, func(o []byte) bool { return bytes.Equal(o, raw) })
	hash := fmt.Sprintf("%x", sha256.Sum256(raw))
	return []any{"height", r.Height, "transaction", index, "hash", hash}
}

// Watch returns the application with a monitor that sees its blocks.
func (m *Monitor) Watch(app abci.Application) abci.Application { return &stallWatched{app, m} }

type stallWatched struct {
	abci.Application
	*Monitor
}

// FinalizeBlock implements abci.Application.
func (w *stallWatched) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	res *abci.ResponseFinalizeBlock, err error,
) {
	w.tx.Store(new([]byte))
	w.block.Store(r)
	if r.Height == w.interrupted {
		w.log.Warn("executing the block at which the last run was interrupted", "height", r.Height,
			"transactions", len(r.Txs))
	}
	ended := make(chan struct{})
	began := time.Now()
	timer := time.AfterFunc(w.slow, func() { w.report(r, began, ended) })
	defer func() { // it does not recover, so a panic keeps its stack
		timer.Stop()
		close(ended)
		w.block.Store(nil)
		if res == nil {
			w.log.Error("the block could not be executed", w.position(r)...)
		} else if r.Height == w.interrupted {
			w.log.Warn("executed the interrupted block", "height", r.Height)
		}
	}()
	return w.Application.FinalizeBlock(ctx, r)
}

// report logs a slow block until it has ended.
func (m *Monitor) report(r *abci.RequestFinalizeBlock, began time.Time, ended <-chan struct{}) {
	tick := time.NewTicker(m.slow)
	defer tick.Stop()
	for {
		m.log.Warn("the block is still being executed",
			append(m.position(r), "for", time.Since(began).Round(time.Second))...)
		select {
		case <-ended:
			return
		case <-tick.C:
		}
	}
}
