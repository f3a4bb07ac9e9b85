package consensus

import (
	"bytes"
	"errors"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/crypto/tmhash"
	cmtlog "github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/types"
)

// CometBFT takes blocks with equal hashes for the same block, but blocks are malleable: the hash
// covers neither their encoding nor the height, round and block id of their last commit. A node
// that holds one variant panics when a quorum votes for another, and again when it replays its WAL.
// Block sync encodes each block anew, so it cannot pass one that was committed in another encoding.
//
// Voting against a variant is not enough, since the node would still hold it. It is discarded as
// soon as it has been decoded, which leaves at most one block for each hash.

// proposalMessage is logged by CometBFT between decoding a proposed block and acting on it, with
// the round state locked. There is no other hook at that point.
const proposalMessage = "received complete proposal block"

// proposalFilter is the logger of CometBFT's state machine.
type proposalFilter struct {
	cmtlog.Logger
	chainID string
	round   *cstypes.RoundState
}

func (n *Node) installProposalFilter() {
	state := n.book.view.state.(*cs.State)
	state.Logger = proposalFilter{state.Logger, n.node.GenesisDoc().ChainID, &state.RoundState}
}

// Info implements log.Logger.
func (f proposalFilter) Info(msg string, kv ...any) {
	f.Logger.Info(msg, kv...)
	r := f.round
	// Validators of an earlier release can decide on a variant, and this node must then follow.
	if msg != proposalMessage || hasQuorum(r) {
		return
	}
	err := errors.Join(checkEncoding(r.ProposalBlock, r.ProposalBlockParts), f.checkLastCommit(),
		checkTime(r.ProposalBlock))
	if err == nil {
		return
	}
	f.Error("discarded a malformed proposal", "height", r.Height, "round", r.Round,
		"proposer", r.Validators.GetProposer().Address, "err", err)
	// No part matches this header. If the block gets a quorum after all, CometBFT fetches it again.
	none := types.PartSetHeader{Total: 1, Hash: make([]byte, tmhash.Size)}
	r.ProposalBlock, r.ProposalBlockParts = nil, types.NewPartSetFromHeader(none)
}

// hasQuorum reports whether more than two thirds have voted for exactly the proposed parts.
func hasQuorum(r *cstypes.RoundState) bool {
	for round := range r.Round + 1 {
		for _, votes := range []*types.VoteSet{r.Votes.Prevotes(round), r.Votes.Precommits(round)} {
			if id, ok := votes.TwoThirdsMajority(); ok && r.ProposalBlockParts.HasHeader(id.PartSetHeader) {
				return true
			}
		}
	}
	return false
}

var errEncoding = errors.New("the block is not in its canonical encoding")

// checkEncoding checks that parts equals block.MakePartSet, without hashing the block again.
func checkEncoding(block *types.Block, parts *types.PartSet) error {
	message, err := block.ToProto()
	if err != nil {
		return err
	}
	rest, err := message.Marshal()
	if err != nil {
		return err
	}
	for i := range int(parts.Total()) {
		n := min(len(rest), int(types.BlockPartSizeBytes))
		if n == 0 || !bytes.Equal(rest[:n], parts.GetPart(i).Bytes) {
			return errEncoding
		}
		rest = rest[n:]
	}
	if len(rest) > 0 {
		return errEncoding
	}
	return nil
}

// checkLastCommit checks the fields of the last commit that only its signatures determine.
func (f proposalFilter) checkLastCommit() error {
	block := f.round.ProposalBlock
	c := block.LastCommit
	if len(c.Signatures) == 0 && c.Height == 0 && c.Round == 0 && c.BlockID.IsZero() {
		return nil // as in the first block
	}
	return f.round.LastValidators.VerifyCommitLight(f.chainID, block.LastBlockID, block.Height-1, c)
}

// checkTime refuses the last year that protobuf can encode. CometBFT dates even a vote against a
// block after that block, and panics if it cannot encode the vote.
func checkTime(block *types.Block) error {
	if block.Time.Year() >= 9999 {
		return errors.New("the block is dated " + block.Time.String())
	}
	return nil
}
