package httpapi

import (
	"context"
	"net/http"
	"strconv"

	"weir/client/api"
)

// Freshness is how current a caller wants an answer to be: the URL parameters max_lag and
// linearizable.
type Freshness struct {
	MaxLag       string // a time as SET takes it; empty: any lag
	Linearizable bool
}

// FreshnessChecker is a Backend that knows how far it lags behind its network.
type FreshnessChecker interface {
	// CheckFresh comes before a query. It returns the context for the query and a warning if the node
	// lags, or an error if the node is not as current as the caller wants.
	CheckFresh(ctx context.Context, want Freshness) (_ context.Context, warning string, err error)
}

// checkFresh applies the parameters of a request, and puts the warning into the response's header.
func (s *Server) checkFresh(ctx context.Context, w http.ResponseWriter, r *http.Request) (
	_ context.Context, err error,
) {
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
	ctx, warning, err := checker.CheckFresh(ctx, want)
	if warning != "" {
		w.Header().Set(api.HeaderWarning, warning)
	}
	return ctx, err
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
