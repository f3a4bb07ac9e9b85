package consensus

import (
	"fmt"

	cmtdb "github.com/cometbft/cometbft-db"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

// saveSnapshotCommit stores the commit of the height that a joining node restores. CometBFT stores
// it only after the state and without a sync, but cannot start with a state that lacks it.
func saveSnapshotCommit(blockDB cmtdb.DB, c *types.Commit) (err error) {
	defer caught(&err)
	return blocks.NewBlockStore(synced{blockDB}).SaveSeenCommit(c.Height, c)
}

// noteRestored lets a joining node resume if it was stopped after restoring a snapshot but before
// storing its first block. CometBFT would conclude that blocks were lost, unless the height is
// recorded as an offline state sync.
func noteRestored(states sm.Store, db cmtdb.DB) error {
	st, err := states.Load()
	if err != nil || st.LastBlockHeight == 0 || db == nil {
		return err
	}
	if blocks.NewBlockStore(db).Height() > 0 {
		return nil
	}
	if results, err := states.LoadFinalizeBlockResponse(st.LastBlockHeight); err == nil &&
		results != nil {
		return nil // the node executed this block, so it really is lost
	}
	if err := states.SetOfflineStateSyncHeight(st.LastBlockHeight); err != nil {
		return fmt.Errorf("consensus: restored state: %w", err)
	}
	return nil
}
