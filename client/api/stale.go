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
	set := func(name, value string) {
		params := u.Query()
		params.Set(name, value)
		u.RawQuery = params.Encode()
	}
	if AllowsStale(ctx) {
		set(ParamMaxLag, "0")
	}
	if Alone(ctx) {
		set(ParamAlone, "true")
	}
}
