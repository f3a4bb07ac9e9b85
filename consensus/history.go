package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/cometbft/cometbft/blocksync"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"

	"weir/app/headertree"
	"weir/consensus/history"
)

// trustStore is the name of the store that keeps validator set changes and header hashes after
// their blocks are pruned.
const trustStore = "trust"

// historyOption is a node.Option that installs the history reactor, through which peers exchange
// the headers that evidence of misbehaviour can refer to. A node that starts from a snapshot does
// not take part in consensus until it has those headers.
func (n *Node) historyOption(of *node.Node) {
	n.past = history.NewReactor(of.GenesisDoc().ChainID)
	n.past.SetLogger(of.Logger)
	all := map[string]p2p.Reactor{history.ReactorName: n.past}
	if r, ok := of.Switch().Reactor(blockSync); ok {
		if own, ok := r.(*blocksync.Reactor); ok {
			all[blockSync] = &delayedBlockSync{Reactor: own, node: n}
			n.installEvidencePool(executorOf(own), of.EvidencePool())
			if !of.Config().BlockSync.AdaptiveSync { // then consensus validates undecided blocks meanwhile
				pinValidatedBlocks(own)
			}
		}
	}
	node.CustomReactors(all)(of)
}

func (n *Node) openHistory(c *Config) error {
	db, err := c.openStore(&cfg.DBContext{ID: trustStore, Config: n.node.Config()})
	if err != nil {
		return err
	}
	n.copied[trustStore], n.opened = db.(cometDB), append(n.opened, db)
	n.trust, err = history.Open(db, n.node.BlockStore(), n.states)
	n.past.Store, n.past.Window = n.trust, n.window()
	return err
}

func (n *Node) window() *history.Window {
	return &history.Window{
		Blocks: n.node.BlockStore(), States: n.states, BlockDB: n.copied["blockstore"],
		StateDB: n.copied["state"], Trust: n.copied[trustStore],
		Initial: max(n.node.GenesisDoc().InitialHeight, 1),
	}
}

// fillHistory fetches the headers that evidence can refer to. An error raises the alarm, unless the
// node is stopping.
func (n *Node) fillHistory(st *sm.State) (err error) {
	defer func() {
		if err != nil && n.source.Context().Err() == nil {
			n.alarm.Raise(err)
		}
	}()
	defer caught(&err)
	return n.past.Fill(n.source.Context(), st)
}

// syncStateProvider extends headerSource for a joining node. Before the snapshot is restored, it
// verifies the chain of trust and fetches the headers that evidence can refer to.
type syncStateProvider struct {
	*headerSource
	node    *Node
	appHash []byte   // against which the snapshot is restored
	state   sm.State // the state from which CometBFT will start
}

// AppHash implements statesync.StateProvider. CometBFT calls it before State.
func (p *syncStateProvider) AppHash(ctx context.Context, height uint64) (_ []byte, err error) {
	p.appHash, err = p.headerSource.AppHash(ctx, height)
	return p.appHash, err
}

// State implements statesync.StateProvider.
func (p *syncStateProvider) State(ctx context.Context, height uint64) (st sm.State, err error) {
	if p.state, err = p.headerSource.State(ctx, height); err != nil {
		return p.state, err
	}
	if !bytes.Equal(p.state.AppHash, p.appHash) { // only the former has a chain of trust
		return p.state, errors.New("consensus: the servers have sent two headers for one height")
	}
	trusted := p.node.node.Config().StateSync.TrustHeight
	if err = verifyTrustChain(ctx, p.headerSource, trusted, &p.state); errors.Is(err, errTrust) {
		p.node.alarm.Raise(err)
	}
	return p.state, err
}

// Commit implements statesync.StateProvider. CometBFT calls it after State.
func (p *syncStateProvider) Commit(ctx context.Context, height uint64) (*types.Commit, error) {
	c, err := p.headerSource.Commit(ctx, height)
	if err == nil && p.state.LastBlockHeight == int64(height) {
		err = p.node.fillHistory(&p.state)
	}
	if err == nil {
		err = saveSnapshotCommit(p.node.copied["blockstore"], c)
	}
	if err == nil {
		err = p.node.evidence.setSnapshotHeight(int64(height))
	}
	if err == nil {
		r, _ := p.node.node.Switch().Reactor(blockSync)
		setStartHeight(r.(*delayedBlockSync).Reactor, int64(height)+1)
	}
	return c, err
}

// Transitions returns the changes of the validator set at the heights in (from, to], ascending,
// also those whose blocks were pruned. A node that joined later first fetches them from its peers.
//
// Errors: ErrNoBlock if no peer has them.
func (n *Node) Transitions(from, to int64) (all []Transition, err error) {
	defer caught(&err)
	if all, err = n.trust.List(from, to); !errors.Is(err, history.ErrJoinedLater) {
		return all, err
	}
	genesis := n.node.GenesisDoc().ValidatorHash()
	if failure := n.past.FillChanges(n.source.Context(), genesis); failure != nil {
		return nil, fmt.Errorf("%w, and %w", err, failure)
	}
	return n.trust.List(from, to)
}

// Path returns the Merkle path of the header at a height in a header tree from the replicated
// state. A node that joined later first fetches the missing header hashes from its peers.
//
// Errors: ErrNoBlock if no peer has them.
func (n *Node) Path(ctx context.Context, tree *headertree.Tree, height int64) (
	path []headertree.Hash, err error,
) {
	defer caught(&err)
	if err := n.KeepHashes(ctx, int64(tree.First), int64(tree.First+tree.Size-1), tree); err != nil {
		return nil, err
	}
	return n.trust.Path(tree, height)
}

// KeepHashes stores the header hashes from first to last. It fetches those from before the node
// joined, and verifies them against the header tree of the replicated state, unless that is nil.
func (n *Node) KeepHashes(
	ctx context.Context, first, last int64, agreed *headertree.Tree,
) (err error) {
	defer caught(&err)
	if err := n.trust.StoreHashes(last); err != nil {
		return err
	}
	if from, _ := n.trust.Hashes(); from > first && agreed != nil {
		return n.past.FillHashes(ctx, agreed)
	}
	return nil
}

// Subtree returns the root of a complete subtree of the tree over the headers from first on.
func (n *Node) Subtree(first int64, level int, index int64) (_ headertree.Hash, err error) {
	defer caught(&err)
	return n.trust.Subtree(uint64(first), level, uint64(index))
}
