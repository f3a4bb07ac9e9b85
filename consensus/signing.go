package consensus

import (
	"errors"
	"fmt"

	"github.com/cometbft/cometbft/types"
)

// ErrSigning means that the signing state differs from what the validator wrote.
var ErrSigning = ErrDamaged

// CheckSigning verifies that a home's validator key and signing state are intact.
//
// Errors: ErrSigning.
func CheckSigning(home string) error {
	_, _, err := signerOf(home)
	return err
}

// RepairSigning rebuilds a damaged signing state from the consensus WAL. The node must be stopped.
func RepairSigning(home string) error {
	c, s, err := signerOf(home)
	if !errors.Is(err, ErrSigning) {
		return err
	}
	g, err := types.GenesisDocFromFile(c.GenesisFile())
	if err != nil {
		return fmt.Errorf("consensus: genesis: %w", err)
	}
	last, err := s.LastSigned(c.Consensus.WalFile(), g.ChainID)
	if err != nil {
		return err
	}
	chain, err := OpenStores(home)
	if err != nil {
		return err
	}
	above := signedAbove(chain.blocks, s.Address(), last.Height, allHeights)
	if err := chain.Close(); err != nil {
		return err
	}
	if isNewWAL(c.Consensus.WalFile()) { // as at a validator that is rejoining
		return errors.New("consensus: the consensus log is empty, and does not show what was signed last")
	}
	if above > 0 && c.PrivValidatorListenAddr == "" { // a remote signer may have served another node
		return fmt.Errorf("consensus: the consensus log ends at height %d, but the validator has"+
			" signed block %d", last.Height, above)
	}
	if err := s.Replace(c.PrivValidatorStateFile(), last); err != nil {
		return err
	}
	return CheckSigning(home)
}

// SignReady signs a statement of readiness with a home's validator key; see signer.Ready.
func SignReady(home, chainID string, height int64, block [32]byte) (key, vote []byte, err error) {
	_, s, err := signerOf(home)
	if s == nil {
		return nil, nil, err
	}
	return s.Ready(chainID, height, block)
}
