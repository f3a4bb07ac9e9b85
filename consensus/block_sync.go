package consensus

import (
	"reflect"
	"sync"
	"time"

	"github.com/cometbft/cometbft/blocksync"
	"github.com/cometbft/cometbft/p2p"
	bcproto "github.com/cometbft/cometbft/proto/tendermint/blocksync"
)

// blockSync is CometBFT's name for its block sync reactor.
const blockSync = "BLOCKSYNC"

// delayedBlockSync delays block sync until the node has all the headers that evidence in a block
// can refer to.
type delayedBlockSync struct {
	*blocksync.Reactor
	node *Node
}

// Start implements service.Service.
func (r *delayedBlockSync) Start() error {
	poll := func() {
		pollPeerHeights(r.Switch, r.node.node.ConsensusReactor().WaitSync, r.node.node.Quit())
	}
	st, err := r.node.states.Load()
	if err != nil || st.LastBlockHeight == 0 {
		// a joining node fetches the headers in syncStateProvider.Commit
		if r.node.node.Config().StateSync.Enable {
			go poll()
		}
		return r.Reactor.Start()
	}
	go func() {
		if r.node.fillHistory(&st) != nil {
			return
		}
		if err := r.Reactor.Start(); err != nil {
			r.node.alarm.Raise(err)
			return
		}
		poll()
	}()
	return nil
}

// peerHeightsEvery is the interval of pollPeerHeights. Block sync begins to fetch after 3 s, and
// checks every second whether it has caught up. The second poll therefore comes just in time, and
// later ones cannot keep coming just before that check.
const peerHeightsEvery = 1550 * time.Millisecond

// pollPeerHeights asks the peers for their heights while block sync runs. CometBFT asks only every
// 10 s, so it would stop at the heights from when the peers connected, and leave the blocks since
// then to consensus, which catches up much more slowly.
func pollPeerHeights(peers p2p.Broadcaster, syncing func() bool, end <-chan struct{}) {
	for tick := time.Tick(peerHeightsEvery); ; {
		select {
		case <-end:
			return
		case <-tick:
		}
		if !syncing() {
			return
		}
		peers.TryBroadcast(p2p.Envelope{
			ChannelID: blocksync.BlocksyncChannel, Message: &bcproto.StatusRequest{},
		})
	}
}

// setStartHeight tells block sync the height at which it will begin after state sync.
//
// CometBFT v0.40.0 leaves that at 1. It then takes the snapshot for blocks that it fetched long
// ago, concludes that its peers have stalled, and switches to consensus before its first request is
// answered. A node that is far behind a busy network may never catch up there. The field has no
// setter, and CometBFT's node does not let a custom reactor take over after state sync.
func setStartHeight(r *blocksync.Reactor, height int64) {
	pool := privateField(r, "pool").(**blocksync.BlockPool)
	lock := privateField(*pool, "mtx").(sync.Locker)
	lock.Lock()
	defer lock.Unlock()
	*privateField(*pool, "startHeight").(*int64) = height
}

// privateField returns a pointer to an unexported field of the struct that p points to.
func privateField(p any, name string) any {
	f := reflect.ValueOf(p).Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface()
}
