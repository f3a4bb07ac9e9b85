package httpapi

import (
	"context"
	"net/http"

	"weir/client/api"
)

// Caller is a Backend that executes signed calls.
type Caller interface {
	// Call submits a signed call unless a block has executed it, and returns its outcome. A call that
	// no block has executed is an *api.Error. When ctx ends first, the outcome is unknown.
	Call(ctx context.Context, raw []byte, proof bool) (*api.Outcome, error)
}

func (s *Server) call(to Caller) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		proof, err := boolParam(r, "proof")
		if err != nil {
			return err
		}
		return s.withTransaction(w, r, func(ctx context.Context, raw []byte) error {
			o, err := to.Call(ctx, raw, proof)
			if err != nil {
				return err
			}
			if o.Code != 0 {
				s.failed(r, o.SQLState, o.Message)
			}
			writeJSON(w, http.StatusOK, o)
			return nil
		})
	}
}
