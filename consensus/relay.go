package consensus

import (
	"sync"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	cstypes "github.com/cometbft/cometbft/consensus/types"
	"github.com/cometbft/cometbft/libs/events"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/relay"
)

// installRelay wraps the consensus reactor of a node that has not started.
func (n *Node) installRelay(blockBytes func() int64) {
	n.relay = relay.New(n.node.ConsensusReactor(), relay.Config{
		ChainID: n.node.GenesisDoc().ChainID, Address: n.book.view.address, Pool: n.pool,
		Blocks: n.node.BlockStore(), Listen: n.replaceListener,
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

// reactorListener is the name under which CometBFT's consensus reactor listens to events.
const reactorListener = "consensus-reactor"

// replaceListener implements relay.Config.Listen. Like the handlers that it replaces, it refreshes
// the copy of the round state from which CometBFT's reactor gossips.
func (n *Node) replaceListener(event string, handle events.EventCallback) error {
	state, reactor := n.book.view.state.(*cs.State), n.node.ConsensusReactor()
	lock := privateField(reactor, "rsMtx").(sync.Locker)
	copied := privateField(reactor, "rs").(*cstypes.RoundState)
	return listenersOf(state).AddListenerForEvent(reactorListener, event, func(data events.EventData) {
		lock.Lock()
		*copied = state.RoundState // events are fired with the state locked
		lock.Unlock()
		handle(data)
	})
}

func listenersOf(state *cs.State) events.EventSwitch {
	return *privateField(state, "evsw").(*events.EventSwitch)
}

// RoundTrip returns the recent duration of a round trip to a quorum, or 0 if it is unknown.
func (n *Node) RoundTrip() time.Duration { return n.relay.RoundTrip() }
