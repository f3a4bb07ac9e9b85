package consensus

import (
	"time"

	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/relay"
)

// installRelay wraps the consensus reactor of a node that has not started.
func (n *Node) installRelay(blockBytes func() int64) {
	n.relay = relay.New(n.node.ConsensusReactor(), relay.Config{
		ChainID: n.node.GenesisDoc().ChainID, Address: n.book.view.address, Pool: n.pool,
		Blocks: n.node.BlockStore(), Events: n.node.EventBus(),
		RoundState: n.book.view.state.GetRoundState, InitialHeight: n.node.GenesisDoc().InitialHeight,
		MaxBlockBytes: func() int64 {
			if blockBytes == nil {
				return types.MaxBlockSizeBytes
			}
			return blockBytes()*9/8 + maxBlockOverhead // each transaction also has a tag and a length
		},
	})
	node.CustomReactors(map[string]p2p.Reactor{relay.ReactorName: n.relay})(n.node)
}

// RoundTrip returns the recent duration of a round trip to a quorum, or 0 if it is unknown.
func (n *Node) RoundTrip() time.Duration { return n.relay.RoundTrip() }
