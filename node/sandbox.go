package node

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/api"
	"weir/ledger/store"
	"weir/node/commands"
	"weir/node/dispatch"
	"weir/node/linkrelay"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/submit"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/value"
)

// Sandbox is a private network for testing an application. It has the state machine and the
// sessions of a node, but no consensus, sockets or files, and its clock moves only when told to. It
// holds the keys of all organisations, which are no secret. One goroutine may use it at a time.
type Sandbox struct {
	genesis  *abci.RequestInitChain
	config   app.Config
	store    *store.Memory
	chain    *sandboxChain
	sub      *submit.Submitter
	gate     *submit.Gateway
	sessions *session.Sessions
	relay    *linkrelay.Relay
	server   *pgwire.Server
	clients  *pipeListener
	dialled  []net.Conn
	stop     context.CancelFunc

	databases map[uint32]*Sandbox // the private ones, by id
	followed  int64               // in one of those, the network's height when it last had news
}

const (
	// sandboxNode names the node that acts for all organisations.
	sandboxNode = "sandbox"
	// sandboxIdleBlocks is the distance between checkpoints, and so bounds the wait in Fork.
	sandboxIdleBlocks = 64
)

func sandboxKey(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte("weir/sandbox/" + name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func sandboxPublicKey(name string) auth.Key {
	return auth.Key(sandboxKey(name).Public().(ed25519.PublicKey))
}

// NewSandbox starts a network of the newest protocol version. The caller must call Close.
func NewSandbox(organisations []string, start time.Time) (*Sandbox, error) {
	g := auth.Genesis{
		ProtocolVersion: protocol.Newest, Parameters: auth.DefaultParameters(),
		Gateways: []auth.Gateway{{Node: sandboxNode, Key: sandboxPublicKey("gateway")}},
	}
	g.Parameters.IdleBlocks, g.Parameters.Wasm = sandboxIdleBlocks, 1
	for _, org := range organisations {
		g.Roles = append(g.Roles, auth.Role{
			Name: org, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{sandboxNode},
			Keys: []auth.RoleKey{{Key: sandboxPublicKey("admin/" + org), Writers: []string{}, Admin: true}},
		})
	}
	state, err := json.Marshal(g)
	if err != nil {
		return nil, err
	}
	config := app.Config{
		Domain:   tx.Domain{ChainID: sandboxNode, GenesisHash: sha256.Sum256(state)},
		Founders: []members.Founder{{Key: sandboxPublicKey("validator"), Power: 1, Node: sandboxNode}},
		Window:   1 << 30, // AS OF HEIGHT can read all blocks
	}
	return openSandbox(&abci.RequestInitChain{
		ChainId: sandboxNode, AppStateBytes: state, Time: start, InitialHeight: 1,
	}, config, store.NewMemory(), start, nil)
}

// openSandbox starts a node from the last checkpoint in kv, or else from genesis. db is nil for a
// network.
func openSandbox(
	genesis *abci.RequestInitChain, config app.Config, kv *store.Memory, now time.Time,
	db *sandboxDatabase,
) (*Sandbox, error) {
	s := &Sandbox{
		genesis: genesis, config: config, store: kv, chain: &sandboxChain{private: db},
		databases: map[uint32]*Sandbox{},
	}
	hub, channels := submit.NewHub(), &session.Channels{}
	s.chain.now.Store(now.UnixMicro())
	config.Store, config.Wants, config.Now = kv, hub.Waits, s.chain.now.Load
	config.OnCommit = told(channels, func(c *app.Committed) {
		s.chain.last = c
		hub.Committed(c)
	})
	a, err := app.New(config)
	if err == nil && a.Snapshot() == nil {
		_, err = a.InitChain(context.Background(), genesis)
	}
	if s.chain.app = a; err == nil {
		err = s.chain.settle(nil)
	}
	if err != nil {
		return nil, err
	}
	s.sub = submit.New(a, hub, s.chain)
	s.gate, err = submit.NewGateway(sandboxNode, sandboxKey("gateway"), config.Domain,
		genesis.AppStateBytes, s.sub)
	if err != nil {
		return nil, err
	}
	s.relay = &linkrelay.Relay{
		App: a, Gateway: s.gate, Log: slog.New(slog.DiscardHandler), Now: s.Now,
		Databases: sandboxDatabases{s},
	}
	from := &states{app: a, hub: hub, key: s.gate.Key(), relay: s.relay}
	to := sender{a, s.gate, newNodeMetrics(), hub}
	s.sessions = sessions(&Options{}, from, to)
	s.sessions.Advisory = &session.AdvisoryLocks{
		Network: replicatedLocks{from, to}, Local: &s.sessions.RowLocks,
	}
	channels.SetGatewayKey(s.gate.Key())
	if s.sessions.Channels = channels; db != nil {
		s.sessions.Private, s.relay.Database = db.def.Name, db.def.Name
	}
	s.serve()
	return s, nil
}

func (s *Sandbox) serve() {
	var ctx context.Context
	ctx, s.stop = context.WithCancel(context.Background())
	noProofs := func(context.Context, *session.Query, string) (*api.Lineage, error) {
		return nil, &pgwire.Error{SQLState: "0A000", Message: "EXPLAIN ROW is not supported in tests"}
	}
	s.server = pgwire.New(pgwire.Config{Version: Version, Backend: &dispatch.Backend{
		Sessions: s.sessions, Stopping: ctx,
		Extensions: []dispatch.Extension{
			commands.Extension{Trace: noProofs, AddColumns: s.relay.AddColumns},
		},
	}})
	s.clients = &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
	go s.sub.Run(ctx)
	go func() { _ = s.server.Serve(s.clients) }() // it fails only once the listener is closed
}

// Dial returns a connection that speaks PostgreSQL's protocol, and needs no password.
func (s *Sandbox) Dial() net.Conn {
	client, server := net.Pipe()
	s.clients.conns <- server
	s.dialled = append(s.dialled, client)
	return client
}

// Close ends all sessions and frees the network.
func (s *Sandbox) Close() error {
	for _, c := range s.dialled { // a pipe would block the server's farewell
		_ = c.Close()
	}
	s.stop()
	ctx, cancel := context.WithTimeout(context.Background(), shutdownWait)
	defer cancel()
	err := s.server.Shutdown(ctx)
	for _, db := range s.databases {
		err = errors.Join(err, db.Close())
	}
	s.sessions.Queries.Wait()
	s.sessions.Advisory.Close()
	s.gate.Close()
	return errors.Join(err, s.chain.app.Close())
}

// Fork returns an independent network with the same committed state and time, and no sessions.
func (s *Sandbox) Fork() (*Sandbox, error) {
	for a := s.chain.app; a.Durable() < a.Snapshot().Height(); {
		if err := s.chain.emptyBlock(); err != nil {
			return nil, err
		}
	}
	out, err := openSandbox(s.genesis, s.config, s.store.Crash(s.store.Unsynced()), s.Now(),
		s.chain.private)
	if err != nil {
		return nil, err
	}
	for id, db := range s.databases {
		copied, err := db.Fork()
		if err != nil {
			return nil, errors.Join(err, out.Close())
		}
		out.databases[id], copied.relay.Databases = copied, out.relay.Databases
	}
	return out, nil
}

// Now returns the time of all blocks until the next call of SetTime.
func (s *Sandbox) Now() time.Time { return time.UnixMicro(s.chain.now.Load()).UTC() }

// SetTime moves the clock to a time that is not before Now, and completes all that is due by then.
func (s *Sandbox) SetTime(ctx context.Context, t time.Time) error {
	if err := s.Relay(ctx); err != nil { // what has happened so far has the former time
		return err
	}
	s.chain.now.Store(t.UnixMicro())
	if err := s.chain.settle(nil); err != nil {
		return err
	}
	return s.Relay(ctx)
}

// Role returns the organisation that signs for a role, or "" if there is no such role. For a joint
// role or the network's own, collective is set, and org is one that can propose its scripts.
func (s *Sandbox) Role(name string) (org string, collective bool) {
	state := s.chain.app.Snapshot()
	for _, r := range members.Read(state, &members.JointRoles) {
		if r[0].S == name {
			return members.Texts(r[1])[0], true
		}
	}
	i, err := auth.LoadInfo(state.Reader(units.KindAuth), name)
	if err == nil && i.Org == "" {
		orgs := members.Read(state, &members.Orgs)
		first := slices.IndexFunc(orgs, func(r []value.Datum) bool { return r[1].S == members.Member })
		return orgs[max(first, 0)][0].S, true
	}
	return i.Org, false
}

// Awaited is members.NewestAwaits for the current state.
func (s *Sandbox) Awaited() (proposal int64, org string) {
	return members.NewestAwaits(s.chain.app.Snapshot())
}

// Admin runs a statement that is signed with the admin key of an organisation. A rejection is
// returned as a *tx.Reject.
func (s *Sandbox) Admin(ctx context.Context, org, statement string) error {
	state := s.chain.app.Snapshot()
	height := uint64(state.Height())
	raw, err := tx.Sign(sandboxKey("admin/"+org), s.config.Domain, &weirv1.Header{
		Role: org, Nonce: height, ValidUntil: height + submit.ValidBlocks,
		Quota:      state.TxLimits().Work - 1, // the operation itself costs one unit
		Operations: []*weirv1.Operation{tx.StatementOp(statement)},
	}, nil)
	if err != nil {
		return err
	}
	result, err := s.sub.Submit(ctx, raw)
	if err == nil && result.Rejected != nil {
		return result.Rejected
	}
	return err
}

// pipeListener is a net.Listener for connections within the process.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

// Accept implements net.Listener.
func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr implements net.Listener.
func (*pipeListener) Addr() net.Addr { return &net.UnixAddr{Net: "pipe", Name: sandboxNode} }
