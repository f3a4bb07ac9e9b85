package evidence

import (
	"errors"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtversion "github.com/cometbft/cometbft/proto/tendermint/version"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/consensus"
)

// Report submits two conflicting headers as evidence of misbehaviour. At least one is not part of
// this chain, and Report returns the addresses of the validators that signed it.
func (p *Prover) Report(file []byte) (guilty [][]byte, err error) {
	defer app.Recover(&err)
	if err := p.needsNetwork("reporting an attack"); err != nil {
		return nil, err
	}
	a, err := verify.DecodeAttack(file)
	if why, ok := errors.AsType[*refusal.Error](err); ok {
		return nil, &api.Error{SQLState: "22023", Message: why.Reason}
	}
	var refused error
	for i := range a {
		if a[i].Header.ChainID != p.Domain.ChainID {
			return nil, &api.Error{SQLState: "22023", Message: "the headers belong to another network"}
		}
		names, err := p.Node.Accuse(lightBlock(&a[i]))
		if err != nil {
			refused = errors.Join(refused, err)
			continue
		}
		guilty = append(guilty, names...)
	}
	if len(guilty) == 0 {
		status := "22023"
		if errors.Is(refused, consensus.ErrNoBlock) {
			status = "55000"
		}
		return nil, &api.Error{SQLState: status, Message: refused.Error()}
	}
	return guilty, nil
}

// lightBlock converts the verifier's signed header to CometBFT's type.
func lightBlock(s *comet.Signed) *types.LightBlock {
	h, c := &s.Header, &s.Commit
	header := &types.Header{
		Version: cmtversion.Consensus{Block: h.VersionBlock, App: h.VersionApp}, ChainID: h.ChainID,
		Height: h.Height, Time: timeOf(h.Time), LastBlockID: blockIDOf(h.LastBlockID),
		LastCommitHash: h.LastCommitHash, DataHash: h.DataHash,
		ValidatorsHash: h.ValidatorsHash, NextValidatorsHash: h.NextValidatorsHash,
		ConsensusHash: h.ConsensusHash, AppHash: h.AppHash,
		LastResultsHash: h.LastResultsHash, EvidenceHash: h.EvidenceHash,
		ProposerAddress: h.Proposer[:],
	}
	commit := &types.Commit{Height: c.Height, Round: c.Round, BlockID: blockIDOf(c.BlockID)}
	for i := range c.Signatures {
		sig := types.CommitSig{BlockIDFlag: types.BlockIDFlag(c.Signatures[i].Flag)}
		if v := &c.Signatures[i]; v.Flag != comet.FlagAbsent {
			sig.ValidatorAddress, sig.Signature = v.Address[:], v.Signature[:]
			sig.Timestamp = timeOf(v.Time)
		}
		commit.Signatures = append(commit.Signatures, sig)
	}
	var set []*types.Validator
	for i := range s.Set {
		set = append(set, types.NewValidator(ed25519.PubKey(s.Set[i].Key[:]), s.Set[i].Power))
	}
	return &types.LightBlock{
		SignedHeader: &types.SignedHeader{Header: header, Commit: commit},
		ValidatorSet: types.NewValidatorSet(set),
	}
}

func timeOf(t comet.Time) time.Time { return time.Unix(t.Seconds, int64(t.Nanos)).UTC() }

func blockIDOf(id comet.BlockID) types.BlockID {
	return types.BlockID{
		Hash: id.Hash, PartSetHeader: types.PartSetHeader{Total: id.PartsTotal, Hash: id.PartsHash},
	}
}
