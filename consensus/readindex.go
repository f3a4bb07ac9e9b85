package consensus

import (
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"

	"weir/consensus/readindex"
)

// ReadIndex returns the reactor that checks whether this node has every block that the network has
// decided.
func (n *Node) ReadIndex() *readindex.Reactor { return n.index }

func (n *Node) newReadIndex(chainID string, signs *doubleSignGuard) *readindex.Reactor {
	if n.remote != nil {
		return readindex.NewRemote(chainID, n.remote.key, n.remote.listener, indexChain{signs, n})
	}
	return readindex.New(chainID, signs.Key(), indexChain{signs, n})
}

// readIndexOption is a node.Option that installs the ReadIndex reactor.
func (n *Node) readIndexOption(of *node.Node) {
	n.index.SetLogger(of.Logger)
	node.CustomReactors(map[string]p2p.Reactor{readindex.ReactorName: n.index})(of)
}

// indexChain implements readindex.Chain.
type indexChain struct {
	*doubleSignGuard
	node *Node
}

// Stored implements readindex.Chain.
func (c indexChain) Stored() (height int64, next [2]*types.ValidatorSet, err error) {
	defer caught(&err)
	st, err := c.node.states.Load()
	return st.LastBlockHeight, [2]*types.ValidatorSet{st.Validators, st.NextValidators}, err
}
