package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"weir/consensus"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/httpapi"
	"weir/node/monitor"
	"weir/node/pgwire"
	"weir/node/ranges"
	"weir/node/subscribe"
	"weir/web"
	"weir/web/verify"
)

// listen starts the listeners for the PostgreSQL protocol, the HTTP API and the metrics.
func (n *assembly) listen(ctx context.Context, start func(string, func() error)) error {
	authenticator, err := n.openAuthenticator(ctx, start)
	if err != nil {
		return err
	}
	var tlsConfig *tls.Config
	if n.opts.TLS.Cert != "" {
		if tlsConfig, err = authn.Server(n.opts.Home, n.opts.TLS, n.opts.Log); err != nil {
			return err
		}
		n.watchCertificates(ctx, tlsConfig)
	}
	// Both ports are opened before either is served, so a client that has reached one can also connect
	// to the other.
	pg, err := open(n.opts.PG)
	if err != nil {
		return fmt.Errorf("listen for PostgreSQL clients: %w", err)
	}
	web, err := open(n.opts.HTTP)
	if err != nil {
		if pg != nil {
			_ = pg.Close()
		}
		return fmt.Errorf("listen for the HTTP API: %w", err)
	}
	n.listenMetrics(ctx, start)
	if pg != nil {
		n.servePG(ctx, start, pg, authenticator, tlsConfig)
	}
	if web != nil {
		n.serveHTTP(ctx, start, web, authenticator, tlsConfig)
	}
	return nil
}

// rpcAccess returns how much of CometBFT's RPC to serve. The RPC cannot authenticate roles, so a
// node with access control does not serve blocks there unless open_rpc is set.
func rpcAccess(a *config.Access) consensus.Access {
	switch {
	case a == nil || a.OpenRPC:
		return consensus.Full
	case a.TrustLocal:
		return consensus.Restricted
	}
	return consensus.RemoteOnly
}

// open listens on a TCP address. It returns nil if the address is empty.
func open(address string) (net.Listener, error) {
	if address == "" {
		return nil, nil
	}
	return net.Listen("tcp", address)
}

func (n *assembly) servePG(ctx context.Context, start func(string, func() error), ln net.Listener,
	authenticator *authn.Authenticator, tlsConfig *tls.Config,
) {
	var tokens pgwire.TokenVerifier
	if authenticator.Provider != nil {
		tokens = authenticator
	}
	srv := pgwire.New(pgwire.Config{
		Backend: databaseRouter{n.wire(ctx), n.databases}, Keeper: authenticator, TLS: tlsConfig,
		Version: Version, Logger: n.opts.Log,
		Limits: wireLimits(n.opts.Limits), Logins: authenticator, Tokens: tokens,
		Customers: authenticator, Recheck: authenticator.Recheck, Panicked: n.count.RequestPanicked,
		OpenAccount: func() pgwire.MemoryAccount { return n.sessions.Queries.Open() },
	})
	start("serve PostgreSQL clients", func() error { return srv.Serve(ln) })
	context.AfterFunc(ctx, func() {
		stop, done := context.WithTimeout(context.WithoutCancel(ctx), shutdownWait)
		defer done()
		_ = srv.Shutdown(stop) // remaining clients have had their grace period
	})
}

func (n *assembly) serveHTTP(ctx context.Context, start func(string, func() error), ln net.Listener,
	authenticator *authn.Authenticator, tlsConfig *tls.Config,
) {
	back := n.backend()
	api := httpapi.Options{
		Log: n.opts.Log, Routes: n.routes(back), TLS: authenticator.RequestClientCerts(tlsConfig),
		Origins: n.opts.Origins, Failed: authenticator.RequestFailed, Panicked: n.count.RequestPanicked,
		Guard: func(next http.Handler) http.Handler {
			next = n.databases.route(authenticator.Handler(n.waking(next)), authenticator, tlsConfig)
			if len(n.opts.Names) > 0 || config.IsLocal(n.opts.HTTP) {
				next = authn.Hosts(n.opts.Names, next)
			}
			return next
		},
	}
	api.Routes = append(api.Routes,
		httpapi.Route{Pattern: "GET " + authn.PathSignIn, Handle: authenticator.DescribeSignIn},
		httpapi.Route{Pattern: "POST " + authn.PathSignIn, Handle: authenticator.SignIn})
	srv := httpapi.New(back, api)
	if n.opts.served != nil {
		n.opts.served(srv.Routes())
	}
	start("serve the HTTP API", func() error { return srv.Serve(ctx, ln) })
}

// routes returns the HTTP routes that other packages implement.
func (n *assembly) routes(b *backend) []httpapi.Route {
	return slices.Concat(n.health().Routes(), httpapi.Routes(web.Files, verify.Files),
		n.headerLog.Routes(), n.dataRoutes(b))
}

// dataRoutes returns those of them that a private database has too.
func (n *assembly) dataRoutes(b *backend) []httpapi.Route {
	changes := subscribe.Endpoint{
		Sessions: n.sessions, Source: n.meteredSource(monitor.HTTP),
		Log: n.opts.Log,
	}
	return append(slices.Concat(
		n.consoleRoutes(),
		(&ranges.Server{
			Memory: &n.sessions.Queries.Pool,
			App:    n.app, Way: b.prover, Headers: b.prover, MayRead: b.mayReadAt, OwnKey: b.ownKey,
			SeesBlocks: func(r *http.Request) bool { return b.seesBlocks(r.Context()) },
			Producer:   b.producer, Owns: n.owns,
		}).Routes(),
	), changes.Route(), subscribe.TicketRoute())
}

// wireLimits converts the limits in weir.toml to those of the PostgreSQL server.
func wireLimits(p config.PG) pgwire.Limits {
	l := pgwire.Limits{
		Connections: p.Connections, MessageBytes: p.MessageBytes,
		Statements: p.Statements, Portals: p.Portals,
		Startup: time.Duration(p.StartupTimeout), Message: time.Duration(p.MessageTimeout),
		Idle: time.Duration(p.IdleTimeout), Write: time.Duration(p.WriteTimeout),
	}
	if l.Idle == 0 {
		l.Idle = -1 // no limit; 0 would mean the default
	}
	return l
}
