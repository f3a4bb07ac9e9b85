package consensus

import (
	"errors"

	abci "github.com/cometbft/cometbft/abci/types"
	sm "github.com/cometbft/cometbft/state"
)

// Results returns the results of the transactions in a committed block. kept is false if this node
// has pruned them, or executed the block under an older release that did not store them.
func (n *Node) Results(h int64) (results []*abci.ExecTxResult, kept bool, err error) {
	defer caught(&err)
	r, err := n.states.LoadFinalizeBlockResponse(h)
	if _, missing := errors.AsType[sm.ErrNoABCIResponsesForHeight](err); missing {
		m := n.node.BlockStore().LoadBlockMeta(h)
		return nil, m != nil && m.NumTxs == 0, nil
	}
	if err != nil {
		return nil, false, err
	}
	return r.TxResults, true, nil
}

// CatchingUp reports whether the node is still syncing and has not yet switched to consensus.
func (n *Node) CatchingUp() bool { return n.node.ConsensusReactor().WaitSync() }
