package httpapi

import (
	"context"
	"net/http"
	"strconv"

	"weir/client/api"
)

// Freshness specifies how up to date a result must be. It holds the URL parameters max_lag and
// linearizable.
type Freshness struct {
	MaxLag       string // a duration in the syntax of SET; empty for the default
	Linearizable bool
}

// FreshnessChecker is implemented by a Backend that knows how far it lags behind its network.
type FreshnessChecker interface {
	// CheckFresh is called before a query, and returns its context. It returns an error if the node is
	// less up to date than the caller requires.
	CheckFresh(ctx context.Context, want Freshness) (context.Context, error)
}

// checkFresh applies the freshness parameters of a request.
func (s *Server) checkFresh(ctx context.Context, r *http.Request) (_ context.Context, err error) {
	want := Freshness{MaxLag: r.URL.Query().Get(api.ParamMaxLag)}
	if want.Linearizable, err = linearizable(r); err != nil {
		return nil, err
	}
	checker, ok := s.backend.(FreshnessChecker)
	switch {
	case !ok && want != Freshness{}:
		return nil, refuse(http.StatusBadRequest, "0A000", "this server does not know its lag", "")
	case !ok:
		return ctx, nil
	}
	return checker.CheckFresh(ctx, want)
}

func linearizable(r *http.Request) (bool, error) {
	if !r.URL.Query().Has(api.ParamLinearizable) {
		return false, nil
	}
	on, err := strconv.ParseBool(r.URL.Query().Get(api.ParamLinearizable))
	if err != nil {
		return false, refuse(http.StatusBadRequest, stateBadInput,
			api.ParamLinearizable+" must be true or false", "")
	}
	return on, nil
}
