package consensus

import (
	"sync/atomic"

	cmtdb "github.com/cometbft/cometbft-db"
	cs "github.com/cometbft/cometbft/consensus"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

// Checkpointer is an application whose state becomes durable only at some blocks.
type Checkpointer interface {
	// Checkpointing reports whether the next Commit may make the executed block's state durable.
	Checkpointing() bool
}

// lastResponseKey is where CometBFT keeps the response to the last FinalizeBlock.
const lastResponseKey = "lastABCIResponseKey"

// lazyResponses is a state store that syncs the response to a block only before a checkpoint.
// CometBFT needs it only if the application restarts at that block's height. Otherwise the block is
// executed again, or the response has become durable with the state that follows it.
type lazyResponses struct {
	cmtdb.DB
	app Checkpointer
}

// SetSync implements db.DB.
func (s lazyResponses) SetSync(key, value []byte) error {
	if string(key) == lastResponseKey && !s.app.Checkpointing() {
		return s.Set(key, value)
	}
	return s.DB.SetSync(key, value)
}

// validatorCache is a state store that remembers the validators of the last block, which the next
// one needs. CometBFT would derive them anew for each block, by rotating the proposer through as
// many as 100,000 heights.
type validatorCache struct {
	sm.Store
	last atomic.Pointer[validatorsAt]
}

type validatorsAt struct {
	height int64
	set    *types.ValidatorSet
}

func (n *Node) installValidatorCache() {
	store := privateField(blockExecutor(n.book.view.state.(*cs.State)), "store").(*sm.Store)
	*store = &validatorCache{Store: *store}
}

func blockExecutor(state *cs.State) *sm.BlockExecutor {
	return *privateField(state, "blockExec").(**sm.BlockExecutor)
}

// Save implements state.Store.
func (c *validatorCache) Save(st sm.State) error {
	c.last.Store(&validatorsAt{st.LastBlockHeight, st.LastValidators.Copy()})
	return c.Store.Save(st)
}

// LoadValidators implements state.Store.
func (c *validatorCache) LoadValidators(height int64) (*types.ValidatorSet, error) {
	if last := c.last.Load(); last != nil && last.height == height {
		return last.set.Copy(), nil
	}
	return c.Store.LoadValidators(height)
}
