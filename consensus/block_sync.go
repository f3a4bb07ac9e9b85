package consensus

import (
	"context"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/cometbft/cometbft/blocksync"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/libs/service"
	"github.com/cometbft/cometbft/p2p"
	bcproto "github.com/cometbft/cometbft/proto/tendermint/blocksync"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// blockSync is CometBFT's name for its block sync reactor.
const blockSync = "BLOCKSYNC"

// delayedBlockSync delays block sync until the node has all the headers that evidence in a block
// can refer to.
type delayedBlockSync struct {
	*blocksync.Reactor
	node   *Node
	ending atomic.Bool // endWhenStalled has decided to end it
}

// Start implements service.Service.
func (r *delayedBlockSync) Start() error {
	poll := func() {
		go r.endWhenStalled()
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
		r.node.unlessStopping(func() {
			if r.node.fillHistory(&st) != nil {
				return
			}
			awaitPeerHeights(r.node.source.Context(), poolOf(r.Reactor), st.Validators.Size())
			hasten(r.Reactor)
			if err := r.Reactor.Start(); err != nil {
				r.node.alarm.Raise(err)
			}
		})
		poll()
	}()
	return nil
}

// Stop implements service.Service. The reactor need not be running.
func (r *delayedBlockSync) Stop() error {
	if !r.IsRunning() {
		return nil
	}
	return r.Reactor.Stop()
}

const (
	// peerHeightsEvery is the interval of pollPeerHeights. Consensus fetches any later blocks.
	peerHeightsEvery = 250 * time.Millisecond
	// caughtUpEvery is how often block sync checks whether it has caught up.
	caughtUpEvery = 50 * time.Millisecond
	// peerHeightsWait bounds awaitPeerHeights. It is when CometBFT first checks that.
	peerHeightsWait = time.Second
	// peerConnWait is how long CometBFT waits for peers before it fetches a block.
	peerConnWait = 3 * time.Second
)

// awaitPeerHeights waits until as many peers have reported their heights as this node needs for a
// quorum. One peer could be as far behind as this node, and block sync would then end without the
// blocks that the check for double signing reads.
func awaitPeerHeights(ctx context.Context, pool *blocksync.BlockPool, validators int) {
	reported := func() int {
		defer lockPrivate(pool).Unlock()
		return reflect.ValueOf(privateField(pool, "peers")).Elem().Len()
	}
	ctx, cancel := context.WithTimeout(ctx, peerHeightsWait)
	defer cancel()
	for ctx.Err() == nil && reported() < validators*2/3 {
		select {
		case <-ctx.Done():
		case <-time.After(caughtUpEvery / 5):
		}
	}
}

// hasten makes a block sync that has not started fetch at once, and end as soon as it can.
func hasten(r *blocksync.Reactor) {
	pool := poolOf(r)
	*privateField(r, "intervalSwitchToConsensus").(*time.Duration) = caughtUpEvery
	*privateField(&pool.BaseService, "impl").(*service.Service) = eagerPool{pool}
}

type eagerPool struct{ *blocksync.BlockPool }

// OnStart implements service.Service. It differs from the pool's own method only in the start time,
// which cannot be changed once the goroutine runs.
func (p eagerPool) OnStart() error {
	lock := lockPrivate(p.BlockPool)
	*privateField(p.BlockPool, "startTime").(*time.Time) = time.Now().Add(-peerConnWait)
	lock.Unlock()
	go request(p.BlockPool)
	return nil
}

// request is the routine of a pool that requests blocks.
//
//go:linkname request github.com/cometbft/cometbft/blocksync.(*BlockPool).makeRequestersRoutine
func request(*blocksync.BlockPool)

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

const (
	// blockSyncPatience is how long block sync may wait for one block once it is nearly done.
	blockSyncPatience = 10 * time.Second
	// nearlyDone is a number of blocks that consensus can fetch in little time.
	nearlyDone = 100
	// following is how far block sync stays behind a network with which it has caught up.
	following = 10
)

// endWhenStalled leaves the last blocks to consensus if block sync no longer gains on its peers.
//
// The network may be waiting for this validator's votes. A peer that overstates its height keeps
// CometBFT in block sync until 30 s after its last block, or for much longer if that block is old.
// One that sends an invalid block also gets the sender of the next block banned for a minute, and
// block sync never ends while all peers are banned. If the others go on without this validator, an
// overstated height keeps it following them for ever.
func (r *delayedBlockSync) endWhenStalled() {
	pool := poolOf(r.Reactor)
	height, since := pool.Height(), time.Now()
	for tick := time.Tick(peerHeightsEvery); r.node.node.ConsensusReactor().WaitSync(); {
		select {
		case <-r.node.node.Quit():
			return
		case <-tick:
		}
		peers := r.Switch.Peers().Copy()
		first, second, _ := pool.PeekTwoBlocks()
		advances := first != nil && second != nil || pool.Height() != height
		if height = pool.Height(); advances && !halfAreBelow(peers, height+following) ||
			!pool.IsRunning() || !halfAreBelow(peers, height+nearlyDone) {
			since = time.Now()
		}
		if time.Since(since) < blockSyncPatience {
			continue
		}
		// The pool has caught up if it has a peer, and none is ahead.
		r.ending.Store(true)
		for _, p := range peers {
			pool.RemovePeer(p.ID())
		}
		pool.SetPeerRange("placeholder", 0, 0)
	}
}

// halfAreBelow reports whether at least half of the peers that have told consensus their height are
// not above the given one. A peer that is syncing tells none.
func halfAreBelow(peers []p2p.Peer, height int64) bool {
	known, below := 0, 0
	for _, p := range peers {
		if s, ok := p.Get(types.PeerStateKey).(*cs.PeerState); ok && s.GetHeight() > 0 {
			if known++; s.GetHeight() <= height {
				below++
			}
		}
	}
	return below > 0 && 2*below >= known
}

// setStartHeight tells block sync the height at which it will begin after state sync.
//
// CometBFT v0.40 leaves that at 1. It then takes the snapshot for blocks that it fetched long
// ago, concludes that its peers have stalled, and switches to consensus before its first request is
// answered. A node that is far behind a busy network may never catch up there. The field has no
// setter, and CometBFT's node does not let a custom reactor take over after state sync.
func setStartHeight(r *blocksync.Reactor, height int64) {
	pool := poolOf(r)
	defer lockPrivate(pool).Unlock()
	*privateField(pool, "startHeight").(*int64) = height
}

// pinValidatedBlocks keeps block sync from crashing when a peer disconnects.
//
// CometBFT v0.40 drops a peer's blocks from its pool even while it is validating one of them, and
// then dereferences that block in BlockPool.PopRequest. The evidence check is the last step of the
// validation, so it puts the block back and detaches it from the peer.
func pinValidatedBlocks(r *blocksync.Reactor) {
	executor := executorOf(r)
	evidence := privateField(executor, "evpool").(*sm.EvidencePool)
	*evidence = &blockPinner{*evidence, executor, poolOf(r)}
}

type blockPinner struct {
	sm.EvidencePool
	executor *sm.BlockExecutor
	pool     *blocksync.BlockPool
}

// CheckEvidence implements state.EvidencePool.
func (p *blockPinner) CheckEvidence(list types.EvidenceList) error {
	if err := p.EvidencePool.CheckEvidence(list); err != nil {
		return err
	}
	block := p.executor.GetLastValidatedBlock()
	defer lockPrivate(p.pool).Unlock()
	requesters := reflect.ValueOf(privateField(p.pool, "requesters")).Elem()
	if found := requesters.MapIndex(reflect.ValueOf(block.Height)); found.IsValid() {
		requester := found.Interface()
		defer lockPrivate(requester).Unlock()
		*privateField(requester, "block").(**types.Block) = block
		*privateField(requester, "gotBlockFrom").(*p2p.ID) = "validated"
	}
	return nil
}

// executorOf returns the executor that block sync shares with consensus.
func executorOf(r *blocksync.Reactor) *sm.BlockExecutor {
	return *privateField(r, "blockExec").(**sm.BlockExecutor)
}

func poolOf(r *blocksync.Reactor) *blocksync.BlockPool {
	return *privateField(r, "pool").(**blocksync.BlockPool)
}

// lockPrivate locks and returns the mutex of the CometBFT struct that p points to.
func lockPrivate(p any) sync.Locker {
	lock := privateField(p, "mtx").(sync.Locker)
	lock.Lock()
	return lock
}

// privateField returns a pointer to an unexported field of the struct that p points to.
func privateField(p any, name string) any {
	f := reflect.ValueOf(p).Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface()
}
