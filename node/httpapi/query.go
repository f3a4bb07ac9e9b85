package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"weir/client/api"
)

// evidenceType is the media type of an evidence file.
const evidenceType = "application/vnd.weir.evidence"

// query runs one reading statement and answers its rows as text, or as Arrow.
func (s *Server) query(w http.ResponseWriter, r *http.Request) error {
	return s.withSQL(w, r, func(ctx context.Context, q api.Query) error {
		if wantsArrow(r) {
			return s.queryArrow(ctx, w, q)
		}
		res, err := s.backend.Query(withRoles(ctx, r), q.SQL, q.Params...)
		if err != nil {
			return err
		}
		if len(res.Rows) > s.limits.ResultRows {
			return &api.Error{
				SQLState: stateTooLong,
				Message:  fmt.Sprintf("the answer has more than %d rows", s.limits.ResultRows),
				Hint:     "Add a LIMIT, ask for Arrow, or use a PostgreSQL client.",
			}
		}
		if res.Rows == nil {
			res.Rows = [][]*string{} // [] rather than null
		}
		res.Linearizable, _ = linearizable(r) // checkFresh has refused a bad value
		writeJSON(w, http.StatusOK, res)
		return nil
	})
}

// prove answers the evidence file of one query.
func (s *Server) prove(w http.ResponseWriter, r *http.Request) error {
	return s.withSQL(w, r, func(ctx context.Context, q api.Query) error {
		if r.URL.Query().Get(api.ParamAlone) == "true" {
			ctx = api.WithAlone(ctx)
		}
		file, err := s.proveAs(ctx, api.ProofForm(r.URL.Query().Get("form")), q)
		if err != nil {
			return err
		}
		w.Header().Set("Content-Type", evidenceType)
		w.Header().Set("Content-Length", fmt.Sprint(len(file)))
		_, _ = w.Write(file) // a failure means that the caller is gone
		return nil
	})
}

func (s *Server) proveAs(ctx context.Context, form api.ProofForm, q api.Query) ([]byte, error) {
	switch attester, ok := s.backend.(Attester); {
	case form == "" || form == api.SelfContained:
		return s.backend.Prove(ctx, q.SQL, q.Params...)
	case ok && (form == api.AutoForm || form == api.Attested || form == api.WithFailedRows):
		return attester.ProveAs(ctx, form, q.SQL, q.Params...)
	}
	return nil, refuse(http.StatusBadRequest, stateBadInput,
		"form must be auto, attested, self-contained or with-failed-rows", "")
}

// consistency answers the consistency file of ?stream= since height ?from=.
func (s *Server) consistency(w http.ResponseWriter, r *http.Request) error {
	if err := s.queries.enter("queries running"); err != nil {
		return err
	}
	defer s.queries.leave()
	stream, err := param(r, "stream")
	if err != nil {
		return err
	}
	text, err := param(r, "from")
	if err != nil {
		return err
	}
	from, err := strconv.ParseInt(text, 10, 64)
	if err != nil || from < 1 {
		return refuse(http.StatusBadRequest, stateBadInput, "from must be a block number, 1 or more", "")
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.limits.QueryWait)
	defer cancel()
	file, err := s.backend.Consistency(ctx, stream, from)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", evidenceType)
	w.Header().Set("Content-Length", fmt.Sprint(len(file)))
	_, _ = w.Write(file) // a failure means that the caller is gone
	return nil
}

// withSQL reads the statement, waits for a place, and runs do under the time limit.
func (s *Server) withSQL(
	w http.ResponseWriter, r *http.Request, do func(ctx context.Context, q api.Query) error,
) error {
	if err := s.queries.enter("queries running"); err != nil {
		return err
	}
	defer s.queries.leave()
	body, err := readBody(w, r, s.limits.SQLBytes, "the statement")
	if err != nil {
		return err
	}
	var ask api.Query
	switch err := json.Unmarshal(body, &ask); {
	case errors.Is(err, api.ErrParams):
		return refuse(http.StatusBadRequest, stateBadInput, err.Error(),
			`Send an array or a JSON document as a string, such as "{1,2}".`)
	case err != nil || strings.TrimSpace(ask.SQL) == "":
		return refuse(http.StatusBadRequest, stateBadInput,
			`the body must be {"sql": "SELECT ..."}`, "")
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.limits.QueryWait)
	defer cancel()
	if ctx, err = s.checkFresh(ctx, r); err != nil {
		return err
	}
	return do(ctx, ask)
}
