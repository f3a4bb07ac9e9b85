package ledger

import (
	"fmt"

	"weir/internal/invariant"
	"weir/ledger/layout"
	"weir/ledger/snapshot"
	"weir/ledger/transfer"
)

// Exporter returns a new snapshot exporter with an empty cache.
func (l *Ledger) Exporter() *transfer.Exporter { return transfer.NewExporter(l.kv, l.pinned) }

// LastErasure returns the height of the last block since Open that erased a payload, or 0. Payloads
// are overwritten in place, so an Exporter from before that block and its snapshots are invalid.
func (l *Ledger) LastErasure() uint64 { return l.erased.Load() }

// pinned returns the last durable checkpoint and a release function. The checkpoint is not pruned
// until it is released.
func (l *Ledger) pinned() (*transfer.Checkpoint, func(), error) {
	for {
		d := l.durable.Load()
		height := d.version.height
		if height == 0 {
			return nil, nil, fmt.Errorf("%w: there is no checkpoint yet", ErrNoUnit)
		}
		l.pins.add(height, 1)
		_, ok, err := l.kv.Get(layout.CheckpointKey(height))
		if ok && err == nil {
			return d.stored(), func() { l.pins.add(height, -1) }, nil
		}
		l.pins.add(height, -1) // pruned before it was pinned, so a newer one exists
		if err != nil {
			return nil, nil, err
		}
	}
}

func (d *durable) stored() *transfer.Checkpoint {
	v := d.version
	return &transfer.Checkpoint{
		Height: v.height, Time: v.time, Top: v.top, Contents: v.contents, States: d.states,
	}
}

// Restore starts restoring a snapshot whose manifest the caller has verified. No block may be open,
// and none may be started afterwards.
//
// Errors: snapshot.ErrInvalid if the ledger is at or above the snapshot's height, or if the
// application rejects the contents; ErrCorrupt; errors of the store.
func (l *Ledger) Restore(m *snapshot.Manifest, leaves snapshot.Leaves) (*transfer.Restore, error) {
	invariant.Check(!l.writing, "a block is open")
	l.writing = true
	if err := l.Wait(); err != nil {
		return nil, err
	}
	if m.Height <= l.Durable() {
		return nil, fmt.Errorf("%w: %w: a snapshot of height %d for a ledger at %d",
			snapshot.ErrInvalid, snapshot.ErrManifest, m.Height, l.Durable())
	}
	if err := cutAbove(l.kv, l.Durable()); err != nil { // remove the remains of an interrupted Restore
		return nil, err
	}
	return transfer.Begin(m, leaves, l.opener(), l.durable.Load().stored(), l.batchSize)
}
