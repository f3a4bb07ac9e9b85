package consensus

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/blocksync"
	"github.com/cometbft/cometbft/p2p"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

func TestBlockSyncDoesNotEndAtTheSnapshot(t *testing.T) {
	r := blocksync.NewReactor(false, false, sm.State{InitialHeight: 1}, nil,
		blocks.NewBlockStore(cmtdb.NewMemDB()), nil, 0, blocksync.NopMetrics())
	pool := poolOf(r)
	*privateField(pool, "height").(*int64) = 501 // as Reactor.Enable does
	pool.SetPeerRange("peer", 1, 9000)
	endsAtFirstRequest := func() bool {
		*privateField(pool, "startTime").(*time.Time) = time.Now().Add(-3 * time.Second)
		return pool.IsCaughtUp()
	}
	if !endsAtFirstRequest() {
		t.Error("CometBFT has been corrected: delete setStartHeight")
	}
	if setStartHeight(r, 501); endsAtFirstRequest() {
		t.Error("block sync ends 8,500 blocks behind its peer")
	}
}

type hookedEvidence struct {
	sm.EvidencePool
	before, after func()
}

func (h hookedEvidence) CheckEvidence(list types.EvidenceList) error {
	h.before()
	defer h.after()
	return h.EvidencePool.CheckEvidence(list)
}

func TestBlockSyncSurvivesLosingThePeerOfTheBlockItValidates(t *testing.T) {
	homes, err := InitNetwork(memoryDir(t), 4, freePorts(t, 4), []byte(`{}`), "sync")
	if err != nil {
		t.Fatal(err)
	}
	var peer *Node
	for _, h := range homes[1:] {
		if peer, err = Start(t.Context(), Config{Home: h.Dir, App: &chainApp{}}); err != nil {
			t.Fatal(err)
		}
		defer peer.Stop()
	}
	const height = 6
	waitHeight(t, peer, height)

	var losses atomic.Int32
	late, err := build(t.Context(), Config{Home: homes[0].Dir, App: &chainApp{}},
		func(n *Node, app *fetchApp, c *Config) error {
			r, _ := n.node.Switch().Reactor(blockSync)
			pool := poolOf(r.(*delayedBlockSync).Reactor)
			executor := executorOf(r.(*delayedBlockSync).Reactor)
			losePeersAt := func(height int64) func() {
				return func() {
					if !pool.IsRunning() || pool.Height() != height {
						return
					}
					losses.Add(1)
					for _, p := range n.node.Switch().Peers().Copy() {
						pool.RemovePeer(p.ID())
					}
					time.Sleep(100 * time.Millisecond) // the pool drops their blocks asynchronously
				}
			}
			evidence := privateField(executor, "evpool").(*sm.EvidencePool)
			*evidence = hookedEvidence{*evidence, losePeersAt(1), losePeersAt(2)}
			go pollPeerHeights(n.node.Switch(), n.node.ConsensusReactor().WaitSync, n.node.Quit())
			return n.run(app, c)
		})
	if err != nil {
		t.Fatal(err)
	}
	defer late.Stop()
	if waitHeight(t, late, height); losses.Load() == 0 {
		t.Skip("on this slow machine, block sync gave up before its first block")
	}
}

func TestBlockSyncFetchesOnceAQuorumHasReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := blocksync.NewReactor(true, false, sm.State{InitialHeight: 1}, nil,
			blocks.NewBlockStore(cmtdb.NewMemDB()), nil, 0, blocksync.NopMetrics())
		pool := poolOf(r)
		for _, c := range []struct {
			peer p2p.ID
			wait time.Duration
		}{{"a", peerHeightsWait}, {"b", 0}} {
			pool.SetPeerRange(c.peer, 1, 1)
			began := time.Now()
			if awaitPeerHeights(t.Context(), pool, 4); time.Since(began).Round(time.Second) != c.wait {
				t.Errorf("it waits %v after peer %s", time.Since(began), c.peer)
			}
		}
		requests := make(chan blocksync.BlockRequest, 2)
		*privateField(pool, "requestsCh").(*chan<- blocksync.BlockRequest) = requests
		hasten(r)
		began := time.Now()
		if err := pool.Start(); err != nil {
			t.Fatal(err)
		}
		if <-requests; time.Since(began) > caughtUpEvery {
			t.Errorf("the first request takes %v", time.Since(began))
		}
		if err := pool.Stop(); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute) // the pool's goroutines end
	})
}
