package private

import (
	"crypto/ed25519"
	"errors"
	"slices"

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

// signerOf returns the key of an organisation in an epoch in which it is a member.
func signerOf(e *comet.Database, org string) *[comet.KeySize]byte {
	return &e.Members[slices.Index(e.Orgs(), org)].Signer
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
		if id := f.keyring(org, *signerOf(src.Epoch(f.db.ID, epoch), org)); id != nil {
			b = append(canon.AppendVarint(b, height), ed25519.Sign(id.signer, signBytes(h))...)
		}
	}
	return b, nil
}

// receiveSignatures stores a member's signatures. Each header is examined once for each member, so a
// flood of signatures costs no more than honest ones.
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
		} else if height > m.Signed {
			m.Signed = height
			// Nodes prune at different heights, so the position must not depend on this.
			valid, err := f.keepSignature(src, height, e.org, signature)
			if err != nil {
				return err
			} else if !valid {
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
	key := signerOf(src.Epoch(f.db.ID, epoch), org)
	if !comet.VerifySignature(key, signBytes(h), (*[comet.SignatureSize]byte)(signature)) {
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
	for _, m := range epoch.Members {
		validators = append(validators, types.NewValidator(cmted25519.PubKey(m.Signer[:]), 1))
	}
	set := types.NewValidatorSet(validators)
	commit := &types.Commit{
		Height: height, BlockID: blockID(h), Signatures: make([]types.CommitSig, set.Size()),
	}
	for i, m := range epoch.Members {
		signature, found, err := f.blocks.signature(height, m.Org)
		if err != nil {
			return nil, nil, err
		}
		index, _ := set.GetByAddress(validators[i].Address)
		commit.Signatures[index] = types.CommitSig{
			BlockIDFlag: types.BlockIDFlagCommit, ValidatorAddress: validators[i].Address,
			Timestamp: h.Time, Signature: signature,
		}
		if !found {
			commit.Signatures[index], missing = types.NewCommitSigAbsent(), append(missing, m.Org)
		}
	}
	return &types.LightBlock{
		SignedHeader: &types.SignedHeader{Header: h, Commit: commit}, ValidatorSet: set,
	}, missing, nil
}
