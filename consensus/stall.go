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

// slowBlock is how long a block may execute before it is logged, and the interval at which the
// message repeats.
const slowBlock = 10 * time.Second

// StallMonitor logs the transaction at which block execution fails, for the operators of a halted
// network. It only observes, and never changes the outcome of a block.
//
// A block can fail in three ways. Each is logged with the height and the transaction's index and
// hash:
//
//   - It panics or returns an error. This is logged as the failure propagates.
//   - It never finishes. A timer logs this repeatedly.
//   - It kills the process, by running out of memory or stack. Nothing can be logged then, so the
//     next start logs each transaction of the interrupted block before executing it.
type StallMonitor struct {
	log         *slog.Logger
	slow        time.Duration
	interrupted int64 // height of the block that the last run did not finish, or 0

	block atomic.Pointer[abci.RequestFinalizeBlock] // the block being executed, or nil
	tx    atomic.Pointer[[]byte]                    // points to nil outside a transaction
}

// NewStallMonitor returns a StallMonitor that writes to log.
func NewStallMonitor(log *slog.Logger) *StallMonitor {
	return &StallMonitor{log: log, slow: slowBlock}
}

// Interrupted records the height of a stored block whose execution never finished. It must be
// called before any block is executed.
func (m *StallMonitor) Interrupted(height int64) { m.interrupted = height }

// Executing is called by the application with each transaction before executing it, and with nil
// afterwards.
func (m *StallMonitor) Executing(raw []byte) {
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

// position returns log attributes that identify the block and its current transaction.
func (m *StallMonitor) position(r *abci.RequestFinalizeBlock) []any {
	raw := *m.tx.Load()
	if raw == nil {
		return []any{"height", r.Height, "transaction", "none"}
	}
	index := slices.IndexFunc(r.Txs, func(o []byte) bool { return bytes.Equal(o, raw) })
	hash := fmt.Sprintf("%x", sha256.Sum256(raw))
	return []any{"height", r.Height, "transaction", index, "hash", hash}
}

// Watch wraps app so that the monitor observes its blocks.
func (m *StallMonitor) Watch(app abci.Application) abci.Application { return &stallApp{app, m} }

type stallApp struct {
	abci.Application
	*StallMonitor
}

// FinalizeBlock implements abci.Application.
func (w *stallApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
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
	defer func() { // no recover here, so a panic keeps its stack trace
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

// report logs a slow block repeatedly until ended is closed.
func (m *StallMonitor) report(
	r *abci.RequestFinalizeBlock, began time.Time, ended <-chan struct{},
) {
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
