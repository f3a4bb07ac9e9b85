package httpapi

import (
	"context"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"weir/client/api"
)

// wantsArrow reports whether the Accept header lists Arrow, and does not prefer JSON.
func wantsArrow(r *http.Request) bool {
	quality := map[string]float64{}
	for part := range strings.SplitSeq(strings.Join(r.Header.Values("Accept"), ","), ",") {
		if kind, params, err := mime.ParseMediaType(part); err == nil {
			if quality[kind], err = strconv.ParseFloat(params["q"], 64); err != nil {
				quality[kind] = 1
			}
		}
	}
	return quality[api.TypeArrow] > 0 && quality[api.TypeArrow] >= quality["application/json"]
}

// queryArrow streams the result of a query as Arrow. An error after the first byte aborts the
// response, so that HTTP clients and proxies also see that it is incomplete.
func (s *Server) queryArrow(ctx context.Context, w http.ResponseWriter, q api.Query) error {
	backend, ok := s.backend.(ArrowQuerier)
	if !ok {
		return refuse(http.StatusNotAcceptable, "0A000", "this server cannot answer as Arrow", "")
	}
	out := &arrowResponse{w: w, rc: http.NewResponseController(w)}
	err := backend.QueryArrow(ctx, out, q)
	if err == nil || !out.begun {
		return err
	}
	if out.rc.Flush() == nil { // otherwise the client has disconnected
		s.log.Warn("a query failed while its rows were being sent", "error", err)
	}
	panic(http.ErrAbortHandler)
}

// arrowResponse gives a client sendWait for each write, so a long result has no overall time limit.
type arrowResponse struct {
	w     http.ResponseWriter
	rc    *http.ResponseController
	begun bool
}

func (a *arrowResponse) Write(p []byte) (int, error) {
	if !a.begun {
		a.begun = true
		a.w.Header().Set("Content-Type", api.TypeArrow)
		a.w.Header().Set("X-Content-Type-Options", "nosniff")
	}
	_ = a.rc.SetWriteDeadline(time.Now().Add(sendWait)) // only a test's recorder has no deadline
	return a.w.Write(p)
}
