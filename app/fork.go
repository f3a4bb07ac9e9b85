package app

import (
	"errors"
	"maps"

	"weir/app/execute"
	"weir/app/members"
	"weir/app/replicated"
	"weir/internal/invariant"
	"weir/ledger"
	"weir/ledger/layout"
	"weir/stream/engine"
	"weir/stream/state"
)

// ErrInBlock means that the state cannot be forked until the current block has been committed.
var ErrInBlock = errors.New("a block is being executed")

// Fork is a private copy of the replicated state, on which a node can try changes. It shares all
// pages with the real state, and copies those that it writes. Time stands still in its blocks, so
// nothing happens there but what its user does. It belongs to one goroutine.
type Fork struct {
	x        *replicated.State
	led      *ledger.Ledger
	snapshot *replicated.Snapshot
	executor engine.VectorizedExecutor
	release  func()
	written  int64 // bytes that its blocks have added to trees
	states   int64 // bytes of operator state when it was made
}

// Fork forks the state after the newest block. It holds up the next block only while it copies the
// directories of operator states, about a microsecond for a thousand entries. The caller must
// Close the fork.
func (a *App) Fork() (f *Fork, err error) {
	led := a.ledger()
	f = &Fork{executor: a.cfg.Executor, release: led.Hold()}
	defer func(f *Fork) {
		if err != nil {
			f.Close()
		}
	}(f)
	defer replicated.Recover(&err)
	from, saved, used := a.forkStates(led)
	if from == nil {
		return nil, ErrInBlock
	}
	if f.x, err = replicated.LoadSharing(a.cfg.Domain, from.Version, from.Catalog); err != nil {
		return nil, err
	}
	if err := f.x.Engine.RestoreSaved(saved); err != nil {
		return nil, err
	}
	f.x.Weigh()
	f.x.Used, f.led, f.states = used, led.Fork(from.Version), f.stateBytes()
	f.publish()
	return f, nil
}

// forkStates returns the newest snapshot with what the ledger lacks of it, or nil during a block.
func (a *App) forkStates(led *ledger.Ledger) (*Snapshot, *engine.Engine, map[uint32][]int64) {
	a.running.Lock()
	defer a.running.Unlock()
	if a.executed || a.Snapshot() == nil || a.ledger() != led {
		return nil, nil, nil
	}
	packed := led.Packed()
	return a.Snapshot(), a.state.Engine.ForkSaved(func(id engine.StreamID) state.Store {
		return forkStore{packed, a.state.OperatorUnit(id)}
	}), maps.Clone(a.state.Used)
}

// forkStore reads the chunks of an operator that were evicted when a fork was made. Later
// checkpoints have the changes of later blocks, so it keeps to the pages of that time.
type forkStore struct {
	packed *layout.Packed
	unit   ledger.Unit
}

// Read implements state.Store.
func (s forkStore) Read(wants []state.Want, visit func(want int, key, value []byte)) {
	if err := s.packed.Read(s.unit, wants, visit); err != nil {
		invariant.Raise(err)
	}
}

// publish must not give the snapshot the node's column cache, in which the names of the fork's
// relations and versions will mean others.
func (f *Fork) publish() {
	f.snapshot = f.x.Snapshot(f.led.Latest())
	f.snapshot.UseExecutor(f.executor)
}

// Snapshot returns the state after the fork's last block.
func (f *Fork) Snapshot() *Snapshot { return f.snapshot }

// Begin starts the next block, which must be passed to Commit or aborted. A block can be aborted
// only while no trial has been applied to it.
func (f *Fork) Begin() *execute.Block {
	head := members.Head{Height: f.snapshot.Height() + 1, Now: f.snapshot.TimeMicros}
	return execute.Begin(f.x, f.led, head, nil)
}

// Commit finishes a block, which advances backfills as a real one does.
func (f *Fork) Commit(b *execute.Block) error {
	b.Finish()
	f.written += b.SealFork()
	_, err := b.Commit()
	f.publish()
	return err
}

// Bytes estimates the memory that the fork does not share.
func (f *Fork) Bytes() int64 { return f.written + max(0, f.stateBytes()-f.states) }

func (f *Fork) stateBytes() (n int64) {
	f.x.Engine.Operators(func(_ engine.StreamID, r *state.Runs) {
		_, bytes := r.Size()
		n += int64(bytes)
	})
	return n
}

// Close lets the node prune the pages that the fork may read.
func (f *Fork) Close() { f.release() }
