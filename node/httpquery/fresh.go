package httpquery

import (
	"context"
	"errors"
	"net/http"

	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/session"
)

// CheckFresh implements httpapi.FreshnessChecker over sessions.
func CheckFresh(ctx context.Context, n *session.Sessions, want httpapi.Freshness) (
	_ context.Context, warning string, err error,
) {
	if want.MaxLag != "" {
		lag, err := session.ParseTime(session.MaxLag, want.MaxLag)
		if err != nil {
			return nil, "", Error(err)
		}
		ctx = session.WithLag(ctx, lag)
	}
	w, err := n.CheckFresh(ctx, session.Lag(ctx), want.Linearizable)
	if err != nil {
		err = Error(err)
		if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "57P03" {
			e.Status = http.StatusServiceUnavailable
		}
		return nil, "", err
	}
	if w != nil {
		warning = w.Message
	}
	return ctx, warning, nil
}
