package light

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"filippo.io/age"

	"weir/client/lightclient"
	"weir/client/verify"
	"weir/internal/probes"
	"weir/node/authn"
	"weir/node/commands"
	"weir/node/dispatch"
	"weir/node/httpapi"
	"weir/node/memory"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
)

// Memory limits for one query and for all queries together. A query holds its memory until the
// client has read its last row.
const (
	queryBytes   = 256 << 20
	queriesBytes = 1 << 30
)

// Options configures a light node.
type Options struct {
	Follow  lightclient.Options
	MaxLag  time.Duration // see Light
	Demand  verify.Demand // see Light
	PG      net.Listener  // for the PostgreSQL protocol; nil disables it
	HTTP    net.Listener  // for the HTTP API; nil disables it
	Origins []string      // of the web pages that may use the HTTP API
	Hosts   []string      // names that the HTTP API accepts beside localhost
	// Logins authenticates clients. It may be nil only if the light node has no token, key or
	// identity that they could use.
	Logins  *authn.Authenticator
	TLS     *tls.Config // nil: clients connect without TLS
	Metrics string      // address for Prometheus and health checks, unless Networks is set
	Version string
	Log     *slog.Logger
	// Genesis is the trusted genesis file, which is served to clients. It is nil if the trust root is
	// a header.
	Genesis []byte
	// Sealed lists the columns that are decrypted with Identities for every client.
	Sealed     []Sealed
	Identities []age.Identity
	// Sender creates the sender that signs the writes of sessions until ctx is cancelled; see
	// light/write. If it is nil, sessions are read-only.
	Sender func(ctx context.Context, l *Light) (session.Sender, error)
	Read   Read // see Light
	// Subject is the customer whose token the nodes are given, or "". It cannot be set with Sender.
	Subject string
	// Keep lists the tables and views to replicate locally, in at most KeepBytes of memory.
	Keep      []string
	KeepBytes int64
	// Networks, if set, replaces Follow with several networks, which can only be queried.
	Networks []Network
}

// open creates the light node that the options describe.
func (o *Options) open() (*Light, error) {
	f, err := lightclient.New(o.Follow)
	if err != nil {
		return nil, err
	}
	l := New(f, o.MaxLag)
	l.Demand, l.Read = o.Demand, o.Read
	if len(o.Sealed) > 0 {
		if err := l.Open(o.Sealed, o.Identities); err != nil {
			return nil, err
		}
	}
	if len(o.Keep) > 0 {
		l.Keep(o.Keep, o.KeepBytes, f.Dir, o.Log)
	}
	return l, nil
}

// close closes the listeners after a failed start.
func (o *Options) close() {
	for _, at := range []net.Listener{o.PG, o.HTTP} {
		if at != nil {
			_ = at.Close()
		}
	}
}

// Run serves verified states until ctx is cancelled, in which case it returns nil, or until a fatal
// error. It closes the listeners.
func Run(ctx context.Context, o Options) error {
	if len(o.Networks) > 0 {
		return o.runFederation(ctx)
	}
	l, err := o.open()
	if err != nil {
		o.close()
		return err
	}
	stopProbes, err := probes.Start(o.Metrics, l.collect)
	if err != nil {
		o.close()
		return err
	}
	defer stopProbes()
	sessions := l.newSessions(o.Log)
	sessions.Subject = o.Subject
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if o.Sender != nil {
		if sessions.Sender, err = o.Sender(ctx, l); err != nil {
			o.close()
			return err
		}
		sessions.ReadOnly, sessions.RunWritesLocally = nil, true
		if sender, ok := sessions.Sender.(interface{ Close() }); ok {
			defer sender.Close() // so that the home is unlocked when Run returns
		}
	}
	tasks := []func(context.Context) error{l.Run}
	if l.replicas != nil {
		tasks = append(tasks, l.runReplicas)
	}
	backend := &dispatch.Backend{Sessions: sessions, Stopping: ctx, Extensions: []dispatch.Extension{
		commands.Extension{Trace: l.newHTTPBackend(sessions).explainRow},
		subscribe.Extension{Source: feedSource{l}},
	}}
	defer sessions.Queries.Wait()
	return o.serve(ctx, cancel, sessions, backend, o.httpServer(l.newHTTPBackend(sessions)), tasks)
}

// serve runs the servers and the tasks until ctx is done. It calls cancel if one of them fails.
func (o *Options) serve(
	ctx context.Context, cancel func(), sessions *session.Sessions, backend pgwire.Backend,
	api *httpapi.Server, tasks []func(context.Context) error,
) error {
	failures := make(chan error, len(tasks)+2)
	var running sync.WaitGroup
	start := func(run func() error) {
		running.Go(func() {
			if err := run(); err != nil {
				failures <- err
				cancel()
			}
		})
	}
	for _, task := range tasks {
		start(func() error { return task(ctx) })
	}
	if o.PG != nil {
		if sessions.Private != "" {
			backend = databaseBackend{backend, sessions.Private}
		}
		conf := pgwire.Config{
			Backend: backend, Version: o.Version, Logger: o.Log, TLS: o.TLS,
			OpenAccount: func() pgwire.MemoryAccount { return sessions.Queries.Open() },
		}
		if o.Logins != nil {
			conf.Keeper, conf.Logins, conf.Recheck = o.Logins, o.Logins, o.Logins.Recheck
		}
		srv := pgwire.New(conf)
		start(func() error { return serveError(ctx, srv.Serve(o.PG)) })
		context.AfterFunc(ctx, func() {
			stop, done := context.WithTimeout(context.WithoutCancel(ctx), shutdownWait)
			defer done()
			_ = srv.Shutdown(stop) // remaining clients have had their grace period
		})
	}
	if o.HTTP != nil {
		start(func() error { return api.Serve(ctx, o.HTTP) })
	}
	<-ctx.Done()
	running.Wait()
	close(failures)
	return <-failures // the first failure, if any, caused the others
}

// Handler returns the HTTP API of the light node, for a program that calls it without a listener.
func (l *Light) Handler() http.Handler {
	at := l.newHTTPBackend(l.newSessions(l.Log))
	return httpapi.New(at, httpapi.Options{Log: l.Log, Routes: at.Routes(l.Log)})
}

// newSessions returns read-only sessions over the verified states.
func (l *Light) newSessions(log *slog.Logger) *session.Sessions {
	return &session.Sessions{
		Node: l, Sender: readOnlySender{}, ReadOnly: errNoKey, Freshness: freshness{l.Follower},
		Queries:  session.QueryRunner{Pool: memory.Pool{Each: queryBytes, All: queriesBytes}},
		Activity: session.Activity{Started: time.Now(), Log: log, Slow: time.Second},

		DefaultMaxLag: cmp.Or(l.MaxLag, MaxLag), Private: l.Database(),
	}
}

// httpServer returns the server of the HTTP API.
func (o *Options) httpServer(at *httpBackend) *httpapi.Server {
	at.Version, at.Genesis = o.Version, o.Genesis
	if o.PG != nil {
		at.PG = o.PG.Addr().(*net.TCPAddr).Port
	}
	return httpapi.New(at, httpapi.Options{
		Log: o.Log, Routes: at.Routes(o.Log), Guard: o.guard, Origins: o.Origins, TLS: o.TLS,
	})
}

// newHTTPBackend returns the backend of the HTTP API.
func (l *Light) newHTTPBackend(sessions *session.Sessions) *httpBackend {
	return &httpBackend{
		Follower: l.Follower, Node: l, MaxLag: l.MaxLag, Sessions: sessions,
		MaxProofMemory: l.MaxProofMemory,
	}
}

// guard authenticates requests, and rejects those for foreign host names; see authn.Hosts.
func (o *Options) guard(next http.Handler) http.Handler {
	if o.Logins != nil {
		next = o.Logins.Handler(next)
	}
	if nodes := o.Follow.Nodes; nodes != nil && nodes.Database() != "" {
		next = belowDatabase(nodes.Database(), next, o.Log)
	}
	return authn.Hosts(o.Hosts, next)
}

// shutdownWait is the grace period for clients when the light node stops.
const shutdownWait = 3 * time.Second

// serveError returns the error of the PostgreSQL server, or nil if it was stopped deliberately.
func serveError(ctx context.Context, err error) error {
	if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return fmt.Errorf("serve PostgreSQL clients: %w", err)
}

// readOnlySender is the sender of a light node without a key. It rejects every write.
type readOnlySender struct{}

// Send implements session.Sender.
func (readOnlySender) Send(context.Context, session.Write) (*session.Outcome, error) {
	return nil, errNoKey
}

var errNoKey = &pgwire.Error{
	SQLState: "25006", Message: "this light node only reads, because it has no key to sign with",
	Hint: "Start it with weir light --key NAME.",
}

// NewTxnID implements session.Sender.
func (readOnlySender) NewTxnID(bool) uint64 { return 0 }

// ReleaseTxnID implements session.Sender.
func (readOnlySender) ReleaseTxnID(uint64) {}

// TxnStatus implements session.Sender.
func (readOnlySender) TxnStatus(context.Context, uint64) (string, error) { return "", nil }
