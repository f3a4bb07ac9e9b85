package execute

import (
	"weir/app/auth"
	"weir/app/headertree"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/feature"
)

// Recover makes this the recovery block, which turns the last state of a chain into the genesis
// state of its successor. It returns the changes of members.State.Reseat.
//
// The successor's genesis file contains the resulting app hash, so that state cannot contain the
// file's hash. BindGenesis adds it one block later.
func (b *blockMaintenance) Recover(
	chainID string, g *auth.Genesis, founders []members.Founder,
) ([]string, error) {
	s := b.s.Members()
	changes, err := s.Reseat(g, founders)
	if err != nil {
		return nil, err
	}
	if b.x.Rules.Supports(feature.PrivateDatabases) {
		s.RenewEpochs(entryStreams{b})
	}
	s.Deltas(b.stage)
	b.meta.Set(units.MetaChain, []byte(chainID))
	b.meta.Set(units.MetaGenesis, make([]byte, tx.HashSize))
	b.meta.Delete(units.MetaHeaders)
	b.x.Headers, b.recovery, b.needsCheckpoint = headertree.Tree{}, true, true
	return changes, nil
}

// BindGenesis records the genesis hash in the first block of a successor. The block ends with a
// checkpoint, since nodes can join only from a snapshot.
func (b *blockMaintenance) BindGenesis(domain tx.Domain) {
	b.meta.Set(units.MetaGenesis, domain.GenesisHash[:])
	b.needsCheckpoint = true
}
