package api

import (
	"context"
	"net/url"
)

// StateStale is the SQLSTATE with which a node refuses stale rows. A later attempt may succeed.
const StateStale = "57P03"

type staleKey struct{}

// AllowStale returns a context whose queries, proofs and changefeeds accept stale rows: those of a
// node that lags or has halted, and of links that are behind.
func AllowStale(ctx context.Context) context.Context {
	return context.WithValue(ctx, staleKey{}, true)
}

// AllowsStale reports whether ctx comes from AllowStale.
func AllowsStale(ctx context.Context) bool { return ctx.Value(staleKey{}) != nil }

// AddOptions adds the options of a context to the parameters of a request.
func AddOptions(ctx context.Context, u *url.URL) {
	SearchPathOf(ctx).AddTo(u)
	if AllowsStale(ctx) {
		params := u.Query()
		params.Set(ParamMaxLag, "0")
		u.RawQuery = params.Encode()
	}
}
