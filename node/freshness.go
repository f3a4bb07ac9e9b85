package node

import (
	"context"
	"net/http"
	"time"

	"weir/app/tx"
	"weir/client/api"
	"weir/consensus/readindex"
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/session"
	"weir/node/submit"
)

// MaxLag is the replication lag above which a node refuses reads by default.
const MaxLag = 5 * time.Second

// freshness implements session.Freshness with the ReadIndex protocol, which asks the validators for
// their heights. A private database must also have executed what the node has of the network.
type freshness struct{ *assembly }

// Lag implements session.Freshness.
func (f freshness) Lag(ctx context.Context, limit time.Duration) time.Duration {
	lag := f.chain.ReadIndex().Lag(ctx, limit)
	if lag == readindex.Unknown {
		return session.UnknownLag
	}
	if f.private != nil {
		lag += f.private.chain.Lag()
	}
	return lag
}

// Sync implements session.Freshness.
func (f freshness) Sync(ctx context.Context) error {
	f.chain.Wake(ctx)
	if err := f.chain.ReadIndex().Confirm(ctx); err != nil || f.private == nil {
		return err
	}
	return f.private.chain.Sync(ctx)
}

// freshChain is the chain of a private database. It encrypts nothing while the node is behind the
// network, since the newest key that it knows may be that of a member which has left.
type freshChain struct {
	submit.Chain
	network *session.Sessions
}

// SubmitTx implements submit.Chain.
func (c freshChain) SubmitTx(ctx context.Context, raw []byte) (uint32, string, error) {
	if c.network.CheckFresh(ctx, MaxLag, false) != nil && c.network.CheckFresh(ctx, 0, true) != nil {
		rej := tx.Rejectf(tx.CodePoolFull, "this node may be behind the network, and so cannot tell "+
			"who is in the database: try again, or use another node")
		return rej.Code, rej.Error(), nil
	}
	return c.Chain.SubmitTx(ctx, raw)
}

// wake gives a client a current block time.
func (n *assembly) wake(ctx context.Context) {
	if n.chain.Wake(ctx); n.private != nil {
		n.private.chain.Wake(ctx)
	}
}

// waking wakes the network for each request, except for the probes of a supervisor. Polls leave a
// private database idle, since each of its blocks costs the network a transaction.
func (n *assembly) waking(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch p := r.URL.Path; {
		case p == "/livez" || p == "/readyz":
		case (p == api.PathStatus || p == api.PathWay) && !r.URL.Query().Has(api.ParamWake):
			n.chain.Wake(r.Context())
		default:
			n.wake(r.Context())
		}
		next.ServeHTTP(w, r)
	})
}

// CheckFresh implements httpapi.FreshnessChecker.
func (b *backend) CheckFresh(ctx context.Context, want httpapi.Freshness) (context.Context, error) {
	return httpquery.CheckFresh(ctx, b.sessions, want)
}
