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
	return d.Network.certify(d.Network.App.Snapshot().Height(), d.ID, epoch)
}

// CertifyMembers proves the present epoch of a private database of p's network. It returns nil if
// there is none, or no header has that epoch yet.
func (p *Prover) CertifyMembers(name string) (*comet.Certificate, error) {
	s := p.App.Snapshot()
	r := registry.Registry{Overlay: s.Reader(units.KindAuth)}
	db := r.Database(name)
	if db == nil || db.Epoch == 0 || r.Epoch(db.ID, db.Epoch).Height == s.Height() {
		return nil, nil
	}
	return p.certify(s.Height(), db.ID, db.Epoch)
}

// certify proves an epoch under the network's header of a height.
func (p *Prover) certify(height int64, id, epoch uint32) (*comet.Certificate, error) {
	state, err := p.App.SnapshotAt(height - 1)
	if err != nil {
		return nil, err
	}
	unit := units.System(units.KindAuth)
	c := &comet.Certificate{
		GenesisHash: p.Domain.GenesisHash,
		Database:    *registry.Registry{Overlay: state.Reader(units.KindAuth)}.Epoch(id, epoch),
	}
	if c.Units, err = state.Version.ProveUnits(unit); err != nil {
		return nil, err
	}
	if c.Key, err = state.Version.ProveKey(unit, ledgercomet.EpochKey(id, epoch)); err != nil {
		return nil, err
	}
	c.Network, err = p.chainFromGenesis(height)
	return c, err
}

// needsNetwork refuses in a private database what only a chain with its own consensus has.
func (p *Prover) needsNetwork(what string) error {
	if p.Database == nil {
		return nil
	}
	return &api.Error{SQLState: "0A000", Message: what + " is not supported in a private database"}
}
