package consensus

import (
	"errors"
	"fmt"

	"github.com/cometbft/cometbft/types"
)

// Errors of validators.
var (
	// ErrSigning is a signing state that is not what the validator wrote.
	ErrSigning = ErrDamaged
	// ErrSignedElsewhere is a validator whose key signs at another node, too.
	ErrSignedElsewhere = errElsewhere
)

// CheckSigning tells whether a home's validator key and signing state are whole.
//
// Errors: ErrSigning.
func CheckSigning(home string) error {
	c, err := loadSettings(home)
	if err != nil {
		return err
	}
	_, err = loadSigner(c)
	return err
}

// MendSigning writes a damaged signing state anew from the consensus log of a home whose node is
// stopped.
func MendSigning(home string) error {
	c, err := loadSettings(home)
	if err != nil {
		return err
	}
	s, err := loadSigner(c)
	if err == nil || !errors.Is(err, ErrSigning) {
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
	if above > 0 {
		return fmt.Errorf("consensus: the consensus log ends at height %d, but the validator has"+
			" signed block %d", last.Height, above)
	}
	if err := s.Replace(c.PrivValidatorStateFile(), last); err != nil {
		return err
	}
	return CheckSigning(home)
}

// SignReady signs with a home's validator key that it is ready; see signer.Signer.Ready.
func SignReady(home, chainID string, height int64, block [32]byte) (key, vote []byte, err error) {
	c, err := loadSettings(home)
	if err != nil {
		return nil, nil, err
	}
	s, err := loadSigner(c)
	if s == nil {
		return nil, nil, err
	}
	return s.Ready(chainID, height, block)
}
