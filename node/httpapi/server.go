package httpapi

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"
	"slices"
	"time"

	"weir/client/api"
)

// shutdownWait is how long requests may take to end once the server stops.
const shutdownWait = 3 * time.Second

// sendWait is how long a caller may take to read an answer.
const sendWait = 30 * time.Second

// Options are a server's settings.
type Options struct {
	Log    *slog.Logger // nil discards
	Limits Limits       // zero fields take their defaults
	TLS    *tls.Config  // nil: plain HTTP
	Routes []Route      // beside those of Backend
	// Origins lists the origins whose web pages may use the API, as config.CheckOrigins requires.
	Origins []string
	// Guard stands before all routes, and refuses whom it does not let in; nil: nobody is refused.
	Guard func(http.Handler) http.Handler
	// Failed, if set, is told of the errors of routes and of rejected transactions.
	Failed func(r *http.Request, sqlState, message string)
	// Panicked, if set, is called for each panic that Serve has contained.
	Panicked func()
}

// Route is a path that another room answers.
type Route struct {
	Pattern string // as http.ServeMux has it: "GET /v1/changes"
	// Handle answers; an error that it returns is sent as Backend says. It bounds how many callers it
	// serves at once.
	Handle func(http.ResponseWriter, *http.Request) error
}

// Server is the API over one backend. It is an http.Handler.
type Server struct {
	backend     Backend
	log         *slog.Logger
	limits      Limits
	tls         *tls.Config
	routes      []Route
	handler     http.Handler
	failed      func(r *http.Request, sqlState, message string)
	panicked    func() // may be nil
	submissions gate
	queries     gate
	streams     gate
}

// New returns the API over b.
func New(b Backend, o Options) *Server {
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Failed == nil {
		o.Failed = func(*http.Request, string, string) {}
	}
	l := o.Limits.orDefaults()
	s := &Server{
		backend: b, log: o.Log, limits: l, tls: o.TLS, failed: o.Failed, panicked: o.Panicked,
		submissions: make(gate, l.Submissions),
		queries:     make(gate, l.Queries),
		streams:     make(gate, l.EventStreams),
	}
	s.routes = append([]Route{
		{"POST " + api.PathTx, s.submit},
		{"POST " + api.PathQuery, s.query},
		{"POST " + api.PathProve, s.prove},
		{"GET " + api.PathConsistency, s.consistency},
		{"GET " + api.PathAbove, s.above},
		{"POST " + api.PathReport, s.report},
		{"GET " + api.PathStatus, s.status},
		{"GET " + api.PathAppHash, s.appHash},
		{"GET " + api.PathRelation, s.relation},
		{"GET " + api.PathLane, s.lane},
		{"GET " + api.PathEvents, s.events},
		{"GET " + api.PathOpenAPI, serveOpenAPI},
	}, o.Routes...)
	if from, ok := b.(Headers); ok {
		s.routes = append(s.routes, Route{"GET " + api.PathHeaders, headers(from)})
	}
	if from, ok := b.(Tracer); ok {
		s.routes = append(s.routes, Route{"POST " + api.PathWhy, s.why(from)})
	}
	if to, ok := b.(Caller); ok {
		s.routes = append(s.routes, Route{"POST " + api.PathCall, s.call(to)})
	}
	if m, ok := b.(Migrator); ok {
		s.routes = append(s.routes, s.migrationRoutes(m)...)
	}
	mux := http.NewServeMux()
	for _, r := range s.routes {
		mux.Handle(r.Pattern, s.answer(r.Handle))
	}
	s.handler = protect(o.Origins, withParams(unrouted(mux)))
	if o.Guard != nil {
		s.handler = o.Guard(s.handler)
	}
	s.handler = allowOrigins(o.Origins, s.handler)
	return s
}

// withParams refuses a URL that gives a parameter two values, and passes the search path that it
// names to the backend.
func withParams(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		params := r.URL.Query()
		for name, values := range params {
			if len(slices.Compact(values)) > 1 {
				writeError(w, refuse(http.StatusBadRequest, stateBadInput,
					fmt.Sprintf("the parameter %q has more than one value", name), ""))
				return
			}
		}
		if p := api.ParseSearchPath(params); p != (api.SearchPath{}) {
			r = r.WithContext(api.WithSearchPath(r.Context(), p))
		}
		next.ServeHTTP(w, r)
	})
}

// unrouted refuses an unknown path or method with a JSON error, where mux would send plain text.
func unrouted(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := mux.Handler(r); pattern != "" {
			mux.ServeHTTP(w, r)
			return
		}
		e := refuse(http.StatusNotFound, stateNoSuch, "this node has no such route",
			"See "+api.PathOpenAPI+".")
		for _, method := range []string{http.MethodGet, http.MethodHead, http.MethodPost} {
			if _, pattern := mux.Handler(&http.Request{Method: method, URL: r.URL}); pattern != "" {
				w.Header().Add("Allow", method)
				e.Status, e.Message = http.StatusMethodNotAllowed, "this route does not take "+r.Method
			}
		}
		writeError(w, e)
	})
}

// Routes returns all routes that the server answers.
func (s *Server) Routes() []Route { return s.routes }

// ServeHTTP answers one request.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.handler.ServeHTTP(w, r) }

// guarded answers one request, and contains its panic. net/http would only close the connection.
func (s *Server) guarded(w http.ResponseWriter, r *http.Request) {
	defer func() {
		p := recover()
		if p == nil {
			return
		}
		if p != http.ErrAbortHandler {
			s.log.Error("a request has panicked", "path", r.URL.Path, "err", p,
				"stack", string(debug.Stack()))
			if s.panicked != nil {
				s.panicked()
			}
		}
		// An answer that has begun must not look complete.
		if p == http.ErrAbortHandler || w.Header().Get("Content-Type") != "" {
			panic(http.ErrAbortHandler)
		}
		writeError(w, internalError())
	}()
	s.ServeHTTP(w, r)
}

// Serve answers requests on ln until ctx ends, gives running requests a moment, and returns nil;
// or returns why it could not serve. It closes ln.
func (s *Server) Serve(ctx context.Context, ln net.Listener) error {
	srv := &http.Server{
		Handler:           http.HandlerFunc(s.guarded),
		ReadHeaderTimeout: s.limits.HeaderWait,
		ReadTimeout:       s.limits.BodyWait,
		WriteTimeout:      s.limits.BodyWait + max(s.limits.SubmitWait, s.limits.QueryWait) + sendWait,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    s.limits.HeaderBytes,
		ErrorLog:          slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
		// Requests see the end of ctx at once, so that streams of events end too.
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	failed := make(chan error, 1)
	go func() {
		if s.tls == nil {
			failed <- srv.Serve(ln)
			return
		}
		srv.TLSConfig = s.tls
		failed <- srv.ServeTLS(ln, "", "")
	}()
	select {
	case err := <-failed:
		return fmt.Errorf("serve HTTP on %s: %w", ln.Addr(), err)
	case <-ctx.Done():
	}
	stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownWait)
	defer cancel()
	if err := srv.Shutdown(stop); err != nil {
		_ = srv.Close() // whoever is still here had the time to end
	}
	if err := <-failed; !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve HTTP on %s: %w", ln.Addr(), err)
	}
	return nil
}

// answer turns a handler that returns its error into one that sends it.
func (s *Server) answer(h func(http.ResponseWriter, *http.Request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := h(w, r); err != nil {
			e := asError(err, s.log)
			s.failed(r, e.SQLState, e.Message)
			writeError(w, e)
		}
	})
}

// Answer is a handler that sends the error of h as this API does, for other ports of a node.
func Answer(h func(http.ResponseWriter, *http.Request) error, log *slog.Logger) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := h(w, r); err != nil {
			writeError(w, asError(err, log))
		}
	})
}

// gate bounds how many callers are inside at once.
type gate chan struct{}

// enter takes a place or refuses; whoever entered must leave.
func (g gate) enter(what string) error {
	select {
	case g <- struct{}{}:
		return nil
	default:
		return refuse(http.StatusServiceUnavailable, stateBusy,
			fmt.Sprintf(
				"this node already has %d %s", cap(g), what), "Try again later, or use another node.")
	}
}

func (g gate) leave() { <-g }
