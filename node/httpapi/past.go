package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	"weir/client/api"
)

// maxAttackBytes is the maximum size of a report of conflicting headers. The evidence built from it
// must fit in a block.
const maxAttackBytes = 8 << 20

// Historian provides access to the chain's past headers.
type Historian interface {
	// Above returns the chain of headers that leads to the header at height, from genesis or, if trust
	// is not 0, from the header at that height. It lets a client verify an older proof file against
	// its trust root.
	Above(ctx context.Context, height, trust int64) ([]byte, error)
	// Report submits two conflicting headers as evidence of misbehaviour.
	Report(ctx context.Context, attack []byte) (*api.Reported, error)
}

// above serves the chain of headers to ?height=, from genesis or from the header ?trust=.
func (s *Server) above(w http.ResponseWriter, r *http.Request) error {
	if err := s.queries.enter("queries running"); err != nil {
		return err
	}
	defer s.queries.leave()
	var heights [2]int64
	for i, name := range []string{"height", "trust"} {
		text := r.URL.Query().Get(name)
		if i == 1 && text == "" {
			continue
		}
		var err error
		if heights[i], err = strconv.ParseInt(text, 10, 64); err != nil || heights[i] < 1 {
			return refuse(http.StatusBadRequest, stateBadInput,
				name+" must be a block number, 1 or more", "")
		}
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.limits.QueryWait)
	defer cancel()
	b, err := s.backend.Above(ctx, heights[0], heights[1])
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", evidenceType)
	w.Header().Set("Content-Length", fmt.Sprint(len(b)))
	_, _ = w.Write(b) // a write error means that the client has disconnected
	return nil
}

// report accepts a file of conflicting headers.
func (s *Server) report(w http.ResponseWriter, r *http.Request) error {
	if err := s.queries.enter("queries running"); err != nil {
		return err
	}
	defer s.queries.leave()
	body, err := readBody(w, r, maxAttackBytes, "the file")
	if err != nil {
		return err
	}
	got, err := s.backend.Report(r.Context(), body)
	if err != nil {
		return err
	}
	writeJSON(w, http.StatusOK, got)
	return nil
}
