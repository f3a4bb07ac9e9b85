package node

import (
	"context"
	"net/http"
	"time"

	"weir/consensus"
	"weir/consensus/readindex"
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/session"
)

// MaxLag is the replication lag above which a node refuses reads by default.
const MaxLag = 5 * time.Second

// freshness implements session.Freshness with the ReadIndex protocol, which asks the validators for
// their heights.
type freshness struct{ chain *consensus.Node }

// Lag implements session.Freshness.
func (f freshness) Lag(ctx context.Context, limit time.Duration) time.Duration {
	lag := f.chain.ReadIndex().Lag(ctx, limit)
	if lag == readindex.Unknown {
		return session.UnknownLag
	}
	return lag
}

// Sync implements session.Freshness.
func (f freshness) Sync(ctx context.Context) error {
	f.chain.Wake(ctx)
	return f.chain.ReadIndex().Confirm(ctx)
}

// waking wakes the network for each request, except for the probes of a supervisor.
func (n *assembly) waking(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p := r.URL.Path; p != "/livez" && p != "/readyz" {
			n.chain.Wake(r.Context())
		}
		next.ServeHTTP(w, r)
	})
}

// CheckFresh implements httpapi.FreshnessChecker.
func (b *backend) CheckFresh(ctx context.Context, want httpapi.Freshness) (context.Context, error) {
	return httpquery.CheckFresh(ctx, b.sessions, want)
}
