package consensus

import (
	"bytes"
	"slices"
	"time"

	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/types"
)

// Attendance tracking reports which validators are signing blocks and whether this node keeps up
// with its peers. It has three inputs: the last commit of each executed block, the heights that
// peers announce, and the votes of the current round. The round is consulted only while no blocks
// are produced, because there is then no commit to show who is missing.
//
// Each block costs one pass over its votes. Everything else is looked up on demand, without
// polling. Tracking must never affect how the node votes, nor wait for a block to finish executing.

// AttendanceReport describes the network as seen from this node.
type AttendanceReport struct {
	Height     int64         // of the last block, or 0 if there is none
	SinceBlock time.Duration // time since the last block arrived, or the network woke
	StalledFor time.Duration // the same, capped at this node's uptime
	// Executing is the height of the block being executed, or 0 if there is none.
	Executing  int64
	CatchingUp bool
	Peers      int
	// Highest is the greatest block height of any peer.
	Highest int64
	// LeftBehind is set if this node has received no block for leftAfter although a peer has advanced.
	LeftBehind bool
	Validators []Validator // the current validator set
}

// Validator describes the participation of one validator.
type Validator struct {
	Address []byte
	Power   int64
	Own     bool      // whether it is this node
	Signed  int64     // the last height that it signed, or 0 if unknown
	At      time.Time // approximate time of that signature
	// Silent is set if the validator missed the most recent blocks or, while no blocks are produced,
	// the current round. It is never set on a node that is behind or has no peers, since such a node
	// cannot know.
	Silent bool
}

const (
	// A validator is silent once it has missed all blocks for silentFor of block time, and at least
	// silentBlocks blocks. Missing a single block is normal, because consensus does not wait for slow
	// validators.
	silentFor    = 5 * time.Second
	silentBlocks = 3
	// stalledAfter is the time without a block after which the votes of the current round decide who
	// is silent.
	stalledAfter = 3 * time.Second
	// leftAfter is how long a node may go without a block while a peer advances. The peer must have
	// been connected for just as long.
	leftAfter = 2 * time.Minute
)

// Report returns the current state of the network.
func (b *Attendance) Report() AttendanceReport {
	now := time.Now()
	r, c, before := b.lastBlockReport(now)
	if c == nil {
		return r
	}
	peers := c.peers()
	r.Peers, r.Highest = len(peers), highest(peers)
	r.LeftBehind = leftBehind(&r, peers, before)
	syncs := c.node.ConsensusReactor().WaitSync()
	r.CatchingUp = syncs || behind(r.Height, peers)
	if r.SinceBlock > stalledAfter && r.Executing == 0 || len(r.Validators) == 0 {
		if rs := c.round(); rs != nil && rs.Validators != nil {
			r.Validators = roundValidators(rs, r.Validators)
			if !syncs {
				markSilent(rs, r.Validators, now)
			}
		}
	}
	unreliable := r.CatchingUp ||
		r.SinceBlock > stalledAfter && (r.Peers == 0 || now.Sub(b.started) < silentFor)
	for i := range r.Validators {
		v := &r.Validators[i]
		v.Own = bytes.Equal(v.Address, c.address)
		v.Silent = v.Silent && !v.Own && !unreliable
	}
	b.fillFromStore(c, r.Validators)
	return r
}

// lastBlockReport returns the part of the report that follows from the last block, the running node
// (nil before Attach), and the highest peer height at the time of that block.
func (b *Attendance) lastBlockReport(now time.Time) (AttendanceReport, *nodeView, int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r := AttendanceReport{Height: b.height}
	r.SinceBlock = max(0, min(now.Sub(b.arrived), now.Sub(b.expected)))
	r.StalledFor = min(r.SinceBlock, now.Sub(b.started))
	if b.executing {
		r.Executing = b.height + 1
	}
	for _, m := range b.validators {
		r.Validators = append(r.Validators, Validator{
			Address: m.address, Power: m.power, Signed: m.signed.height, At: m.signed.at,
			Silent: m.misses(signedAt{b.height - 1, b.blockTime}),
		})
	}
	return r, b.view, b.highest
}

// silent returns the number and the power of the validators that missed the most recent blocks.
func (b *Attendance) silent() (count, power int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, m := range b.validators {
		if m.misses(signedAt{b.height - 1, b.blockTime}) {
			count, power = count+1, power+m.power
		}
	}
	return count, power
}

// misses reports whether the validator has missed the most recent blocks. Blocks from before it
// joined the set do not count.
func (m *validatorRecord) misses(last signedAt) bool {
	since := m.voted
	if since.height < m.joined.height {
		since = m.joined
	}
	return last.height-since.height >= silentBlocks && last.at.Sub(since.at) >= silentFor
}

// leftBehind reports whether a peer has advanced while this node received no blocks. Recently
// connected peers are ignored, because the node may be about to fetch their blocks.
func leftBehind(r *AttendanceReport, peers []peer, before int64) bool {
	if r.Height == 0 || r.StalledFor < leftAfter { // a node in state sync has no height yet
		return false
	}
	return slices.ContainsFunc(peers, func(p peer) bool {
		return p.connected >= leftAfter && p.height > max(before, r.Height)
	})
}

// roundValidators returns the validators of the current round, with their last signatures taken
// from known and from the last commit.
func roundValidators(rs *cstypes.RoundState, known []Validator) []Validator {
	list := make([]Validator, len(rs.Validators.Validators))
	for i, v := range rs.Validators.Validators {
		list[i] = Validator{Address: v.Address, Power: v.VotingPower}
		for _, k := range known {
			if bytes.Equal(k.Address, v.Address) {
				list[i].Signed, list[i].At, list[i].Silent = k.Signed, k.At, k.Silent
			}
		}
		if rs.LastCommit == nil {
			continue
		}
		at, _ := rs.LastValidators.GetByAddress(v.Address)
		if at < 0 { // it has just joined; GetByIndex would panic
			continue
		}
		if v := rs.LastCommit.GetByIndex(at); v != nil && !v.BlockID.IsZero() {
			list[i].Signed, list[i].At = v.Height, v.Timestamp
		}
	}
	return list
}

// markSilent sets Silent from the votes of the current height. It considers the vote sets from the
// newest back to the first one whose votes have had time to arrive.
func markSilent(rs *cstypes.RoundState, list []Validator, now time.Time) {
	var voteSets []*types.VoteSet // newest first
	for r := rs.Round; r >= 0; r-- {
		voteSets = append(voteSets, rs.Votes.Precommits(r), rs.Votes.Prevotes(r))
	}
	voted := make([]bool, len(list))
	for i, voteSet := range voteSets {
		var times []time.Time
		for k := range list {
			if v := voteSet.GetByIndex(int32(k)); v != nil {
				voted[k], times = true, append(times, v.Timestamp)
			}
		}
		slices.SortFunc(times, time.Time.Compare)
		if len(times) > 0 && now.Sub(times[len(times)/2]) > voteWait(rs.Round-int32(i/2)) {
			for k := range list {
				list[k].Silent = !voted[k]
			}
			return
		}
	}
}

// voteWait returns how long the prevotes or precommits of a round may take to arrive. A validator
// that has received no proposal votes only after its timeout, which grows with each round.
func voteWait(round int32) time.Duration {
	return stalledAfter + time.Duration(round)*500*time.Millisecond
}
