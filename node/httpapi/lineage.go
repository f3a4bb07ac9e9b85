package httpapi

import (
	"context"
	"net/http"
	"strconv"

	"weir/client/api"
)

// Tracer is a Backend that can show the lineage of rows.
type Tracer interface {
	// Why returns the rows of a materialized view that a query selects, with their inputs.
	Why(ctx context.Context, q api.Query, o api.WhyOptions) (*api.Lineage, error)
}

func (s *Server) why(from Tracer) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) (err error) {
		var o api.WhyOptions
		if o.Proof, err = boolParam(r, "proof"); err != nil {
			return err
		}
		if o.Complete, err = boolParam(r, "complete"); err != nil {
			return err
		}
		o.Proof = o.Proof || o.Complete
		return s.withSQL(w, r, func(ctx context.Context, q api.Query) error {
			l, err := from.Why(ctx, q, o)
			if err != nil {
				return err
			}
			writeJSON(w, http.StatusOK, l)
			return nil
		})
	}
}

func boolParam(r *http.Request, name string) (bool, error) {
	if !r.URL.Query().Has(name) {
		return false, nil
	}
	on, err := strconv.ParseBool(r.URL.Query().Get(name))
	if err != nil {
		return false, refuse(http.StatusBadRequest, stateBadInput, name+" must be 1 or 0", "")
	}
	return on, nil
}
