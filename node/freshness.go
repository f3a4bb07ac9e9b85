package node

import (
	"context"
	"time"

	"weir/consensus/readindex"
	"weir/node/answers"
	"weir/node/httpapi"
	"weir/node/session"
)

// WarnLag is the replication lag above which a node adds a warning to query results.
const WarnLag = 5 * time.Second

// freshness implements session.Freshness with the ReadIndex protocol, which asks the validators for
// their heights.
type freshness struct{ index *readindex.Reactor }

// Lag implements session.Freshness.
func (f freshness) Lag(ctx context.Context, limit time.Duration) (time.Duration, bool) {
	if limit == 0 || limit > WarnLag {
		limit = WarnLag
	}
	lag := f.index.Lag(ctx, limit)
	if lag == readindex.Unknown {
		return session.UnknownLag, true
	}
	return lag, lag > WarnLag
}

// Sync implements session.Freshness.
func (f freshness) Sync(ctx context.Context) error { return f.index.Confirm(ctx) }

// CheckFresh implements httpapi.FreshnessChecker.
func (b *backend) CheckFresh(ctx context.Context, want httpapi.Freshness) (
	context.Context, string, error,
) {
	return answers.CheckFresh(ctx, b.sessions, want)
}
