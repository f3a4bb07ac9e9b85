package relay

import (
	"fmt"
	"sync/atomic"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/p2p"
	cmtcons "github.com/cometbft/cometbft/proto/tendermint/consensus"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// maxHold is how long block parts are held back from a peer that stays at one height without asking
// for them. Liveness thus does not depend on the fast path.
const maxHold = 5 * time.Second

// Votes are held back for two round trips from the first vote of a height, within these bounds.
// Otherwise every node would relay every vote to every peer.
const minVoteHold, maxVoteHold = 250 * time.Millisecond, time.Second

// link is a peer that supports this protocol. CometBFT's gossip sends to the peer through it.
type link struct {
	p2p.Peer
	roundTrip func() time.Duration

	wants   atomic.Int64 // the height up to which the peer has asked for block parts
	changed signal       // wants or the peer's round has changed
	fetches chan int64   // heights that the peer has asked for

	parts, votes holdTimer // each is used by only one of CometBFT's gossip routines

	early buffer // guarded by the mutex of the Reactor
	asked int64  // the last height for which the driver has asked the peer for parts
}

const linkKey = "weir/relay"

// linkOf returns nil for a peer of an earlier release.
func linkOf(peer p2p.Peer) *link {
	l, _ := peer.Get(linkKey).(*link)
	return l
}

func (l *link) state() *cs.PeerState { return l.Get(types.PeerStateKey).(*cs.PeerState) }

// Send implements p2p.Peer. CometBFT sends a part or a vote again if it returns false.
func (l *link) Send(e p2p.Envelope) bool {
	due := true
	switch m := e.Message.(type) {
	case *cmtcons.BlockPart:
		due = l.hold(m)
	case *cmtcons.Vote:
		if m.Vote.Height < l.state().GetHeight() {
			return true // the peer has decided that height
		}
		held := l.votes.elapsed(m.Vote.Height)
		due = l.wants.Load() >= m.Vote.Height ||
			held >= minVoteHold && held >= min(2*l.roundTrip(), maxVoteHold)
	}
	return due && l.Peer.Send(e)
}

// holdTimer measures the time since the first message of the highest height so far.
type holdTimer struct {
	height int64
	since  time.Time
}

func (t *holdTimer) elapsed(height int64) time.Duration {
	if height > t.height {
		t.height, t.since = height, time.Now()
	}
	return time.Since(t.since)
}

// hold waits until the peer needs a part, or returns false once it has left the part's round.
func (l *link) hold(part *cmtcons.BlockPart) bool {
	expired := time.After(maxHold - l.parts.elapsed(part.Height))
	for l.wants.Load() < part.Height {
		if at := l.state().GetRoundState(); at.Height != part.Height || at.Round != part.Round {
			return false
		}
		select {
		case <-l.changed:
		case <-expired:
			return true
		case <-l.Quit():
			return false
		}
	}
	return true
}

// push drops the message if the peer's queue is full.
func (l *link) push(m *message) bool {
	return l.TrySend(p2p.Envelope{ChannelID: pushChannel, Message: m})
}

// serveFetches answers the peer's requests until it disconnects or the block store fails.
func (l *link) serveFetches(blocks sm.BlockStore) (err error) {
	defer func() {
		if p := recover(); p != nil { // how CometBFT reports that it cannot read
			err = fmt.Errorf("relay: reading a block: %v", p)
		}
	}()
	for {
		select {
		case height := <-l.fetches:
			l.sendDecided(blocks, height)
		case <-l.Quit():
			return nil
		}
	}
}

// sendDecided sends the precommits first, because they tell CometBFT which parts to accept.
func (l *link) sendDecided(blocks sm.BlockStore, height int64) {
	commit := blocks.LoadSeenCommit(height)
	if commit == nil {
		return
	}
	send := func(kind uint32, body []byte) bool {
		m := newMessage(kind, height, commit.Round, body)
		return l.Peer.Send(p2p.Envelope{ChannelID: fetchChannel, Message: m})
	}
	for i, signature := range commit.Signatures {
		if signature.BlockIDFlag == types.BlockIDFlagCommit &&
			!send(kindVote, marshal(commit.GetVote(int32(i)).ToProto())) {
			return
		}
	}
	for i := range int(commit.BlockID.PartSetHeader.Total) {
		part, err := blocks.LoadBlockPart(height, i).ToProto() // fails if it has been pruned
		if err != nil || !send(kindPart, marshal(part)) {
			return
		}
	}
}

// signal wakes one goroutine. It must have a capacity of one.
type signal chan struct{}

func (s signal) notify() {
	select {
	case s <- struct{}{}:
	default:
	}
}
