package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"

	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

// errElsewhere is a validator whose key signs at another node, too.
var errElsewhere = errors.New("consensus: another node signs with the key of this validator")

// guard is a validator that looks before it signs for the first time whether somebody else has
// signed with its key: whether one of the last blocks has its signature at a height that it has
// not signed itself.
//
// CometBFT's own guard, double_sign_check_height, stops at any signature of the key. So it also
// stops a validator that was just restarted; one that is alone, or one of more than a third, would
// never come back, because without it there are no blocks that would let it pass.
type guard struct {
	types.PrivValidator
	address types.Address
	signed  int64 // the highest height that this node has signed before it was started
	heights int64 // how many blocks are looked at
	raise   func(error)
	Blocks  *blocks.BlockStore // set before the node runs

	key          crypto.PrivKey
	precommitted atomic.Int64 // the highest height since the start

	look sync.Once
	err  error
}

// newSigner returns who signs for a home, and takes CometBFT's guard out of the configuration.
//
// Errors: ErrDamaged.
func newSigner(c *cfg.Config, chainID string, raise func(error)) (*guard, error) {
	s, err := loadSigner(c)
	if err != nil {
		return nil, err
	}
	heights := c.Consensus.DoubleSignCheckHeight
	c.Consensus.DoubleSignCheckHeight = 0
	pv := privval.LoadFilePV(c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
	g := &guard{
		PrivValidator: pv, address: pv.GetAddress(), signed: s.state.Height, heights: heights,
		raise: raise, key: pv.Key.PrivKey,
	}
	if heights > 0 {
		// After a loss of power the signing state may be an older one; the log is synced.
		last, err := s.LastSigned(c.Consensus.WalFile(), chainID)
		if err == nil {
			g.signed = max(g.signed, last.Height)
		}
	}
	return g, nil
}

// SignVote implements types.PrivValidator.
func (g *guard) SignVote(chainID string, v *cmtproto.Vote) error {
	if err := g.check(); err != nil {
		return err
	}
	if v.Type == cmtproto.PrecommitType && len(v.BlockID.Hash) > 0 {
		g.precommitted.Store(max(g.precommitted.Load(), v.Height)) // one goroutine signs
	}
	return g.PrivValidator.SignVote(chainID, v)
}

// Precommitted returns the highest height at which the validator may have precommitted a block.
func (g *guard) Precommitted() int64 { return max(g.signed, g.precommitted.Load()) }

// Key is the validator's key, for messages that cannot be taken for votes or proposals.
func (g *guard) Key() crypto.PrivKey { return g.key }

// SignProposal implements types.PrivValidator.
func (g *guard) SignProposal(chainID string, p *cmtproto.Proposal) error {
	if err := g.check(); err != nil {
		return err
	}
	return g.PrivValidator.SignProposal(chainID, p)
}

func (g *guard) check() error {
	g.look.Do(func() {
		if h := signedAbove(g.Blocks, g.address, g.signed, g.heights); h > 0 {
			g.err = fmt.Errorf("%w: it signed block %d, but this node has signed only up to "+
				"height %d: two homes have the same priv_validator_key.json, or this one is an old copy",
				errElsewhere, h, g.signed)
			g.raise(g.err)
		}
	})
	return g.err
}

// allHeights lets signedAbove look at every stored block.
const allHeights = math.MaxInt64

// signedAbove returns the highest block above a height, among the last ones, that a validator has
// signed; 0: none.
func signedAbove(b *blocks.BlockStore, who types.Address, height, last int64) int64 {
	for h := b.Height(); h > height && h >= b.Base() && b.Height()-h < last; h-- {
		commit := b.LoadSeenCommit(h)
		if commit == nil {
			commit = b.LoadBlockCommit(h)
		}
		if commit == nil {
			continue
		}
		for _, s := range commit.Signatures {
			if s.BlockIDFlag == types.BlockIDFlagCommit && bytes.Equal(s.ValidatorAddress, who) {
				return h
			}
		}
	}
	return 0
}
