package consensus

import (
	"bytes"
	"slices"
	"time"

	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/types"
)

// FORMER PACKAGE attendance knows who of the validators signs blocks, and whether this node keeps
// up with its peers.
//
//	FinalizeBlock: votes of the last commit --.
//	the round, if no block comes -------------+-> Report: validators, blocks, peers
//	heights that peers have announced --------'
//
// A block costs one pass over its votes. All else is looked up when somebody asks: nothing polls.
// While blocks stand still no commit tells who is missing; then the votes of the round do.
//
// What it must never do: change what a node decides or votes; wait for a block to be executed.

// AttendanceReport is how the network looks from this node.
type AttendanceReport struct {
	Height int64         // of the last block, 0: there is none yet
	Stands time.Duration // for how long no block has come
	Runs   time.Duration // the same, but not longer than this node runs
	// Executing is the height of the block that is being executed, 0: none is.
	Executing  int64
	CatchingUp bool
	Peers      int
	// Highest is the last block that some peer has.
	Highest int64
	// Left tells that a peer went on while no block came here, for as long as leftAfter.
	Left       bool
	Validators []Validator // those who sign blocks now
}

// Validator is one of those who sign blocks.
type Validator struct {
	Address []byte
	Power   int64
	Own     bool      // it is this node
	Signed  int64     // the last height whose block it has signed, 0: none that this node knows
	At      time.Time // about when
	// Silent tells that it has missed the last blocks, or the round if no block comes. A node that is
	// behind, or without peers, cannot tell.
	Silent bool
}

const (
	// silentFor is how long a validator may miss all blocks, by their time, before it is silent, and
	// silentBlocks how many it must have missed. Blocks do not wait for a slow one.
	silentFor    = 5 * time.Second
	silentBlocks = 3
	// stoodFor is how long no block must have come for the votes of the round to tell who is there.
	stoodFor = 3 * time.Second
	// leftAfter is how long a node may stand still while a peer goes on, which it has known as long.
	leftAfter = 2 * time.Minute
)

// Report looks how things are now.
func (b *Book) Report() AttendanceReport {
	now := time.Now()
	r, c, before := b.standing(now)
	if c == nil {
		return r
	}
	peers := c.peers()
	r.Peers, r.Highest = len(peers), highest(peers)
	r.Left = left(&r, peers, before)
	syncs := c.node.ConsensusReactor().WaitSync()
	r.CatchingUp = syncs || behind(r.Height, peers)
	if r.Stands > stoodFor && r.Executing == 0 || len(r.Validators) == 0 {
		if rs := c.round(); rs != nil && rs.Validators != nil {
			r.Validators = ofRound(rs, r.Validators)
			if !syncs {
				listen(rs, r.Validators, now)
			}
		}
	}
	blind := r.CatchingUp || r.Stands > stoodFor && (r.Peers == 0 || now.Sub(b.started) < silentFor)
	for i := range r.Validators {
		v := &r.Validators[i]
		v.Own = bytes.Equal(v.Address, c.own)
		v.Silent = v.Silent && !v.Own && !blind
	}
	b.recall(c, r.Validators)
	return r
}

// standing is what the last block told, and the highest block of a peer then.
func (b *Book) standing(now time.Time) (AttendanceReport, *chain, int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r := AttendanceReport{Height: b.height, Stands: max(0, now.Sub(b.came))}
	r.Runs = min(r.Stands, now.Sub(b.started))
	if b.executing {
		r.Executing = b.height + 1
	}
	for _, m := range b.lately {
		r.Validators = append(r.Validators, Validator{
			Address: m.address, Power: m.power, Signed: m.signed.height, At: m.signed.at,
			Silent: m.misses(sign{b.height - 1, b.made}),
		})
	}
	return r, b.chain, b.highest
}

// misses reports whether a validator has missed the last blocks. One that has just joined has not.
func (m *mark) misses(last sign) bool {
	since := m.voted
	if since.height < m.joined.height {
		since = m.joined
	}
	return last.height-since.height >= silentBlocks && last.at.Sub(since.at) >= silentFor
}

// left reports whether a peer went on while this node stood. A peer that has just come back counts
// later: the node may still get its blocks.
func left(r *AttendanceReport, peers []peer, before int64) bool {
	if r.Height == 0 || r.Runs < leftAfter { // who fetches a snapshot has no height yet
		return false
	}
	for _, p := range peers {
		if p.since >= leftAfter && p.height > max(before, r.Height) {
			return true
		}
	}
	return false
}

// ofRound are the validators of the block that is being decided, with what is known of them.
func ofRound(rs *cstypes.RoundState, known []Validator) []Validator {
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
		if at < 0 { // it has just joined; the last commit panics when it is asked for such a one
			continue
		}
		if v := rs.LastCommit.GetByIndex(at); v != nil && !v.BlockID.IsZero() {
			list[i].Signed, list[i].At = v.Height, v.Timestamp
		}
	}
	return list
}

// listen says who is silent by the votes for the block that is being decided.
func listen(rs *cstypes.RoundState, list []Validator, now time.Time) {
	var waves []*types.VoteSet // newest first
	for r := rs.Round; r >= 0; r-- {
		waves = append(waves, rs.Votes.Precommits(r), rs.Votes.Prevotes(r))
	}
	there := make([]bool, len(list))
	for i, wave := range waves {
		var times []time.Time
		for k := range list {
			if v := wave.GetByIndex(int32(k)); v != nil {
				there[k], times = true, append(times, v.Timestamp)
			}
		}
		slices.SortFunc(times, time.Time.Compare)
		if len(times) > 0 && now.Sub(times[len(times)/2]) > settles(rs.Round-int32(i/2)) {
			for k := range list {
				list[k].Silent = !there[k]
			}
			return
		}
	}
}

// settles is how long the votes of one kind may take to come. A validator that has got no proposal
// votes after its time-out, which grows with each round.
func settles(round int32) time.Duration {
	return stoodFor + time.Duration(round)*500*time.Millisecond
}
