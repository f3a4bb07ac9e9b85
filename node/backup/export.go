package backup

import (
	"errors"
	"fmt"

	"weir/consensus"
	"weir/ledger"
	"weir/ledger/snapshot"
	"weir/ledger/store"
	"weir/node/home"
)

// export is the contents of one backup, as read from a home.
type export struct {
	home     string
	genesis  *home.Genesis
	kv       *store.Store
	version  *ledger.Version // of the checkpoint
	parts    *ledger.Export  // nil before the first checkpoint
	manifest *snapshot.Manifest
	state    []byte // of consensus, with the blocks after the checkpoint
	changes  *consensus.Changes
}

// withExport calls write while the ledger of a home is open.
func withExport(o Options, write func(*export) (*Result, error)) (_ *Result, err error) {
	x := &export{home: o.Home}
	if x.genesis, err = home.ReadGenesis(o.Home); err != nil {
		return nil, err
	}
	x.kv, err = store.Open(store.Detected, storeName, home.Data(o.Home), store.Options{})
	if store.IsLocked(err) {
		return nil, fmt.Errorf("%s: %w", o.Home, home.ErrRunning)
	}
	if err != nil {
		return nil, fmt.Errorf("opening the ledger's store: %w", err)
	}
	defer func() { err = errors.Join(err, x.kv.Close()) }()
	l, err := ledger.Open(x.kv, ledger.Options{Window: o.Window})
	if err != nil {
		return nil, fmt.Errorf("opening the ledger: %w", err)
	}
	x.version, x.manifest = l.Latest(), &snapshot.Manifest{AppHash: l.AppHash()}
	if l.Durable() > 0 {
		if x.parts, err = l.Exporter().Snapshot(); err != nil {
			return nil, fmt.Errorf("describing the checkpoint: %w", err)
		}
		defer x.parts.Release()
		x.manifest = x.parts.Manifest
	}
	if x.state, err = consensus.ExportState(o.Home, int64(x.manifest.Height)); err != nil {
		return nil, fmt.Errorf("the state of consensus at the checkpoint: %w", err)
	}
	if x.changes, err = consensus.ExportChanges(o.Home); err != nil {
		return nil, fmt.Errorf("the changes of the validator set: %w", err)
	}
	return write(x)
}

// lastBlock returns the height that a node reaches by restoring the backup.
func (x *export) lastBlock() int64 {
	return lastBlockOf(x.state, x.manifest.Height, x.genesis.Initial)
}

// previousCheckpoint returns the latest checkpoint before the backup's own that the ledger or an
// earlier backup has, or 0.
func (x *export) previousCheckpoint(backups []uint64) (previous int64, err error) {
	kept, err := ledger.Checkpoints(x.kv)
	for _, h := range append(kept, backups...) {
		if h < x.manifest.Height {
			previous = max(previous, int64(h))
		}
	}
	return previous, err
}
