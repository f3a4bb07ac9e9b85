package consensus

import (
	"context"
	"errors"

	"github.com/cometbft/cometbft/blocksync"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"

	"weir/app/headertree"
	"weir/consensus/history"
)

// trustStore is the name of the store of what is kept of the chain's history.
const trustStore = "trust"

// blockSync is what CometBFT calls the reactor that fetches blocks.
const blockSync = "BLOCKSYNC"

// pastOption is a node.Option: peers give each other the headers that evidence may name, and a node
// that begins in the midst of a chain does not take part before it has them.
func (n *Node) pastOption(of *node.Node) {
	n.past = history.NewReactor(of.GenesisDoc().ChainID)
	n.past.SetLogger(of.Logger)
	all := map[string]p2p.Reactor{history.ReactorName: n.past}
	if r, ok := of.Switch().Reactor(blockSync); ok {
		if own, ok := r.(*blocksync.Reactor); ok {
			all[blockSync] = &lateBlocks{own, n}
		}
	}
	node.CustomReactors(all)(of)
}

func (n *Node) window() *history.Window {
	return &history.Window{
		Blocks: n.node.BlockStore(), States: n.states, BlockDB: n.copied["blockstore"],
		StateDB: n.copied["state"], Trust: n.copied[trustStore],
		Initial: max(n.node.GenesisDoc().InitialHeight, 1),
	}
}

// lateBlocks fetches no block before the node has the headers that evidence in one may name.
type lateBlocks struct {
	*blocksync.Reactor
	node *Node
}

// Start implements service.Service.
func (r *lateBlocks) Start() error {
	st, err := r.node.states.Load()
	if err != nil || st.LastBlockHeight == 0 { // a join has them before CometBFT has its state
		return r.Reactor.Start()
	}
	go func() {
		if r.node.fill(&st) == nil {
			err = r.Reactor.Start()
		}
		if err != nil {
			r.node.alarm.Raise(err)
		}
	}()
	return nil
}

// fill fetches the headers that evidence may name. It raises what the node cannot go on with.
func (n *Node) fill(st *sm.State) (err error) {
	defer func() {
		if err != nil && n.source.Context().Err() == nil {
			n.alarm.Raise(err)
		}
	}()
	defer caught(&err)
	return n.past.Fill(n.source.Context(), st)
}

// stateProvider fetches the same for a node that joins, before its snapshot is restored.
type stateProvider struct {
	*headersSource
	node  *Node
	state sm.State // that CometBFT will begin with
}

// State implements statesync.StateProvider.
func (p *stateProvider) State(ctx context.Context, height uint64) (st sm.State, err error) {
	if p.state, err = p.headersSource.State(ctx, height); err != nil {
		return p.state, err
	}
	trusted := p.node.node.Config().StateSync.TrustHeight
	if err = byLinks(ctx, p.headersSource, trusted, &p.state); errors.Is(err, errTrust) {
		p.node.alarm.Raise(err)
	}
	return p.state, err
}

// Commit implements statesync.StateProvider. CometBFT asks for it after the state.
func (p *stateProvider) Commit(ctx context.Context, height uint64) (*types.Commit, error) {
	c, err := p.headersSource.Commit(ctx, height)
	if err == nil && p.state.LastBlockHeight == int64(height) {
		err = p.node.fill(&p.state)
	}
	return c, err
}

// Path proves that a tree over headers, which the network has agreed on, has the one at a height. A
// node that joined later asks its peers for the hashes that it does not have.
//
// Errors: ErrNoBlock when nobody has them.
func (n *Node) Path(ctx context.Context, tree *headertree.Tree, height int64) (
	path []headertree.Hash, err error,
) {
	defer caught(&err)
	if from, _ := n.trust.Hashes(); from > int64(tree.First) {
		if err := n.past.FillHashes(ctx, tree); err != nil {
			return nil, err
		}
	}
	return n.trust.Path(tree, height)
}
