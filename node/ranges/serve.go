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
	"weir/ledger"
	"weir/node/httpapi"
	"weir/node/memory"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Limits on the load that clients can cause.
const (
	MaxProofs    = 32  // concurrent range requests; more are refused with 503
	MaxFollowers = 256 // the same for header requests, which mostly wait for a block

	// MaxBlocks is the maximum number of blocks that a difference proof may span. If the old state is
	// no longer in memory, it is reconstructed like any other past state.
	MaxBlocks = 1000

	headerWait = 5 * time.Second // long poll for a future header; then 504
)

// Way provides chains of trust to headers; see evidence.Prover.
type Way interface {
	Way(ctx context.Context, height, trust int64) (*ranges.HeaderChain, error)
}

// Server serves the requests of light nodes.
type Server struct {
	App     *app.App
	Way     Way
	Headers LinkHeaders
	// MayRead returns an error unless the caller may read all rows of a relation, both now and in the
	// version at. If at is nil, only the newest privileges count.
	MayRead func(r *http.Request, at *ledger.Version, relation uint32) error
	// OwnKey returns the leading key of the rows that the caller may have from a blinded tree.
	OwnKey func(r *http.Request, at *app.Snapshot, def *catalog.Relation) (value.Datum, error)
	// SeesBlocks reports whether the caller could get the blocks themselves.
	SeesBlocks func(r *http.Request) bool
	// Producer returns the caller's role if that can sign transactions, and otherwise "".
	Producer func(r *http.Request) string
	// Owns reports whether the caller acts for the owner of a relation.
	Owns func(ctx context.Context, def *catalog.Relation) bool

	// Memory, if set, accounts for the answers.
	Memory *memory.Pool

	past pastQueue
}

// Routes returns the server's HTTP routes.
func (s *Server) Routes() []httpapi.Route {
	return []httpapi.Route{
		{Pattern: "GET " + api.PathWay, Handle: bounded(MaxFollowers, s.way)},
		{Pattern: "POST " + api.PathRanges, Handle: bounded(MaxProofs, s.ranges)},
		{Pattern: "POST " + api.PathLink, Handle: bounded(MaxFollowers, s.link)},
	}
}

// bounded returns a handler that serves at most limit requests concurrently and refuses the rest.
func bounded(limit int, answer func(r *http.Request) ([]byte, error)) func(
	http.ResponseWriter, *http.Request,
) error {
	callers := make(chan struct{}, limit)
	return func(w http.ResponseWriter, r *http.Request) error {
		select {
		case callers <- struct{}{}:
			defer func() { <-callers }()
		default:
			return &api.Error{
				Status: http.StatusServiceUnavailable, SQLState: "53300",
				Message: fmt.Sprintf("this node is already serving %d such requests, its fixed limit", limit),
				Hint:    "Try again later, or use another node.",
			}
		}
		b, err := answer(r)
		if err != nil {
			return err
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Content-Length", strconv.Itoa(len(b)))
		_, _ = w.Write(b) // an error means that the client has disconnected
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
			return nil, badRequest(name + " must be a block number")
		}
	}
	ctx, cancel := context.WithTimeout(r.Context(), headerWait)
	defer cancel()
	way, err := s.Way.Way(ctx, heights[0], heights[1])
	if err != nil {
		return nil, err
	}
	return way.Append(nil), nil
}

func badRequest(message string) *api.Error {
	return &api.Error{Status: http.StatusBadRequest, SQLState: "22023", Message: message}
}

func (s *Server) ranges(r *http.Request) (b []byte, err error) {
	defer app.Recover(&err)
	body, err := io.ReadAll(io.LimitReader(r.Body, ranges.MaxRequest+1))
	if err != nil {
		return nil, badRequest("the request ended early")
	}
	if len(body) > ranges.MaxRequest {
		return nil, &api.Error{
			Status: http.StatusRequestEntityTooLarge, SQLState: "54000",
			Message: fmt.Sprintf("the request is too long: the limit is %d bytes", ranges.MaxRequest),
		}
	}
	q, err := ranges.DecodeRequest(body)
	if err != nil {
		return nil, badRequest(err.Error())
	}
	account, err := s.Memory.Acquire(r.Context(), 2*ranges.MaxAnswer) // the parts, and their encoding
	if err != nil {
		return nil, &api.Error{
			Status: http.StatusServiceUnavailable, SQLState: "53200", Message: err.Error(),
		}
	}
	defer account.CloseAfter(r.Context())
	a, err := s.answer(r, q)
	if err != nil {
		return nil, err
	}
	b = a.Append(nil)
	account.Shrink(int64(cap(b)))
	return b, nil
}
