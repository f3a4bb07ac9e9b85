package consensus

import (
	"fmt"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cmtlog "github.com/cometbft/cometbft/libs/log"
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

// clockWarningEvery is the least interval between two messages about a wrong clock.
const clockWarningEvery = time.Minute

// clockCheck applies the setting block_time_tolerance to this node's votes alone. CometBFT applies
// it to decided blocks too, so that a node with a slow clock would panic, or ban its peers.
type clockCheck struct {
	tolerance time.Duration
	log       cmtlog.Logger
	warned    time.Time
}

// newClockCheck takes the check over from an executor that has not started.
func (n *Node) newClockCheck(executor *sm.BlockExecutor, log cmtlog.Logger) *clockCheck {
	sm.BlockExecutorWithBlockTimeTolerance(0)(executor)
	return &clockCheck{tolerance: n.node.Config().Consensus.BlockTimeTolerance, log: log}
}

// accepts reports whether this node may vote for a block with a given time.
func (c *clockCheck) accepts(block, now time.Time) bool {
	ahead := block.Sub(now)
	if ahead < c.tolerance {
		return true
	}
	if now.Sub(c.warned) >= clockWarningEvery {
		c.warned = now
		c.log.Error("this machine's clock is behind the time of a proposed block: synchronise it; "+
			"the node follows decided blocks, but votes against such proposals",
			"behind", ahead.Round(time.Second), "block_time_tolerance", c.tolerance)
	}
	return false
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
