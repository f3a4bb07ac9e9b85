package consensus

import (
	"fmt"
	"time"

	cfg "github.com/cometbft/cometbft/config"
)

// timeouts are those of the first round of a height. Each later round adds the configured deltas,
// so consensus stays live however wrong an estimate is.
type timeouts struct {
	propose, prevote, precommit time.Duration
	commit                      time.Duration // the pause from a decision to the next proposal
	// skipCommit ends the pause once all precommits have arrived. In config.toml, it also makes the
	// configured timeouts the upper bounds of adaptive ones.
	skipCommit bool
	growing    bool          // later rounds have longer timeouts
	linger     time.Duration // see pacemaker.PrepareProposal
}

func timeoutsOf(c *cfg.ConsensusConfig) timeouts {
	return timeouts{
		propose: c.TimeoutPropose, prevote: c.TimeoutPrevote, precommit: c.TimeoutPrecommit,
		commit: c.TimeoutCommit, skipCommit: c.SkipTimeoutCommit,
		growing: min(c.TimeoutProposeDelta, c.TimeoutPrevoteDelta, c.TimeoutPrecommitDelta) > 0,
	}
}

func (t timeouts) apply(c *cfg.ConsensusConfig) {
	c.TimeoutPropose, c.TimeoutPrevote, c.TimeoutPrecommit = t.propose, t.prevote, t.precommit
	c.TimeoutCommit, c.SkipTimeoutCommit = t.commit, t.skipCommit
}

// conditions is what a node knows when a height begins.
type conditions struct {
	roundTrip    time.Duration // to a quorum; 0 if it is unknown
	execution    time.Duration // of the previous block
	proposerDown bool
	awaitAll     bool // the next block should record the precommits of slow validators
}

const (
	// minPause is the least time for which a node awaits the precommits beyond the quorum. It runs
	// while the block is executed, and ends with the last of them.
	minPause = 10 * time.Millisecond
	// proposeSlack covers the scheduling, garbage collection and disk of a healthy proposer.
	proposeSlack = 100 * time.Millisecond
	// downDivisor divides fixed timeouts when the proposer is down.
	downDivisor = 8
)

// adapt returns the timeouts for a height, given the configured ones.
func (t timeouts) adapt(c conditions) timeouts {
	if !t.skipCommit || !t.growing || c.roundTrip == 0 {
		if c.proposerDown {
			t.propose, t.precommit = t.propose/downDivisor, t.precommit/downDivisor
		}
		return t
	}
	// The proposer may take the entire pause even if this node does not.
	t.propose = min(t.propose, t.commit+proposeSlack+4*c.roundTrip+2*c.execution)
	t.prevote = min(t.prevote, minPause+c.roundTrip)
	t.precommit = min(t.precommit, minPause+c.roundTrip)
	t.linger = min(t.commit, t.propose/4, minPause+c.roundTrip*3/4)
	if !c.awaitAll {
		t.commit = min(t.commit, max(minPause, c.roundTrip/8))
	}
	if c.proposerDown {
		t.propose, t.precommit = 0, 0
	}
	return t
}

// CheckTimeouts verifies that a home's consensus settings suit a measured round trip.
func CheckTimeouts(home string, roundTrip time.Duration) (string, error) {
	conf, err := loadSettings(home)
	if err != nil {
		return "", err
	}
	if roundTrip == 0 {
		return "not checked: the node has voted on too few blocks", nil
	}
	t, roundTrip := timeoutsOf(conf.Consensus), roundTrip.Round(time.Millisecond)
	measured := fmt.Sprintf("a round trip to a quorum takes %v", roundTrip)
	for _, s := range []struct {
		name       string
		have, need time.Duration
	}{
		{"timeout_propose", t.propose, 2 * roundTrip},
		{"timeout_prevote", t.prevote, roundTrip / 2},
		{"timeout_precommit", t.precommit, roundTrip / 2},
	} {
		if s.have < s.need {
			return "", fmt.Errorf("%s, so rounds can fail: raise %s in config.toml from %v to at least %v",
				measured, s.name, s.have, s.need)
		}
	}
	switch {
	case t.skipCommit && t.growing:
		return measured + ", and the timeouts follow it", nil
	case t.commit > minPause+roundTrip || t.commit < roundTrip/2:
		return fmt.Sprintf("%s, which the fixed pause of %v after each block does not suit: for faster "+
			"writes, set skip_timeout_commit = true in config.toml", measured, t.commit), nil
	}
	return measured + ", which the fixed timeouts suit", nil
}
