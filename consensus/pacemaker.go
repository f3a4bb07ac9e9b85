package consensus

import (
	"context"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
)

// pacemaker sets CometBFT's timeouts for each height. Timeouts affect only liveness, never safety.
//
// CometBFT reads the timeouts when it enters a round, on the goroutine that has just called
// FinalizeBlock for the previous height, so FinalizeBlock can change them without a race.
type pacemaker struct {
	abci.Application
	node        *Node
	onlyOrdered func() bool          // see Config
	live        *cfg.ConsensusConfig // the configuration that CometBFT reads
	configured  timeouts
	missed      map[string]int // consecutive commits missed, by validator address
	blockTime   time.Time      // of the previous block
	lingerEnd   time.Time      // until then, a proposer with an empty mempool waits for a transaction
	replying    time.Duration  // added to that for the many clients of a long block
	active      bool           // the previous block had transactions, or changed consensus
	adaptive    bool           // the timeouts follow the round trip, so there may be no pause
}

const (
	// missedVotes is the number of consecutive commits that a validator must miss to lose its turns
	// as the first proposer. It gets them back with its next vote in a commit.
	missedVotes = 3
	// attendanceInterval is how often a busy network waits for the precommits of slow validators,
	// which would otherwise be reported as silent, and eventually be jailed.
	attendanceInterval = silentFor * 4 / 5
	// maxReplying bounds the estimate of the time that a node takes to answer the clients of a block.
	maxReplying = 50 * time.Millisecond
	// orderedReplying replaces the estimate if this node cannot see the execution.
	orderedReplying = 100 * time.Millisecond
)

func newPacemaker(app abci.Application, n *Node, c *cfg.ConsensusConfig, onlyOrdered func() bool,
) *pacemaker {
	return &pacemaker{
		Application: app, node: n, live: c, configured: timeoutsOf(c), onlyOrdered: onlyOrdered,
	}
}

// FinalizeBlock implements abci.Application.
func (p *pacemaker) FinalizeBlock(ctx context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	began := time.Now()
	res, err := p.Application.FinalizeBlock(ctx, r)
	if err != nil {
		return nil, err
	}
	p.countMissed(r.DecidedLastCommit.Votes)
	next := conditions{execution: time.Since(began), proposerDown: p.nextProposerDown(r.Height)}
	if p.node.relay != nil { // nil while blocks are replayed at startup
		idle := len(r.Txs) == 0 && p.node.pool.Empty()
		due := r.Time.Truncate(attendanceInterval).After(p.blockTime)
		next.roundTrip = p.node.relay.RoundTrip()
		next.awaitAll = (idle || due) && p.allSignedOrSomeSlow(r.DecidedLastCommit.Votes)
	}
	t := p.configured.adapt(next)
	t.apply(p.live)
	p.adaptive = t.linger > 0
	if p.blockTime = r.Time; len(r.Txs) > 0 {
		p.lingerEnd = time.Now().Add(t.linger)
		p.replying = min(2*next.execution, maxReplying, t.propose/4)
		if p.onlyOrdered != nil && p.onlyOrdered() {
			p.replying = min(orderedReplying, t.propose/4)
		}
	}
	p.active = len(r.Txs) > 0 || len(res.ValidatorUpdates) > 0 || res.ConsensusParamUpdates != nil
	return res, nil
}

// Commit implements abci.Application.
func (p *pacemaker) Commit(
	ctx context.Context, r *abci.RequestCommit,
) (*abci.ResponseCommit, error) {
	res, err := p.Application.Commit(ctx, r)
	if s := p.node.sleeper; s != nil && err == nil {
		s.committed(p.active || !p.node.pool.Empty())
	}
	return res, err
}

// PrepareProposal implements abci.Application. A block with transactions is followed at once by one
// that carries its app hash. If that were proposed before a client's next write can arrive, every
// write of a sequence would wait for two blocks.
func (p *pacemaker) PrepareProposal(ctx context.Context, r *abci.RequestPrepareProposal) (
	*abci.ResponsePrepareProposal, error,
) {
	if s := p.node.sleeper; s != nil && s.outdated() {
		return &abci.ResponsePrepareProposal{}, nil
	}
	if arrival := p.node.pool.Awaited(); arrival != nil {
		wait := time.Until(p.lingerEnd)
		if p.node.pool.Empty() {
			wait += p.replying
		}
		select {
		case <-arrival:
		case <-time.After(wait):
		}
	}
	// A block is dated at least a millisecond after the last, so faster ones would outrun the clock.
	if p.adaptive {
		time.Sleep(min(time.Until(r.Time), time.Millisecond))
	}
	return p.Application.PrepareProposal(ctx, r)
}

func (p *pacemaker) countMissed(votes []abci.VoteInfo) {
	missed := make(map[string]int, len(votes))
	for _, v := range votes {
		if v.BlockIdFlag == cmtproto.BlockIDFlagAbsent {
			address := string(v.Validator.Address)
			missed[address] = p.missed[address] + 1
		}
	}
	p.missed = missed
}

// allSignedOrSomeSlow is false if validators are missing from a commit and all of them are down, so
// that waiting for them is pointless.
func (p *pacemaker) allSignedOrSomeSlow(votes []abci.VoteInfo) bool {
	for i, v := range votes {
		if v.BlockIdFlag == cmtproto.BlockIDFlagAbsent &&
			time.Since(p.node.relay.LastPrecommit(i)) < attendanceInterval {
			return true
		}
	}
	return len(p.missed) == 0
}

// nextProposerDown reports whether the first proposer of the block after height is down or slow. It
// returns false if the proposer is unknown.
func (p *pacemaker) nextProposerDown(height int64) bool {
	if len(p.missed) == 0 || p.node.states == nil {
		return false
	}
	st, err := p.node.states.Load()
	if err != nil || st.LastBlockHeight != height-1 || st.NextValidators.IsNilOrEmpty() {
		return false // the stored state must be the one before the executing block
	}
	return p.missed[string(st.NextValidators.GetProposer().Address)] >= missedVotes
}
