package consensus

import (
	"fmt"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"

	"weir/protocol"
	"weir/protocol/legacy"
)

// The time of a block is the weighted median of the precommits for the block before. CometBFT
// v0.40.1 corrected how that median is rounded (GHSA-xhmq-g59g-c4cv). It proposes the corrected
// one and accepts both, but releases with v0.40.0 accept only the old one, and would stop at a
// decided block that has the other. The protocol version therefore selects the median.

// blockTime returns the time that a block must have, given its last commit.
func blockTime(version uint64, last *types.Commit, signers *types.ValidatorSet) (time.Time, error) {
	if protocol.For(uint32(version)).Has(legacy.MedianRoundsDown) {
		return sm.MedianTimeLegacy(last, signers)
	}
	return sm.MedianTime(last, signers)
}

// checkMedian checks the time of a proposed block.
func checkMedian(block *types.Block, signers *types.ValidatorSet) error {
	if len(block.LastCommit.Signatures) == 0 {
		return nil // the first block has the time of genesis, which CometBFT checks
	}
	want, err := blockTime(block.Version.App, block.LastCommit, signers)
	if err == nil && !block.Time.Equal(want) {
		err = fmt.Errorf("the block is dated %v, but the median of its last commit is %v", block.Time,
			want)
	}
	return err
}

// installBlockTime makes this node's proposals have the time of blockTime. CometBFT has no hook for
// that, but it reads the last validators of its state only to weigh their times. While it proposes,
// only the votes with the wanted time have any weight.
func (n *Node) installBlockTime() {
	state := n.book.view.state.(*cs.State)
	last := privateField(state, "state").(*sm.State)
	aroundProposals(state, func(propose func()) {
		if signers := last.LastValidators; state.LastCommit.HasTwoThirdsMajority() {
			commit := state.LastCommit.MakeExtendedCommit(last.ConsensusParams.ABCI).ToCommit()
			if at, err := blockTime(last.Version.Consensus.App, commit, signers); err == nil {
				last.LastValidators = weighOnly(at, commit, signers)
				defer func() { last.LastValidators = signers }()
			}
		}
		propose() // it reports the same error
	})
}

// weighOnly returns a copy of the signers of a commit, in which only those that voted at a time
// have power.
func weighOnly(at time.Time, c *types.Commit, signers *types.ValidatorSet) *types.ValidatorSet {
	signers = signers.Copy()
	for i, s := range c.Signatures {
		if !s.Timestamp.Equal(at) {
			signers.Validators[i].VotingPower = 0
		}
	}
	return signers
}

// aroundProposals wraps the step in which CometBFT makes a proposal, with its state locked.
func aroundProposals(state *cs.State, around func(propose func())) {
	step := privateField(state, "decideProposal").(*func(int64, int32))
	inner := *step
	*step = func(height int64, round int32) { around(func() { inner(height, round) }) }
}
