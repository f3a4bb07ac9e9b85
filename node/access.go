package node

import (
	"context"
	"crypto/tls"

	"github.com/prometheus/client_golang/prometheus"

	"weir/app"
	"weir/app/auth"
	"weir/app/members"
	"weir/app/units"
	"weir/node/authn"
	"weir/node/oidc"
)

// openAuthenticator loads the credentials of the home, and follows its OpenID provider, if any.
func (n *assembly) openAuthenticator(ctx context.Context, start func(string, func() error)) (
	*authn.Authenticator, error,
) {
	o := &n.opts
	a, err := authn.Open(o.Home, o.Access, o.Log)
	if err != nil {
		return nil, err
	}
	if a.Audit = n.admin.audit; a.Audit != nil {
		n.sessions.Activity.Ran = n.admin.statement
	}
	n.count.Registry().MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "weir_login_failures_total", Help: "Logins that were refused because of their credentials.",
	}, func() float64 { return float64(a.Failures()) }))
	if o.OIDC.Issuer != "" {
		if a.Provider, err = oidc.New(o.Home, o.OIDC); err != nil {
			return nil, err
		}
		a.HasRole = n.sessions.Node.HasRole
		start("follow the OpenID provider", func() error { a.Provider.Run(ctx, o.Log); return nil })
	}
	return a, a.ServeCustomers(o.Home, o.Customers, n.organisation)
}

// organisation returns the organisation of this node, or "" if the network does not know the node.
func (n *assembly) organisation() (org string) {
	var unreadable error // then the node vouches for nobody
	defer app.Recover(&unreadable)
	if s := n.app.Snapshot(); s != nil {
		// The name in weir.toml proves nothing, so the node is identified by its key.
		if node, err := auth.GatewayOf(s.Reader(units.KindAuth), n.key); err == nil && node != "" {
			org = members.OrgOfNode(s, node)
		}
	}
	return org
}

// watchCertificates announces expiring certificates in the log and the metrics.
func (n *assembly) watchCertificates(ctx context.Context, served *tls.Config) {
	n.gauge("weir_tls_certificate_expiry_timestamp_seconds", "When the served certificate expires.",
		func() float64 { return float64(authn.ServedUntil(served).Unix()) })
	go authn.AnnounceExpiry(ctx, n.opts.Home, n.opts.TLS, n.opts.Log)
}
