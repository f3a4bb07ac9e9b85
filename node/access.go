package node

import (
	"context"
	"crypto/tls"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"weir/app"
	"weir/app/auth"
	"weir/app/members"
	"weir/app/units"
	"weir/node/authn"
	"weir/node/oidc"
	"weir/protocol/legacy"
	"weir/stream/value"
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
	if !o.anonymous {
		a.LocalRole = n.localRole
	}
	if err := a.ReadRevocations(o.Home, o.TLS.CRL); err != nil {
		return nil, err
	}
	a.HasRole, a.Removed = n.sessions.Node.HasRole, n.removed
	a.Audit = n.admin.audit
	n.count.Registry().MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "weir_login_failures_total", Help: "Logins that were refused because of their credentials.",
	}, func() float64 { return float64(a.Failures()) }))
	if o.OIDC.Issuer != "" {
		if a.Provider, err = oidc.New(o.Home, o.OIDC); err != nil {
			return nil, err
		}
		start("follow the OpenID provider", func() error { a.Provider.Run(ctx, o.Log); return nil })
	}
	return a, a.ServeCustomers(o.Home, o.Customers, n.organisation)
}

// localRole returns the role of the HTTP clients that the node trusts without credentials. They
// could open a session as its organisation anyway. While relations are public, they need no role.
func (n *assembly) localRole() string {
	if s := n.app.Snapshot(); s == nil || s.Rules().Has(legacy.NewObjectsArePublic) {
		return ""
	}
	return n.organisation()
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

// removed is authn.Authenticator.Removed.
func (n *assembly) removed(names []string) bool {
	var unreadable error // then the node answers nothing from its state either
	defer app.Recover(&unreadable)
	s := n.app.Snapshot()
	return s != nil && mayBeRemoved(names, members.Read(s, &members.Orgs))
}

// mayBeRemoved reports whether a certificate may be that of a removed organisation, given the rows
// of weir_orgs. One that names no organisation may be that of any.
func mayBeRemoved(names []string, orgs [][]value.Datum) bool {
	const nameColumn, stateColumn = 0, 1
	namesMember, anyGone := false, false
	for _, org := range orgs {
		named, gone := slices.Contains(names, org[nameColumn].S), org[stateColumn].S == members.Gone
		if named && gone {
			return true
		}
		namesMember, anyGone = namesMember || named, anyGone || gone
	}
	return anyGone && !namesMember
}

// watchCertificates announces expiring certificates in the log and the metrics.
func (n *assembly) watchCertificates(ctx context.Context, served *tls.Config) {
	n.gauge("weir_tls_certificate_expiry_timestamp_seconds", "When the served certificate expires.",
		func() float64 { return float64(authn.ServedUntil(served).Unix()) })
	go authn.AnnounceExpiry(ctx, n.opts.Home, n.opts.TLS, n.opts.Log)
}
