package node

import (
	"cmp"
	"context"
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/consensus"
	"weir/ledger/store"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/evidence"
	"weir/node/headerlog"
	"weir/node/home"
	"weir/node/homecopy"
	"weir/node/httpapi"
	"weir/node/linkrelay"
	"weir/node/memory"
	"weir/node/private"
	"weir/node/replication"
	"weir/node/session"
	"weir/node/submit"
	"weir/node/subscribe"
	"weir/stream/engine"
)

// Options say what to run. The addresses are host:port.
type Options struct {
	Home    string
	Name    string             // the node's name: its moniker, and its gateway's in genesis
	Gateway ed25519.PrivateKey // signs for sessions that hold no key
	PG      string             // PostgreSQL wire; empty: not served
	HTTP    string             // HTTP API; empty: not served
	Metrics string             // metrics and health checks; empty: not served
	TLS     config.TLS         // of both; the zero value is none
	Access  *config.Access     // nil, in tests: no client needs credentials
	OIDC    config.OIDC        // the zero value is none, as for the next two
	Audit   config.Audit
	Backup  config.Backup
	Names   []string       // of this machine, for the HTTP API
	Origins []string       // of the web pages that may use the HTTP API
	Peers   config.Peers   // who may connect beside the members
	Limits  config.PG      // of the PostgreSQL wire
	Queries config.Queries // memory of queries; the zero value is the default
	Columns config.Columns // limits of the column cache and files; the zero value is the default
	Ledger  config.Ledger  // what is kept of the past
	Backend store.Backend  // of all stores; empty: the one that the home uses, or Pebble
	Log     *slog.Logger
	// Customers gives subjects to clients with OpenID tokens or certificates.
	Customers config.Customers
	// OpenTables is the number of table files that each store keeps open. 0 means the default.
	OpenTables int
	// GatewaySigner, if set, replaces Gateway with a key that may be in a token or a KMS.
	GatewaySigner crypto.Signer
	// ValidatorKey is the decrypted key of a home that stores it encrypted.
	ValidatorKey ed25519.PrivateKey
	// Fault, if set, runs at the start of each transaction of a block. Tests make a faulty release
	// with it.
	Fault func(raw []byte)
	// AdmitOnOldVersions is that of app.Config. Only tests set it.
	AdmitOnOldVersions bool
	// SharedProcess means that the heap is not the node's alone, as in most tests. The budgets then
	// limit the node's requests and caches, but not the process.
	SharedProcess bool

	view  func(abci.Application) abci.Application // of tests: what CometBFT gets for the application
	feeds func(subscribe.Source, session.Node)    // of tests: gets what there is of changes and states

	served    func([]httpapi.Route) // of tests: gets the routes of the HTTP API
	anonymous bool                  // of tests: trusted HTTP clients get no role
}

// Run runs a node until ctx ends, and returns nil then, or why it could not go on. Servers open
// after the blocks above the last checkpoint have been executed again.
func Run(ctx context.Context, o Options) (err error) {
	o.Log = cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	gen, err := home.ReadGenesis(o.Home)
	if err != nil {
		return err
	}
	storeFailure, onStoreFailure := firstError()
	kv, err := o.openStore(onStoreFailure)
	if err != nil {
		return err
	}
	open, closing := context.WithCancel(ctx) // ends before the store, also when the node fails
	defer func() { closing(); err = errors.Join(err, kv.Close()) }()
	if err := renewTemp(o.Home); err != nil {
		return err
	}
	h, bounds, count := submit.NewHub(), &retention{log: o.Log}, newNodeMetrics()
	conf, channels := o.application(open), &session.Channels{}
	conf.Domain, conf.Founders, conf.Store, conf.Retain = gen.Domain, gen.Founders, kv, bounds.low
	conf.OnCommit, conf.Wants, conf.OnTimed = told(channels, count.committed(h)), h.Waits, count.Timed
	queries := newQueryScheduler()
	conf.Executor, conf.OnCommit = o.executor(queries), queries.observe(conf.OnCommit)
	monitor, admin := o.monitor(&conf), watchAdminActs(&o, gen, &conf)
	a, err := app.New(conf)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, a.Drain()) }()
	var forDatabases atomic.Int64
	if !o.SharedProcess {
		defer config.FollowBudgets(o.budgets(a, &forDatabases))()
	}
	around, err := newPeerAllowlist(a, &states{app: a, hub: h}, gen.AppState, o.Home, o.Peers, o.Log)
	if err != nil {
		return err
	}
	pins, err := authn.Members(o.Home)
	if err != nil {
		return err
	}
	var seen abci.Application = around
	if o.view != nil {
		seen = o.view(a)
	}
	chain, err := consensus.Start(ctx, consensus.Config{
		Home: o.Home, Trusted: pins, Logger: o.Log, Backend: kv.Backend(), ValidatorKey: o.ValidatorKey,
		Chunks: fetchedParts(o.Home, o.Log), Peers: around.addresses, Expelled: around.expelled,
		App: seen, OpenTables: o.OpenTables, OnStoreFailure: onStoreFailure, BlockBytes: blockBytes(a),
		Metrics: count.Registry(), Executed: count.Executed, Stall: monitor, RPC: rpcAccess(o.Access),
		OnlyOrdered: a.OnlyOrdered,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, chain.Stop()) }()
	if err := checkRules(a); err != nil {
		return err
	}
	bounds.chain.Store(chain)
	n := &assembly{
		opts: o, gen: gen, kv: kv, app: a, hub: h, chain: chain, storeFailure: storeFailure,
		sub: submit.New(a, h, chain), count: count, channels: channels, admin: admin,
		folder: o.Home, executor: conf.Executor,
	}
	return n.run(ctx, &forDatabases)
}

// firstError returns a channel that gets the first error passed to report, which never blocks.
func firstError() (first <-chan error, report func(error)) {
	errs := make(chan error, 1)
	return errs, func(err error) {
		select {
		case errs <- err:
		default:
		}
	}
}

// run opens the gateway, the sessions and the servers of a node whose chain has started.
func (n *assembly) run(ctx context.Context, forDatabases *atomic.Int64) error {
	n.databases = newDatabases(n, forDatabases)
	n.count.node.Store(n)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	n.admin.replayed()
	defer n.admin.audit.Flush()
	o := &n.opts
	if err := n.openWrites(ctx); err != nil {
		return err
	}
	defer n.gate.Close()
	defer n.closeSessions()
	context.AfterFunc(ctx, func() { time.AfterFunc(shutdownWait, n.gate.Close) })
	go announce(ctx, n.app, n.hub, n.gate, o.Name, o.Log)
	n.headerLog = headerlog.New(o.Home, n.gen.Domain.ChainID, n.gen.Initial, n.backend().prover, o.Log)
	n.count.Registry().MustRegister(n.headerLog)
	n.awaitFirstBlock(ctx)
	return n.serve(ctx, cancel)
}

// openWrites opens the gateway, and the sessions and other parts that write through it.
func (n *assembly) openWrites(ctx context.Context) (err error) {
	o := &n.opts
	n.gate, err = submit.NewGateway(o.Name, o.gatewayKey(), n.gen.Domain, n.gen.AppState, n.sub)
	if err != nil {
		return err
	}
	n.relay = n.newRelay()
	n.attester = &submit.Attester{
		Gateway:   n.gate,
		PerMinute: cmp.Or(o.Queries.AttestationsPerMinute, config.DefaultAttestationsPerMinute),
	}
	if err := n.openSessions(ctx); err != nil {
		n.gate.Close()
		return err
	}
	go dropAbandonedLoads(ctx, sender{n.app, n.gate, n.count, n.hub})
	return nil
}

// firstBlockWait bounds how long the servers of a new network stay closed.
const firstBlockWait = 10 * time.Second

// awaitFirstBlock waits for the first block of a network that has a single validator, so that a
// script can connect as soon as the node answers. Larger networks wait for other nodes, and their
// operators need weir status in the meantime.
func (n *assembly) awaitFirstBlock(ctx context.Context) {
	if n.app.Snapshot() != nil || !n.chain.SoleValidator() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, firstBlockWait)
	defer cancel()
	_ = n.hub.Reach(ctx, n.gen.Initial) // without the block, clients are told that there is none
}

// openStore opens the ledger's store, unless any store of the home has another backend.
func (o *Options) openStore(onFailure func(error)) (*store.Store, error) {
	if err := home.CheckBackend(o.Home, o.Backend); err != nil {
		return nil, err
	}
	kv, err := store.Open(o.Backend, home.StoreName, home.Data(o.Home),
		store.Options{OpenFiles: o.OpenTables, OnFailure: onFailure})
	if err != nil {
		return nil, home.Running(o.Home, fmt.Errorf("opening the ledger's store: %w", err))
	}
	return kv, nil
}

// monitor returns one that the application tells of each transaction.
func (o *Options) monitor(conf *app.Config) *consensus.StallMonitor {
	m := consensus.NewStallMonitor(o.Log)
	conf.Executing = func(raw []byte) {
		if m.Executing(raw); raw != nil && o.Fault != nil {
			o.Fault(raw)
		}
	}
	return m
}

// told tells sessions that listen of a block before anybody who waits for it.
func told(channels *session.Channels, next func(*app.Committed)) func(*app.Committed) {
	return func(c *app.Committed) {
		channels.Committed(c)
		next(c)
	}
}

// openSessions makes what answers clients.
func (n *assembly) openSessions(ctx context.Context) (err error) {
	if n.store, err = replication.Open(n.folder, n.opts.Log); err != nil {
		return err
	}
	n.key = n.gate.Key()
	from := &states{
		app: n.app, hub: n.hub, key: n.key, streams: n.store, relay: n.relay, databases: n.databases,
	}
	to := sender{n.app, n.gate, n.count, n.hub}
	n.sessions = sessions(&n.opts, from, to)
	n.sessions.Queries.Panicked = n.count.RequestPanicked
	if n.private != nil {
		from.open = ctx
		n.sessions.Private, n.sessions.Shared = n.private.def.Name, n.network.sessions
		n.sessions.Queries.Shared = &n.network.sessions.Queries.Pool
	} else if !n.opts.SharedProcess {
		n.sessions.Queries.Ceiling = n.opts.budgets(n.app, n.databases.granted).Ceiling
	}
	if n.admin.audit != nil {
		n.sessions.Activity.Ran = n.admin.statement
	}
	n.sessions.Freshness, n.sessions.Writes = freshness{n}, n.count.writes.of
	n.sessions.DefaultMaxLag, n.sessions.Wake = MaxLag, n.wake
	n.sessions.Advisory = &session.AdvisoryLocks{
		Network: replicatedLocks{from, to}, Local: &n.sessions.RowLocks,
	}
	n.channels.SetGatewayKey(n.key)
	n.sessions.Channels = n.channels
	return nil
}

func (n *assembly) closeSessions() {
	n.sessions.Queries.Wait() // they read the store
	n.sessions.Advisory.Close()
	n.store.Close()
}

// application is what weir.toml says about the state machine. Its budgets of memory count on a
// limit for the collector, which is set with them.
func (o *Options) application(ctx context.Context) app.Config {
	config.LimitMemory()
	config.TuneGC()
	started := time.Now()
	return app.Config{
		Clock: func() int64 { return int64(time.Since(started)) },
		Log:   o.Log, Now: func() int64 { return time.Now().UnixMicro() },
		Window: o.Ledger.HistoryBlocks, Windows: o.Ledger.Relations, CacheBytes: o.Ledger.CacheMiB << 20,
		SnapshotBlocks: o.Ledger.SnapshotBlocks, Beside: backgroundRunner(ctx), Each: home.Each,
		StateBytes: config.StateBytes(o.Ledger, config.Available()), Columns: o.columnOptions(),
		AdmitOnOldVersions: o.AdmitOnOldVersions,
	}
}

// budgets returns the sum of the settings that limit memory.
func (o *Options) budgets(a *app.App, forDatabases *atomic.Int64) config.Budgets {
	mib := cmp.Or(o.Ledger.CacheMiB, config.DefaultLedger().CacheMiB) + o.Ledger.StateMiB +
		cmp.Or(o.Queries.QueriesMiB, config.DefaultQueries().QueriesMiB)
	b := config.Budgets{Configured: int64(mib)<<20 + o.columnOptions().MemoryBytes}
	if b.State = forDatabases.Load; o.Ledger.StateMiB == 0 {
		b.State = func() int64 { return int64(a.StateUsage().Memory) + forDatabases.Load() }
	}
	return b
}

// sessions answers clients within the bounds of weir.toml.
func sessions(o *Options, from session.Node, to session.Sender) *session.Sessions {
	q := o.queryLimits()
	return &session.Sessions{
		Node: from, Sender: to,
		Queries: session.QueryRunner{Pool: memory.Pool{
			Each: int64(q.QueryMiB) << 20, All: int64(q.QueriesMiB) << 20,
		}},
		Activity: session.Activity{Started: time.Now(), Log: o.Log, Slow: time.Duration(q.Slow)},
		Settings: o.postgresSettings(),
	}
}

// retention asks consensus which blocks have to stay, once it runs.
type retention struct {
	chain atomic.Pointer[consensus.Node]
	log   *slog.Logger
}

func (r *retention) low(needed int64) int64 {
	chain := r.chain.Load()
	if chain == nil { // blocks are executed again; the next checkpoint asks again
		return 0
	}
	low, err := chain.Retain(needed)
	if err != nil {
		r.log.Error("cannot prune blocks", "err", err)
		return 0
	}
	return low
}

// assembly is a node whose parts are made, or one of its private databases.
type assembly struct {
	opts  Options
	gen   *home.Genesis
	kv    *store.Store
	app   *app.App
	hub   *submit.Hub
	chain *consensus.Node
	sub   *submit.Submitter
	count *nodeMetrics
	admin *adminActs
	// storeFailure stops the node. An idle one would not use its ledger's store for hours.
	storeFailure <-chan error

	channels *session.Channels
	sessions *session.Sessions // for the PostgreSQL wire, HTTP and proofs
	key      [32]byte          // of the gateway
	feeds    feeds
	store    *replication.Store
	relay    *linkrelay.Relay
	attester *submit.Attester

	gate      *submit.Gateway
	databases *databases // of the node
	folder    string     // has the publications and slots

	// Only the node itself has these.
	headerLog *headerlog.Publisher
	executor  engine.VectorizedExecutor
	// Only a private database has these. Its chain, above, is that of the network.
	private *database
	network *assembly
}

// serve opens the servers and returns when ctx ends, or a server, a store or consensus fails.
func (n *assembly) serve(ctx context.Context, cancel func()) error {
	n.sessions.Activity.Done = n.count.statement
	failures := make(chan error, 4)
	var running sync.WaitGroup
	start := func(what string, run func() error) {
		running.Go(func() {
			if err := run(); err != nil && ctx.Err() == nil {
				failures <- fmt.Errorf("%s: %w", what, err)
			}
		})
	}
	running.Go(func() { n.sub.Run(ctx) })
	running.Go(func() { n.headerLog.Run(ctx) })
	running.Go(func() { n.relay.Run(ctx) })
	running.Go(func() { n.maintainColumnFiles(ctx) })
	start("run private databases", func() error { return n.databases.run(ctx) })
	if n.opts.feeds != nil {
		n.opts.feeds(n.changes(), n.sessions.Node)
	}
	err := n.freeze(ctx, start)
	if err == nil {
		err = n.listen(ctx, start)
	}
	if err != nil {
		cancel()
		running.Wait()
		return err
	}
	select {
	case <-ctx.Done():
	case err = <-failures:
	case err = <-n.storeFailure:
		err = fmt.Errorf("the node has stopped: %w", err)
	case <-n.chain.Failed():
		if err = checkRules(n.app); err == nil {
			err = fmt.Errorf("the node has stopped: %w", n.chain.Err())
		}
	}
	cancel()
	running.Wait()
	return err
}

// freeze opens the socket over which commands of the node's own machine get copies of its home.
func (n *assembly) freeze(ctx context.Context, start func(string, func() error)) error {
	srv, err := homecopy.Listen(homecopy.Options{
		Home: n.opts.Home, Ledger: n.kv, Chain: n.chain, Copies: n.opts.Ledger.FrozenCopies,
		Log: n.opts.Log,
	})
	if err != nil {
		return err
	}
	start("frozen copies", func() error { return srv.Serve(ctx) })
	n.scheduleBackups(ctx, start, srv)
	return nil
}

func (n *assembly) backend() *backend {
	_, port, _ := net.SplitHostPort(n.opts.PG)
	pg, _ := strconv.Atoi(port) // 0 where there is none
	return &backend{
		pg: pg, app: n.app, hub: n.hub, chain: n.chain, domain: n.gen.Domain, origin: n.gen.Origin,
		sessions: n.sessions, prover: n.prover(), sub: n.sub, count: n.count, moniker: n.opts.Name,
		home: n.opts.Home, kv: n.kv, attester: n.attester,
	}
}

func (n *assembly) prover() *evidence.Prover {
	p := &evidence.Prover{
		App: n.app, Heights: n.hub, Chain: n.chain, Node: n.chain, Domain: n.gen.Domain,
		Initial: n.gen.Initial, Genesis: n.gen.File, Gateway: n.key, Memory: &n.sessions.Queries.Pool,
		Owns: n.owns,
	}
	if db := n.private; db != nil {
		signed := private.Signed{Chain: db.chain}
		p.Heights, p.Chain, p.Node = signed, signed, nil
		p.Database = &evidence.Database{ID: db.def.ID, Network: n.network.prover(), Epoch: db.chain.Epoch}
	}
	return p
}

// shutdownWait is how long clients may take to end after the node was told to stop.
const shutdownWait = 3 * time.Second

func (o *Options) gatewayKey() crypto.Signer {
	if o.GatewaySigner != nil {
		return o.GatewaySigner
	}
	return o.Gateway
}

// blockBytes returns consensus.Config.BlockBytes. Before the first block no state is published, and
// no transaction is admitted.
func blockBytes(a *app.App) func() int64 {
	return func() int64 {
		if s := a.Snapshot(); s != nil {
			return int64(s.Params().BlockBytes)
		}
		return 0
	}
}
