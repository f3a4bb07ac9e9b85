package consensus

import (
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"

	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

// errElsewhere means that another node signs with this validator's key.
var errElsewhere = errors.New("consensus: another node signs with the key of this validator")

// doubleSignGuard is a PrivValidator that checks, before its first signature, whether another node
// has used its key: that is, whether a recent block carries its signature at a height above any
// that this node has signed.
//
// CometBFT's equivalent, double_sign_check_height, refuses to start after any recent signature by
// the key, so it also stops a validator that was merely restarted. A sole validator, or one with
// more than a third of the voting power, would never recover, because without it no new blocks are
// produced.
type doubleSignGuard struct {
	types.PrivValidator
	address types.Address
	signed  int64 // the highest height that this node signed before startup
	heights int64 // the number of recent blocks to check
	raise   func(error)
	Blocks  *blocks.BlockStore // set before the node runs

	key          crypto.PrivKey
	precommitted atomic.Int64 // the highest height precommitted since startup

	checkOnce sync.Once
	err       error
}

// newSigner returns the validator that signs for a home, and disables CometBFT's own double signing
// check in c.
//
// Errors: ErrDamaged.
func (n *Node) newSigner(c *cfg.Config, chainID string, o *Config) (*doubleSignGuard, error) {
	s, err := loadSigner(c)
	if err != nil {
		return nil, err
	}
	heights := c.Consensus.DoubleSignCheckHeight
	c.Consensus.DoubleSignCheckHeight = 0
	g := &doubleSignGuard{address: s.Address(), signed: s.state.Height, raise: n.alarm.Raise}
	if c.PrivValidatorListenAddr != "" {
		// No blocks are checked: a standby sees the signatures that another node got from the signer.
		n.remote, err = listenForSigner(c, s, chainID, o.Logger, g.raise)
		g.PrivValidator = n.remote
		return g, err
	}
	if g.key = s.key.PrivKey; o.ValidatorKey != nil {
		g.key = ed25519.PrivKey(o.ValidatorKey)
	}
	if g.key == nil || !g.key.PubKey().Equals(s.key.PubKey) {
		return nil, errors.New("consensus: the validator key has not been decrypted")
	}
	if err := s.catchUp(c, chainID); err != nil {
		return nil, err
	}
	n.record = &signingRecord{
		signer: s, path: c.PrivValidatorStateFile(), chainID: chainID, deferred: true,
	}
	g.PrivValidator, g.heights, g.signed = localValidator{g.key, n.record}, heights, s.state.Height
	return g, nil
}

// SignVote implements types.PrivValidator.
func (g *doubleSignGuard) SignVote(chainID string, v *cmtproto.Vote) error {
	if err := g.check(); err != nil {
		return err
	}
	if v.Type == cmtproto.PrecommitType && len(v.BlockID.Hash) > 0 {
		g.precommitted.Store(max(g.precommitted.Load(), v.Height)) // only one goroutine signs
	}
	return g.PrivValidator.SignVote(chainID, v)
}

// Precommitted returns the highest height at which the validator may have precommitted a block.
func (g *doubleSignGuard) Precommitted() int64 { return max(g.signed, g.precommitted.Load()) }

// Key returns the validator's key. It may sign only messages that cannot be mistaken for votes or
// proposals.
func (g *doubleSignGuard) Key() crypto.PrivKey { return g.key }

// SignProposal implements types.PrivValidator.
func (g *doubleSignGuard) SignProposal(chainID string, p *cmtproto.Proposal) error {
	if err := g.check(); err != nil {
		return err
	}
	return g.PrivValidator.SignProposal(chainID, p)
}

func (g *doubleSignGuard) check() error {
	g.checkOnce.Do(func() {
		if h := signedAbove(g.Blocks, g.address, g.signed, g.heights); h > 0 {
			g.err = fmt.Errorf("%w: it signed block %d, but this node has signed only up to "+
				"height %d: two homes have the same priv_validator_key.json, or this one is an old copy",
				errElsewhere, h, g.signed)
			g.raise(g.err)
		}
	})
	return g.err
}

// allHeights makes signedAbove check every stored block.
const allHeights = math.MaxInt64

// signedAbove returns the height of the newest block above height that carries the validator's
// signature, or 0 if there is none. It checks at most the last blocks stored.
func signedAbove(b *blocks.BlockStore, address types.Address, height, last int64) int64 {
	for h := b.Height(); h > height && h >= b.Base() && b.Height()-h < last; h-- {
		commit := b.LoadSeenCommit(h)
		if commit == nil {
			commit = b.LoadBlockCommit(h)
		}
		if commit != nil && hasSignature(commit, address) {
			return h
		}
	}
	return 0
}
