package consensus

import (
	"testing"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/blocksync"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
)

func TestBlockSyncDoesNotEndAtTheSnapshot(t *testing.T) {
	r := blocksync.NewReactor(false, false, sm.State{InitialHeight: 1}, nil,
		blocks.NewBlockStore(cmtdb.NewMemDB()), nil, 0, blocksync.NopMetrics())
	pool := *privateField(r, "pool").(**blocksync.BlockPool)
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
