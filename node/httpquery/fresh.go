package httpquery

import (
	"context"

	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/session"
)

// CheckFresh implements httpapi.FreshnessChecker over sessions. The default bound depends on what
// the query reads, and so is enforced when that is bound.
func CheckFresh(ctx context.Context, n *session.Sessions, want httpapi.Freshness) (
	_ context.Context, err error,
) {
	if want == (httpapi.Freshness{}) {
		return ctx, nil
	}
	lag := n.DefaultMaxLag
	if want.MaxLag != "" {
		if lag, err = session.ParseTime(session.MaxLag, want.MaxLag); err != nil {
			return nil, Error(err)
		}
	}
	if ctx = session.WithLag(ctx, lag); lag == 0 {
		ctx = api.AllowStale(ctx) // a light node passes it on
	}
	return ctx, Error(n.CheckFresh(ctx, lag, want.Linearizable))
}
