package consensus

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	cmtdb "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/proxy"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
	"github.com/prometheus/client_golang/prometheus"

	"weir/consensus/gossip"
	"weir/consensus/history"
	"weir/consensus/readindex"
	"weir/consensus/relay"
	disk "weir/ledger/store"
)

// Config says what Start starts. DBWrap, when set, wraps each store as it is opened. With Chunks a
// join by state sync goes on after a restart.
type Config struct {
	Chunks Chunks
	Home   string
	App    abci.Application
	Logger *slog.Logger
	DBWrap func(name string, db cmtdb.DB) (cmtdb.DB, error)
	// Trusted says whom to trust of the nodes that a joining one asks for headers over TLS; nil: whom
	// the machine does.
	Trusted *tls.Config
	// Peers, if set, returns addresses of nodes to connect to beside those of config.toml.
	Peers func() []string
	// Expelled, if set, returns those of the connected peers that may no longer connect. With them it
	// returns the IDs of the nodes that still may, by their validators' addresses in hexadecimal.
	Expelled func(peers []string) (expelled []string, nodes map[string]string)
	// BlockBytes, if set, returns the application's limit on the transactions of the next block.
	// Proposals that are far larger are not fetched.
	BlockBytes func() int64
	// OnlyOrdered, if set, is called after FinalizeBlock. It reports whether the transactions of the
	// block are executed elsewhere, so that no client awaits its app hash.
	OnlyOrdered func() bool

	// Backend is the storage backend of all stores. Empty means the one that the home already uses.
	Backend disk.Backend
	// OpenTables is the number of table files that each store keeps open. 0 means the default.
	OpenTables int
	// OnStoreFailure is the store.Options.OnFailure of each store.
	OnStoreFailure func(error)

	// ValidatorKey is the decrypted key of a home that stores it encrypted.
	ValidatorKey ed25519.PrivateKey

	// RPC says how much of CometBFT's RPC is served.
	RPC Access

	// Metrics, if set, gets CometBFT's series.
	Metrics prometheus.Registerer
	// Executed, if set, is told how long each block took that came since the start.
	Executed func(time.Duration)
	// Stall, if set, logs where a block fails or does not end.
	Stall *StallMonitor

	fs disk.FS // of tests: below the stores
}

// Node is a running CometBFT node.
type Node struct {
	node   *node.Node
	states sm.Store
	trust  *history.Store
	past   *history.Reactor
	alarm  *Alarm
	book   *Attendance
	pool   *gossip.Pool
	index  *readindex.Reactor
	relay  *relay.Reactor
	wal    cs.WAL
	fetch  fetch
	copied map[string]cometDB // those of storeNames
	opened []cmtdb.DB
	source *headerSource
	join   *joining // nil: it does not join by state sync

	sleeper    *sleeper // nil after StartConsensus, and while blocks are replayed at startup
	evidence   evidenceStore
	background sync.RWMutex // see unlessStopping

	remote     *remoteValidator // nil: it has its validator key
	record     *signingRecord   // nil with a remote signer
	persistent string           // peers of config.toml
	rpc        *rpcServer       // nil: CometBFT serves its RPC itself
}

// Start re-executes the blocks above the application's height, then joins the network. It
// returns once the node runs; ctx bounds only the start.
func Start(ctx context.Context, c Config) (*Node, error) { return build(ctx, c, (*Node).run) }

// build opens a node, re-executes its blocks and calls run. If any of that fails, it closes the
// node.
func build(
	ctx context.Context, c Config, run func(*Node, *fetchApp, *Config) error,
) (_ *Node, err error) {
	conf, err := loadSettings(c.Home)
	if err != nil {
		return nil, err
	}
	genesis, err := types.GenesisDocFromFile(conf.GenesisFile())
	if err != nil {
		return nil, fmt.Errorf("consensus: genesis: %w", err)
	}
	n := newNode(conf, c.Chunks)
	defer func() {
		if err != nil { // CometBFT leaves them open
			n.remote.close()
			n.closeWAL()
			for _, db := range n.opened {
				err = errors.Join(err, db.Close())
			}
		}
	}()
	defer caught(&err)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	signs, err := n.newSigner(conf, genesis.ChainID, &c)
	if err != nil {
		return nil, err
	}
	key, err := nodeKey(c.Home, conf)
	if err != nil {
		return nil, err
	}
	log := Logger{To: c.Logger, Alarm: n.alarm}
	n.source = newHeaderSource(genesis, conf.StateSync, log, c.Trusted, n.alarm.Raise)
	fetched := &fetchApp{Application: withEvidenceMetric(c.monitored(), c.Metrics), fetch: &n.fetch}
	app := &versionApp{Application: n.withParams(fetched, c.App, genesis), node: n}
	app.versioned, _ = c.App.(Versioned)
	n.index = n.newReadIndex(genesis.ChainID, signs)
	watched := n.book.Watch(n.index.Watch(app), c.Executed)
	n.pool = gossip.NewPool(watched, conf.Mempool)
	n.node, err = node.NewNodeWithContext(ctx, conf, signs, key,
		proxy.NewConnSyncLocalClientCreator(newPacemaker(n.pool, n, conf.Consensus, c.OnlyOrdered)),
		func() (*types.GenesisDoc, error) { return genesis, nil },
		n.provider(&c), metricsTo(c.Metrics, conf.Instrumentation, n.book),
		log, n.fetch.option, n.historyOption, n.gossipOption, n.readIndexOption,
		node.StateProvider(&syncStateProvider{headerSource: n.source, node: n}))
	app.versioned = nil // CometBFT has read the record for good
	if err = errors.Join(err, n.fetch.failed); err != nil {
		return nil, fmt.Errorf("consensus: build node: %w", err)
	}
	signs.Blocks = n.node.BlockStore()
	if err := n.book.Attach(n.node); err != nil {
		return nil, err
	}
	n.installRelay(c.BlockBytes)
	n.installProposalFilter()
	n.installBlockTime()
	n.installValidatorCache()
	if err := n.openHistory(&c); err != nil {
		return nil, err
	}
	if err := n.prepareWAL(c.Logger); err != nil {
		return nil, fmt.Errorf("consensus: write-ahead log: %w", err)
	}
	if err := run(n, fetched, &c); err != nil {
		return nil, fmt.Errorf("consensus: start node: %w", err)
	}
	return n, nil
}

// monitored is the application, under the monitor if there is one.
func (c *Config) monitored() abci.Application {
	if c.Stall == nil {
		return c.App
	}
	return c.Stall.Watch(c.App)
}

// noteInterrupted tells the monitor of a last block that was stored and never finished.
func (n *Node) noteInterrupted(m *StallMonitor) error {
	st, err := n.states.Load()
	last := blocks.LoadBlockStoreState(n.copied["blockstore"]).Height
	if err == nil && last > st.LastBlockHeight {
		m.Interrupted(last)
	}
	return err
}

// newNode returns a node before anything is opened. It may take the peers out of conf.
func newNode(conf *cfg.Config, chunks Chunks) *Node {
	n := &Node{copied: map[string]cometDB{}, persistent: conf.P2P.PersistentPeers}
	n.book, n.alarm, n.fetch.chunks = newAttendance(), NewAlarm(n.fetch.ended.Load), chunks
	if conf.FilterPeers {
		// CometBFT dials a persistent peer again at once when that has hung up, and without a pause if
		// it does so because it does not know this node. Redial waits.
		conf.P2P.PersistentPeers = ""
	}
	return n
}

// gossipOption is a node.Option: transactions go by the node's own pool.
func (n *Node) gossipOption(of *node.Node) {
	r := n.pool.Attach(of.Mempool())
	r.SetLogger(of.Logger)
	node.CustomReactors(map[string]p2p.Reactor{gossip.ReactorName: r})(of)
}

func nodeKey(home string, c *cfg.Config) (*p2p.NodeKey, error) {
	if _, err := CheckNodeKey(home); err != nil {
		return nil, err
	}
	key, err := p2p.LoadNodeKey(c.NodeKeyFile())
	if err != nil {
		return nil, fmt.Errorf("consensus: node key: %w", err)
	}
	return key, nil
}

// run starts what was built, and what watches it.
func (n *Node) run(app *fetchApp, c *Config) error {
	st, err := n.states.Load()
	if err != nil {
		return err
	}
	pub, err := n.node.PrivValidator().GetPubKey()
	if err != nil {
		return err
	}
	conf, set := n.node.Config(), n.node.GenesisDoc().Validators
	alone := len(set) == 1 && set[0].PubKey.Equals(pub)
	if conf.StateSync.Enable && st.LastBlockHeight == 0 && !alone { // as CometBFT decides it
		n.fetch.moved.Store(time.Now().UnixNano())
		n.join = &joining{Node: n, headers: n.source, app: app, log: c.Logger, begin: time.Now()}
	}
	if err := n.remote.attach(n, c.Metrics); err != nil {
		return err
	}
	if err := n.restrictRPC(c.RPC); err != nil {
		return err
	}
	n.installSleeper(c.App)
	if err := n.node.Start(); err != nil {
		return errors.Join(err, n.rpc.Close())
	}
	members := func() (list []string) {
		if c.Peers != nil {
			n.unlessStopping(func() { list = c.Peers() })
		}
		return list
	}
	go redial(n.node.Switch(), n.persistent, members, c.Logger, n.node.Quit())
	if conf.FilterPeers && c.Expelled != nil {
		go n.expelPeers(c)
	}
	if n.join != nil {
		go n.join.watch()
	}
	return nil
}

// restrictRPC serves the RPC in CometBFT's place, unless access is full.
func (n *Node) restrictRPC(access Access) error {
	if access == Full {
		return nil
	}
	env, err := n.node.ConfigureRPC()
	if err != nil {
		return err
	}
	conf := n.node.Config().RPC
	addresses := conf.ListenAddress
	conf.ListenAddress = ""
	n.rpc, err = serveRPC(env, addresses, access, conf, n.node.Logger.With("module", "rpc-server"))
	return err
}

// provider opens stores and keeps a reader of the state store for LightBlock.
func (n *Node) provider(conf *Config) cfg.DBProvider {
	return func(c *cfg.DBContext) (cmtdb.DB, error) {
		db, err := conf.openStore(c)
		if err == nil {
			n.opened = append(n.opened, db)
		}
		if err == nil && slices.Contains(storeNames, c.ID) {
			n.copied[c.ID] = db.(cometDB)
		}
		if err == nil && conf.DBWrap != nil {
			db, err = conf.DBWrap(c.ID, db)
		}
		if err == nil && c.ID == "evidence" {
			db, err = openEvidence(db, n.copied["blockstore"], n.states)
			n.evidence = evidenceStore{db, n.states}
			db = n.evidence
		}
		if app, ok := conf.App.(Checkpointer); ok && err == nil && c.ID == "state" {
			db = lazyResponses{db, app}
		}
		if err == nil && c.ID == "state" {
			n.states = sm.NewStore(db, sm.StoreOptions{})
		}
		if err == nil && c.ID == "state" && c.Config.StateSync.Enable {
			err = noteRestored(n.states, n.copied["blockstore"])
		}
		if err == nil && c.ID == "state" && conf.Stall != nil {
			err = n.noteInterrupted(conf.Stall)
		}
		return db, err
	}
}

// unlessStopping runs f, background work that needs the stores or the application, unless Stop has
// begun. Stop waits for it.
func (n *Node) unlessStopping(f func()) {
	n.background.RLock()
	defer n.background.RUnlock()
	if n.source.Context().Err() == nil {
		f()
	}
}

// Stop ends the node and closes its stores.
func (n *Node) Stop() error {
	n.stopBackground()
	defer n.background.Unlock()
	if err := n.node.Stop(); err != nil {
		return fmt.Errorf("consensus: stop: %w", err)
	}
	n.node.Wait()
	n.closeWAL()
	return n.trust.Close()
}

// stopBackground ends what must not outlast the reactors. It returns with n.background locked.
func (n *Node) stopBackground() {
	n.source.Close()
	n.remote.close()
	_ = n.rpc.Close() // nothing is lost with a listener
	n.background.Lock()
	// CometBFT stops reactors in any order, so block sync could start consensus after its stop.
	if r, ok := n.node.Switch().Reactor(blockSync); ok {
		_ = r.Stop() // it cannot fail
	}
}

// Failed is closed when consensus has failed for good (a wrong app hash, say); Err then has
// the reason. The process has to exit, because CometBFT goes on serving without consensus.
func (n *Node) Failed() <-chan struct{} { return n.alarm.Failed() }

// Err is the reason behind Failed, nil before.
func (n *Node) Err() error { return n.alarm.Err() }

// SubmitTx offers raw to this node's pool and returns CheckTx's verdict. An error is the
// pool's own refusal (full, too large, known already) or the end of ctx.
func (n *Node) SubmitTx(ctx context.Context, raw []byte) (code uint32, log string, err error) {
	if err := ctx.Err(); err != nil {
		return 0, "", err
	}
	res, err := n.pool.Submit(ctx, raw)
	if err != nil {
		return 0, "", fmt.Errorf("consensus: submit: %w", err)
	}
	return res.Code, res.Log, nil
}

// PrecheckTx returns the pool's refusal of a duplicate, or of a transaction that does not fit.
func (n *Node) PrecheckTx(raw []byte) error { return n.pool.Precheck(raw) }

// Status is a node's standing. Height is that of the last stored block; judge health by its
// progress.
type Status struct {
	Height           int64
	Joining          Joining
	Base             int64 // the lowest stored block
	CatchingUp       bool
	Peers            int
	ValidatorAddress []byte
	Hash             []byte // of the last stored block's header
}

// Status returns the node's standing now.
func (n *Node) Status() (Status, error) {
	pub, err := n.node.PrivValidator().GetPubKey()
	if err != nil {
		return Status{}, fmt.Errorf("consensus: validator key: %w", err)
	}
	var hash []byte
	height := n.node.BlockStore().Height()
	if meta := n.node.BlockStore().LoadBlockMeta(height); meta != nil {
		hash = meta.BlockID.Hash
	}
	return Status{
		Height: height, Hash: hash,
		Joining:          n.joining(),
		Base:             n.node.BlockStore().Base(),
		CatchingUp:       n.node.ConsensusReactor().WaitSync() || n.book.Behind(height),
		Peers:            n.node.Switch().Peers().Size(),
		ValidatorAddress: pub.Address(),
	}, nil
}

// SoleValidator reports whether the genesis file names this node as the only validator.
func (n *Node) SoleValidator() bool {
	pub, err := n.node.PrivValidator().GetPubKey()
	validators := n.node.GenesisDoc().Validators
	return err == nil && len(validators) == 1 && pub.Equals(validators[0].PubKey)
}

// Peer is a node that this one is connected to.
type Peer struct {
	ID, Name string
	Inbound  bool // it has dialled this node
}

// Connections returns this node's id, and the peers that it is connected to.
func (n *Node) Connections() (id string, list []Peer) {
	for _, p := range n.node.Switch().Peers().Copy() {
		info, _ := p.NodeInfo().(p2p.DefaultNodeInfo)
		list = append(list, Peer{string(p.ID()), info.Moniker, !p.IsOutbound()})
	}
	return string(n.node.NodeInfo().ID()), list
}

// Attendance knows who signs blocks.
func (n *Node) Attendance() *Attendance { return n.book }

// ErrNoBlock means that this node has no block at a height: pruned, or not yet made.
var ErrNoBlock = history.ErrNoBlock

// Block returns the block at height h.
func (n *Node) Block(h int64) (_ *types.Block, err error) {
	defer caught(&err)
	if b := n.node.BlockStore().LoadBlock(h); b != nil {
		return b, nil
	}
	return nil, fmt.Errorf("%w: height %d", ErrNoBlock, h)
}

// LightBlock returns the header at h, the commit that signs it and the validators of h. At the
// tip the commit is the one that this node has seen.
//
// Errors: ErrNoBlock.
func (n *Node) LightBlock(h int64) (*types.LightBlock, error) {
	return lightBlock(n.node.BlockStore(), n.states, h)
}

func lightBlock(b *blocks.BlockStore, states sm.Store, h int64) (_ *types.LightBlock, err error) {
	defer caught(&err)
	return history.LightBlock(b, states, h)
}
