package ranges

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"weir/app"
	"weir/client/api"
	"weir/client/ranges"
	"weir/node/httpapi"
)

// Limits of what callers cost.
const (
	MaxProofs    = 32  // requests for ranges that are answered at once; more are refused with 503
	MaxFollowers = 256 // the same for headers, most of which wait for the next block

	// MaxBlocks is over how many blocks a difference is proven. An old state that has left memory is
	// made again, as any other of the past is that somebody asks for.
	MaxBlocks = 1000

	wait = 5 * time.Second // for a header that is about to come; then 504
)

// Way leads to headers: see evidence.Prover.
type Way interface {
	Way(ctx context.Context, height, trust int64) (*ranges.Way, error)
}

// Server answers light nodes.
type Server struct {
	App *app.App
	Way Way
	// MayRead refuses a caller who has no right to read a relation. Of one that was dropped since,
	// the rights are those of the height that is read.
	MayRead func(r *http.Request, height int64, relation uint32) error

	past pastQueue
}

// Routes are the paths that the server answers.
func (s *Server) Routes() []httpapi.Route {
	return []httpapi.Route{
		{Pattern: "GET " + api.PathWay, Handle: bounded(MaxFollowers, s.way)},
		{Pattern: "POST " + api.PathRanges, Handle: bounded(MaxProofs, s.ranges)},
	}
}

// bounded answers some callers at once and refuses others.
func bounded(most int, answer func(r *http.Request) ([]byte, error)) func(
	http.ResponseWriter, *http.Request,
) error {
	callers := make(chan struct{}, most)
	return func(w http.ResponseWriter, r *http.Request) error {
		select {
		case callers <- struct{}{}:
			defer func() { <-callers }()
		default:
			return &api.Error{
				Status: http.StatusServiceUnavailable, SQLState: "53300",
				Message: fmt.Sprintf("this node already proves for %d callers", most),
				Hint:    "Try again later, or use another node.",
			}
		}
		b, err := answer(r)
		if err != nil {
			return err
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Content-Length", strconv.Itoa(len(b)))
		_, _ = w.Write(b) // a failure means that the caller is gone
		return nil
	}
}

func (s *Server) way(r *http.Request) ([]byte, error) {
	var heights [2]int64
	for i, name := range []string{"height", "trust"} {
		text := r.URL.Query().Get(name)
		if text == "" {
			continue
		}
		var err error
		if heights[i], err = strconv.ParseInt(text, 10, 64); err != nil || heights[i] < 0 {
			return nil, refuse(name + " must be a block number")
		}
	}
	ctx, cancel := context.WithTimeout(r.Context(), wait)
	defer cancel()
	way, err := s.Way.Way(ctx, heights[0], heights[1])
	if err != nil {
		return nil, err
	}
	return way.Append(nil), nil
}

func refuse(message string) *api.Error {
	return &api.Error{Status: http.StatusBadRequest, SQLState: "22023", Message: message}
}

func (s *Server) ranges(r *http.Request) (b []byte, err error) {
	defer app.Recover(&err)
	body, err := io.ReadAll(io.LimitReader(r.Body, ranges.MaxRequest+1))
	if err != nil {
		return nil, refuse("the request ended early")
	}
	if len(body) > ranges.MaxRequest {
		return nil, &api.Error{
			Status: http.StatusRequestEntityTooLarge, SQLState: "54000",
			Message: "the request is too long",
		}
	}
	q, err := ranges.DecodeRequest(body)
	if err != nil {
		return nil, refuse(err.Error())
	}
	a, err := s.answer(r, q)
	if err != nil {
		return nil, err
	}
	return a.Append(nil), nil
}
