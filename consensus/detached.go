package consensus

import (
	"bytes"
	"context"
	"errors"
	"sync"

	cmtdb "github.com/cometbft/cometbft-db"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/types"
	"github.com/cosmos/gogoproto/proto"
)

// Detached is a node without sockets, whose caller carries the messages. It has the state machine,
// WAL, stores, signer, mempool and recovery of a real node. Package simulator builds on it.
type Detached struct {
	*Node
	Comet *node.Node
	State *cs.State

	dbs   map[string]cmtdb.DB // as Config.DBWrap has returned them
	joins bool                // it waits for Join
}

// InitDetached creates a home of the production profile with a given validator key. With twin, the
// node does not check whether another one uses that key.
func InitDetached(home string, genesis, key []byte, twin bool) error {
	h, err := initKeys(InitOptions{Home: home, Profile: Production})
	if err != nil {
		return err
	}
	c := h.config
	privval.NewFilePV(ed25519.PrivKey(key), c.PrivValidatorKeyFile(),
		c.PrivValidatorStateFile()).Save()
	if twin {
		c.Consensus.DoubleSignCheckHeight = 0
	}
	return h.write(nil, genesis)
}

// BuildDetached assembles a node and passes it to start, which must call StartConsensus or
// StartReactors. c.DBWrap must be set. A home that SetJoin has configured waits for Join.
func BuildDetached(ctx context.Context, c Config, start func(*Detached) error) (*Detached, error) {
	d := &Detached{dbs: map[string]cmtdb.DB{}}
	wrap := c.DBWrap
	c.DBWrap = func(name string, db cmtdb.DB) (_ cmtdb.DB, err error) {
		d.dbs[name], err = wrap(name, db)
		return d.dbs[name], err
	}
	_, err := build(ctx, c, func(n *Node, _ *fetchApp, _ *Config) error {
		d.Node, d.Comet, d.State = n, n.node, n.book.view.state.(*cs.State)
		st, err := n.states.Load()
		if err != nil {
			return err
		}
		d.joins = d.Syncing() && n.node.Config().StateSync.Enable && st.LastBlockHeight == 0
		return start(d)
	})
	return d, err
}

// StartConsensus starts only the consensus reactor.
func (d *Detached) StartConsensus() error {
	reactor := d.node.ConsensusReactor()
	st, err := d.states.Load()
	if err = errors.Join(err, reactor.Start()); err == nil && reactor.WaitSync() && !d.joins {
		reactor.SwitchToConsensus(st, false)
	}
	return err
}

// StartReactors starts all the reactors of a node, for a run on virtual time.
func (d *Detached) StartReactors(app any) error {
	// Virtual time stands still while a goroutine waits for a mutex, and a proposer waits for
	// transactions with the state locked. Other goroutines only read that.
	lock := privateField(d.State, "mtx").(sync.Locker)
	aroundProposals(d.State, func(propose func()) {
		lock.Unlock()
		defer lock.Lock()
		propose()
	})
	d.installSleeper(app)
	return d.node.Switch().Start()
}

// Reactors returns the reactors by name.
func (d *Detached) Reactors() map[string]p2p.Reactor {
	return *privateField(d.node.Switch(), "reactors").(*map[string]p2p.Reactor)
}

// Channel returns the reactor of a channel, and an empty message of the type that it carries.
func (d *Detached) Channel(id byte) (p2p.Reactor, proto.Message) {
	sw := d.node.Switch()
	return (*privateField(sw, "reactorsByCh").(*map[byte]p2p.Reactor))[id],
		proto.Clone((*privateField(sw, "msgTypeByChID").(*map[byte]proto.Message))[id])
}

// Proposes reports whether the node is the proposer of the current round.
func (d *Detached) Proposes() bool {
	return bytes.Equal(d.State.GetRoundState().Validators.GetProposer().Address, d.book.view.address)
}

// Joining reports whether the node waits for Join.
func (d *Detached) Joining() bool { return d.joins }

// Syncing reports whether the node waits for Join, or is in block sync.
func (d *Detached) Syncing() bool { return d.node.ConsensusReactor().WaitSync() }

// Join starts a node whose application has restored the snapshot of a height. It makes the same
// writes as state sync, with the headers of a peer that is at least two blocks further.
func (d *Detached) Join(peer *Detached, height int64) (err error) {
	defer caught(&err)
	var b [3]*types.LightBlock
	for i := range b {
		if b[i], err = peer.LightBlock(height + int64(i)); err != nil {
			return err
		}
	}
	params, err := peer.states.LoadConsensusParams(height + 1)
	if err != nil {
		return err
	}
	w := d.window()
	w.BlockDB, w.StateDB = d.dbs["blockstore"], d.dbs["state"]
	st := stateAfter(b, d.node.GenesisDoc(), params)
	if err := w.FillFrom(peer.window(), &st); err != nil {
		return err
	}
	if err := saveSnapshotCommit(w.BlockDB, b[0].Commit); err != nil {
		return err
	}
	err = errors.Join(d.evidence.setSnapshotHeight(height), d.states.Bootstrap(st),
		w.Blocks.SaveSeenCommit(height, b[0].Commit))
	if err != nil {
		return err
	}
	if d.joins = false; !d.node.Switch().IsRunning() {
		d.node.ConsensusReactor().SwitchToConsensus(st, true)
		return nil
	}
	r, _ := d.node.Switch().Reactor(blockSync)
	setStartHeight(r.(*delayedBlockSync).Reactor, height+1)
	return r.(*delayedBlockSync).Enable(st)
}

// Stop ends the state machine. It leaves the stores open, which are in memory.
func (d *Detached) Stop() error {
	defer d.closeWAL()
	if !d.node.Switch().IsRunning() {
		return d.node.ConsensusReactor().Stop()
	}
	d.stopBackground()
	defer d.background.Unlock()
	return d.node.Switch().Stop()
}
