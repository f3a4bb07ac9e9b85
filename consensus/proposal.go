package consensus

import (
	"bytes"
	"errors"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/crypto/tmhash"
	cmtlog "github.com/cometbft/cometbft/libs/log"
	sm "github.com/cometbft/cometbft/state"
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
	// validate validates a block but for the signatures of its last commit. CometBFT remembers a valid
	// block, and does not validate it again.
	validate func(*types.Block)
}

func (n *Node) installProposalFilter() {
	state := n.book.view.state.(*cs.State)
	executor, last := blockExecutor(state), privateField(state, "state").(*sm.State)
	state.Logger = proposalFilter{
		Logger: state.Logger, chainID: n.node.GenesisDoc().ChainID, round: &state.RoundState,
		// CometBFT finds and reports an error again.
		validate: func(b *types.Block) { _ = executor.ValidateBlockSkipLastCommit(*last, b) },
	}
	clock := n.newClockCheck(executor, state.Logger)
	step := privateField(state, "doPrevote").(*func(int64, int32))
	prevote := *step
	*step = func(height int64, round int32) {
		block := state.ProposalBlock
		defer func() { state.ProposalBlock = block }() // it is kept, in case a quorum decides on it
		switch {
		case block == nil:
		case !clock.accepts(block.Time, time.Now()):
			state.ProposalBlock = nil
		case namesAnotherProposer(&state.RoundState):
			state.Logger.Info("voting against a block that names another proposer", "height", height,
				"round", round, "proposer", state.Validators.GetProposer().Address)
			state.ProposalBlock = nil
		}
		prevote(height, round)
	}
}

// namesAnotherProposer reports whether a new block names another validator than the round's
// proposer, which CometBFT accepts. That validator would count as present, and escape jailing.
//
// A block that is proposed again keeps its author. It has the prevotes of more than a third of the
// power, so an honest validator has checked it. A quorum could need an equivocator's vote.
func namesAnotherProposer(r *cstypes.RoundState) bool {
	if bytes.Equal(r.ProposalBlock.ProposerAddress, r.Validators.GetProposer().Address) {
		return false
	}
	id := types.BlockID{Hash: r.ProposalBlock.Hash(), PartSetHeader: r.ProposalBlockParts.Header()}
	for round := range r.Round + 1 {
		voters, power := r.Votes.Prevotes(round).BitArrayByBlockID(id), int64(0)
		for i, v := range r.Validators.Validators {
			if voters.GetIndex(i) {
				power += v.VotingPower
			}
		}
		if power > r.Validators.TotalVotingPower()/3 {
			return false
		}
	}
	return true
}

// Info implements log.Logger.
func (f proposalFilter) Info(msg string, kv ...any) {
	f.Logger.Info(msg, kv...)
	r := f.round
	// Validators of an earlier release can decide on a variant, and this node must then follow.
	if msg != proposalMessage || hasQuorum(r) {
		return
	}
	err := errors.Join(checkEncoding(r.ProposalBlock, r.ProposalBlockParts),
		checkTime(r.ProposalBlock), checkMedian(r.ProposalBlock, r.LastValidators))
	if err == nil && lastCommitIsCounted(r) {
		f.validate(r.ProposalBlock)
		return
	}
	if err = errors.Join(err, f.checkLastCommit()); err == nil {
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

// lastCommitIsCounted reports whether the last commit of the proposed block is a quorum of votes
// that this node has verified already, as it nearly always is.
func lastCommitIsCounted(r *cstypes.RoundState) bool {
	c, counted := r.ProposalBlock.LastCommit, r.LastCommit
	if counted == nil || c.Height != counted.GetHeight() || c.Round != counted.GetRound() ||
		len(c.Signatures) != counted.Size() || !c.BlockID.Equals(r.ProposalBlock.LastBlockID) {
		return false
	}
	var power int64
	for i, s := range c.Signatures {
		if s.BlockIDFlag == types.BlockIDFlagAbsent {
			continue
		}
		v := counted.GetByIndex(int32(i))
		if v == nil || s.BlockIDFlag != types.BlockIDFlagCommit || !v.BlockID.Equals(c.BlockID) ||
			!v.Timestamp.Equal(s.Timestamp) || !bytes.Equal(v.Signature, s.Signature) ||
			!bytes.Equal(v.ValidatorAddress, s.ValidatorAddress) {
			return false
		}
		power += r.LastValidators.Validators[i].VotingPower
	}
	return power > r.LastValidators.TotalVotingPower()*2/3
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
