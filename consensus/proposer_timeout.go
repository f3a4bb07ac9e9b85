package consensus

import (
	"context"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
)

const (
	// missedVotes is the number of consecutive commits that a validator must miss to be considered
	// down.
	missedVotes = 3
	// downDivisor divides the timeouts when the proposer is down.
	downDivisor = 8
)

// proposerTimeoutApp shortens the timeouts of a round whose proposer is down. Otherwise one failed
// validator out of four would delay every fourth block by the full timeouts. A validator gets the
// full timeouts back as soon as it votes again. Timeouts affect only liveness, never safety.
//
// CometBFT reads the timeouts when it enters a round, on the goroutine that has just called
// FinalizeBlock for the previous height, so FinalizeBlock can change them without a race.
type proposerTimeoutApp struct {
	abci.Application
	node   *Node
	config *cfg.ConsensusConfig // the live configuration that CometBFT reads
	full   [2]time.Duration     // the configured propose and precommit timeouts
	missed map[string]int       // consecutive commits missed, by validator address
}

func newProposerTimeoutApp(
	app abci.Application, n *Node, c *cfg.ConsensusConfig,
) *proposerTimeoutApp {
	return &proposerTimeoutApp{
		Application: app, node: n, config: c, missed: map[string]int{},
		full: [2]time.Duration{c.TimeoutPropose, c.TimeoutPrecommit},
	}
}

// FinalizeBlock implements abci.Application.
func (a *proposerTimeoutApp) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	res, err := a.Application.FinalizeBlock(ctx, r)
	if err != nil {
		return nil, err
	}
	a.count(r.DecidedLastCommit.Votes)
	divisor := time.Duration(1)
	if a.nextProposerDown(r.Height) {
		divisor = downDivisor
	}
	a.config.TimeoutPropose, a.config.TimeoutPrecommit = a.full[0]/divisor, a.full[1]/divisor
	return res, nil
}

func (a *proposerTimeoutApp) count(votes []abci.VoteInfo) {
	missed := make(map[string]int, len(votes))
	for _, v := range votes {
		if v.BlockIdFlag == cmtproto.BlockIDFlagAbsent {
			address := string(v.Validator.Address)
			missed[address] = a.missed[address] + 1
		}
	}
	a.missed = missed
}

// nextProposerDown reports whether the first proposer of the block after height is down. It returns
// false if the proposer is unknown.
func (a *proposerTimeoutApp) nextProposerDown(height int64) bool {
	if len(a.missed) == 0 || a.node.states == nil {
		return false
	}
	st, err := a.node.states.Load()
	if err != nil || st.LastBlockHeight != height-1 || st.NextValidators.IsNilOrEmpty() {
		return false // the stored state must be the one before the executing block
	}
	return a.missed[string(st.NextValidators.GetProposer().Address)] >= missedVotes
}
