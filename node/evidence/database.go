package evidence

import (
	"weir/app/registry"
	"weir/app/units"
	"weir/client/api"
	"weir/client/verify/comet"
	ledgercomet "weir/ledger/comet"
)

// Database is what the Prover of a private database needs for its certificates.
type Database struct {
	ID      uint32
	Network *Prover
	// Epoch returns the epoch whose members sign a header.
	Epoch func(height int64) (uint32, error)
}

// certificate proves who signs a header that has its signatures. Those came in a later block of the
// network than its epoch, so the state before the newest has that too, and is already signed.
func (d *Database) certificate(height int64) (*comet.Certificate, error) {
	epoch, err := d.Epoch(height)
	if err != nil {
		return nil, err
	}
	newest := d.Network.App.Snapshot().Height()
	state, err := d.Network.App.SnapshotAt(newest - 1)
	if err != nil {
		return nil, err
	}
	unit := units.System(units.KindAuth)
	c := &comet.Certificate{
		GenesisHash: d.Network.Domain.GenesisHash,
		Database:    *registry.Registry{Overlay: state.Reader(units.KindAuth)}.Epoch(d.ID, epoch),
	}
	if c.Units, err = state.Version.ProveUnits(unit); err != nil {
		return nil, err
	}
	if c.Key, err = state.Version.ProveKey(unit, ledgercomet.EpochKey(d.ID, epoch)); err != nil {
		return nil, err
	}
	c.Network, err = d.Network.chainFromGenesis(newest)
	return c, err
}

// needsNetwork refuses in a private database what only a chain with its own consensus has.
func (p *Prover) needsNetwork(what string) error {
	if p.Database == nil {
		return nil
	}
	return &api.Error{SQLState: "0A000", Message: what + " is not supported in a private database"}
}
