package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"weir/client/api"
)

// MaxApplicationBytes is the longest body of a request for a plan or a preview.
const MaxApplicationBytes = 8 << 20

// Migrator is a Backend that can plan and preview changes. None of its methods changes anything.
type Migrator interface {
	Definitions(ctx context.Context, schemas []string) (*api.Definitions, error)
	Plan(ctx context.Context, a *api.Application) (*api.Plan, error)
	Preview(ctx context.Context, r *api.PreviewRequest) (*api.Preview, error)
	Outdated(ctx context.Context, version uint32, role string) (*api.Outdated, error)
}

func (s *Server) migrationRoutes(m Migrator) []Route {
	definitions := func(w http.ResponseWriter, r *http.Request) error {
		var schemas []string
		if list := r.URL.Query().Get("schema"); list != "" {
			schemas = strings.Split(list, ",")
		}
		return asQuery(s, w, r, func(ctx context.Context) (*api.Definitions, error) {
			return m.Definitions(ctx, schemas)
		})
	}
	outdated := func(w http.ResponseWriter, r *http.Request) error {
		version, err := strconv.ParseUint(cmp.Or(r.URL.Query().Get("version"), "0"), 10, 32)
		if err != nil {
			return refuse(http.StatusBadRequest, stateBadInput, "version must be a number",
				"See "+api.PathOpenAPI+".")
		}
		return asQuery(s, w, r, func(ctx context.Context) (*api.Outdated, error) {
			return m.Outdated(ctx, uint32(version), r.URL.Query().Get("role"))
		})
	}
	return []Route{
		{"GET " + api.PathOutdated, outdated},
		{"GET " + api.PathDefinitions, definitions},
		{"POST " + api.PathPlan, withJSON(s, m.Plan)},
		{"POST " + api.PathPreview, withJSON(s, m.Preview)},
	}
}

func withJSON[In, Out any](
	s *Server, do func(context.Context, *In) (*Out, error),
) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		return asQuery(s, w, r, func(ctx context.Context) (*Out, error) {
			body, err := readBody(w, r, MaxApplicationBytes, "the application, which can have 8 MiB,")
			if err != nil {
				return nil, err
			}
			var in In
			if err := cmp.Or(json.Unmarshal(body, &in), checkNoNull(body)); err != nil {
				return nil, refuse(http.StatusBadRequest, stateBadInput, "invalid body: "+err.Error(),
					"See "+api.PathOpenAPI+".")
			}
			return do(ctx, &in)
		})
	}
}

// checkNoNull refuses null, which json.Unmarshal takes for a missing member of any type.
func checkNoNull(body []byte) error {
	for d := json.NewDecoder(bytes.NewReader(body)); ; {
		if token, err := d.Token(); err != nil {
			return nil // the end, or an error that Unmarshal reports
		} else if token == nil {
			return errors.New("no member can be null")
		}
	}
}

// asQuery sends the result of do as JSON, within the limits on the number and the time of queries.
func asQuery[Out any](
	s *Server, w http.ResponseWriter, r *http.Request, do func(context.Context) (*Out, error),
) error {
	if err := s.queries.enter("queries running"); err != nil {
		return err
	}
	defer s.queries.leave()
	ctx, cancel := context.WithTimeout(r.Context(), s.limits.QueryWait)
	defer cancel()
	ctx, err := s.checkFresh(ctx, r)
	if err != nil {
		return err
	}
	out, err := do(ctx)
	if err == nil {
		writeJSON(w, http.StatusOK, out)
	}
	return err
}
