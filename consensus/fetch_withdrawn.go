package consensus

import (
	"sync/atomic"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/p2p"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	"github.com/cometbft/cometbft/statesync"
)

// withdrawnPolls is the number of polls, answered only with other snapshots, after which a snapshot
// counts as withdrawn. A busy peer may skip a few.
const withdrawnPolls = 10

// availability records what peers have sent since the last poll.
type availability struct {
	current atomic.Bool // an offer or a chunk of the snapshot that is being restored
	other   atomic.Bool // an offer of another snapshot
	misses  int         // used only by pollOffers
}

// pollOffers asks the peers for their snapshots, and abandons the one that is being restored once
// they offer only others. Peers delete old snapshots, but CometBFT ignores the answer that a chunk
// is missing, and waits two minutes for each snapshot that it was once offered. That answer alone
// is not enough here either, or one faulty peer could cancel every attempt.
func (f *fetch) pollOffers(peers p2p.Broadcaster) {
	s, next, a := f.now.Load(), f.applied.Load(), &f.availability
	current, other := a.current.Swap(false), a.other.Swap(false)
	if s == nil || next >= s.Chunks || current {
		a.misses = 0
		return
	}
	if other {
		a.misses++
	}
	if a.misses < withdrawnPolls {
		peers.TryBroadcast(p2p.Envelope{
			ChannelID: statesync.SnapshotChannel, Message: &ssproto.SnapshotsRequest{},
		})
		return
	}
	a.misses = 0
	// Only a chunk ends CometBFT's wait. It ignores this one if it has the real one.
	f.deliver(&ssproto.ChunkRequest{Height: s.Height, Format: s.Format, Index: next}, []byte{})
}

// abandons reports whether r has the empty chunk of pollOffers.
func abandons(r *abci.RequestApplySnapshotChunk) bool {
	return r.Sender == "" && len(r.Chunk) == 0
}
