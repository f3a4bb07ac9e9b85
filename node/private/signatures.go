package private

import (
	"crypto/ed25519"
	"errors"

	cmted25519 "github.com/cometbft/cometbft/crypto/ed25519"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/internal/canon"
	"weir/ledger/comet"
)

// maxSigned is how many of the newest headers a member signs when it has been away.
const maxSigned = 1024

// signBytes returns CometBFT's precommit for a header.
func signBytes(h *types.Header) []byte {
	id := blockID(h)
	return types.VoteSignBytes(h.ChainID, &cmtproto.Vote{
		Type: cmtproto.PrecommitType, Height: h.Height, BlockID: id.ToProto(), Timestamp: h.Time,
	})
}

// sign returns the content of an entry that acknowledges a position, and signs its headers above a
// height. It leaves out those for which the organisation had a key that this node lacks.
func (f *Follower) sign(src *source, at *Position, org string, after int64) ([]byte, error) {
	b := canon.AppendVarint(nil, at.Spent)
	for height := max(after, at.Newest-maxSigned) + 1; height <= at.Newest; height++ {
		h, epoch, err := f.blocks.header(height)
		if errors.Is(err, errPruned) {
			continue
		} else if err != nil {
			return nil, err
		}
		m := src.Epoch(f.db.ID, epoch).Member(org)
		if m == nil {
			continue
		}
		if id := f.keyring(org, m.Signer); id != nil {
			b = append(canon.AppendVarint(b, height), ed25519.Sign(id.signer, signBytes(h))...)
		}
	}
	return b, nil
}

// receiveSignatures stores a member's signatures. Each header is examined once for each member, so
// a flood of signatures costs no more than honest ones.
func (f *Follower) receiveSignatures(src *source, e *entry) error {
	content, fault := f.key(e.epoch).open(e)
	if fault != nil {
		f.at.blame(e.org, fault)
		return nil
	}
	m, in := f.at.Members[e.org], canon.NewReader(content)
	m.Acked = max(m.Acked, in.Varint())
	for in.Len() > 0 && fault == nil {
		height, signature := in.Varint(), in.Take(comet.SignatureSize)
		if in.Err() != nil || height > f.at.Newest {
			fault = errors.New("a signature for no header")
		} else if height > m.Examined {
			m.Examined = height
			// Nodes prune at different heights, so no block may depend on this.
			valid, err := f.keepSignature(src, height, e.org, signature)
			if err != nil {
				return err
			} else if valid {
				m.Signed = height
			} else {
				m.Faults, m.Fault = m.Faults+1, "a signature for a false header"
			}
		}
	}
	if f.at.Members[e.org] = m; fault != nil {
		f.at.blame(e.org, fault)
	}
	return nil
}

func (f *Follower) keepSignature(src *source, height int64, org string, signature []byte) (
	valid bool, _ error,
) {
	h, epoch, err := f.blocks.header(height)
	if errors.Is(err, errPruned) {
		return true, nil
	} else if err != nil {
		return false, err
	}
	m := src.Epoch(f.db.ID, epoch).Member(org)
	if m == nil ||
		!comet.VerifySignature(&m.Signer, signBytes(h), (*[comet.SignatureSize]byte)(signature)) {
		return false, nil
	}
	return true, f.blocks.saveSignature(height, org, signature)
}

// lightBlock returns a header with the signatures that have arrived, and the members that lack.
func (f *Follower) lightBlock(src *source, height int64) (
	b *types.LightBlock, missing []string, _ error,
) {
	h, number, err := f.blocks.header(height)
	if err != nil {
		return nil, nil, err
	}
	epoch := src.Epoch(f.db.ID, number)
	var validators []*types.Validator
	for _, org := range epoch.Orgs() {
		key := cmted25519.PubKey(epoch.Member(org).Signer[:])
		validators = append(validators, types.NewValidator(key, 1))
	}
	set := types.NewValidatorSet(validators)
	commit := &types.Commit{
		Height: height, BlockID: blockID(h), Signatures: make([]types.CommitSig, set.Size()),
	}
	for i, org := range epoch.Orgs() {
		signature, found, err := f.blocks.signature(height, org)
		if err != nil {
			return nil, nil, err
		}
		index, _ := set.GetByAddress(validators[i].Address)
		commit.Signatures[index] = types.CommitSig{
			BlockIDFlag: types.BlockIDFlagCommit, ValidatorAddress: validators[i].Address,
			Timestamp: h.Time, Signature: signature,
		}
		if !found {
			commit.Signatures[index], missing = types.NewCommitSigAbsent(), append(missing, org)
		}
	}
	return &types.LightBlock{
		SignedHeader: &types.SignedHeader{Header: h, Commit: commit}, ValidatorSet: set,
	}, missing, nil
}
