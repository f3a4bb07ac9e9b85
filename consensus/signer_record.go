package consensus

import (
	"bytes"
	"errors"
	"sync"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/libs/protoio"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// errConflict means that a message differs from the one that was signed for the same step.
var errConflict = errors.New("consensus: the validator has signed something else for this step")

// signingRecord keeps priv_validator_state.json, by the rules of CometBFT's FilePV.
//
// A remote signer's own record prevents double signing across nodes. This one then prevents it
// across signers: when the key has just moved, or the signer has lost its record.
type signingRecord struct {
	path, chainID string
	raise         func(error) // stops the node
	// deferred leaves saving to flush, which must then precede any use of a signature.
	deferred bool

	mu      sync.Mutex
	signer  *signer
	unsaved bool
}

// vote calls sign, which signs v, unless v repeats, contradicts or precedes the last message.
func (r *signingRecord) vote(v *cmtproto.Vote, sign func() error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := &r.signer.state
	again, err := last.CheckHRS(v.Height, v.Round, voteStep(v.Type))
	if err != nil {
		return err
	}
	if again {
		var before cmtproto.CanonicalVote
		err := protoio.UnmarshalDelimited(last.SignBytes, &before)
		v.Timestamp = before.Timestamp
		if err != nil || !bytes.Equal(types.VoteSignBytes(r.chainID, v), last.SignBytes) {
			return errConflict
		}
		v.Signature = last.Signature
		return nil
	}
	if err := sign(); err != nil {
		return err
	}
	return r.save(privval.FilePVLastSignState{
		Height: v.Height, Round: v.Round, Step: voteStep(v.Type),
		Signature: v.Signature, SignBytes: types.VoteSignBytes(r.chainID, v),
	})
}

// proposal is vote for a proposal. It does not repeat one, which at worst costs a round.
func (r *signingRecord) proposal(p *cmtproto.Proposal, sign func() error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch again, err := r.signer.state.CheckHRS(p.Height, p.Round, stepPropose); {
	case err != nil:
		return err
	case again:
		return errConflict
	}
	if err := sign(); err != nil {
		return err
	}
	return r.save(privval.FilePVLastSignState{
		Height: p.Height, Round: p.Round, Step: stepPropose,
		Signature: p.Signature, SignBytes: types.ProposalSignBytes(r.chainID, p),
	})
}

func (r *signingRecord) save(state privval.FilePVLastSignState) error {
	if !r.deferred {
		if err := r.signer.Replace(r.path, &state); err != nil {
			r.raise(err)
			return err
		}
	}
	r.signer.state, r.unsaved = state, r.deferred
	return nil
}

// flush makes the record of the last signature durable.
func (r *signingRecord) flush() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unsaved {
		return nil
	}
	err := r.signer.Replace(r.path, &r.signer.state)
	r.unsaved = err != nil
	return err
}

// localValidator is a PrivValidator with its key in memory.
type localValidator struct {
	key    crypto.PrivKey
	record *signingRecord
}

// GetPubKey implements types.PrivValidator.
func (l localValidator) GetPubKey() (crypto.PubKey, error) { return l.key.PubKey(), nil }

// SignVote implements types.PrivValidator.
func (l localValidator) SignVote(chainID string, v *cmtproto.Vote) error {
	return l.record.vote(v, func() (err error) {
		v.Signature, err = l.key.Sign(types.VoteSignBytes(chainID, v))
		return err
	})
}

// SignProposal implements types.PrivValidator.
func (l localValidator) SignProposal(chainID string, p *cmtproto.Proposal) error {
	return l.record.proposal(p, func() (err error) {
		p.Signature, err = l.key.Sign(types.ProposalSignBytes(chainID, p))
		return err
	})
}
