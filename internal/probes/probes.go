package probes

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Report is the state of a process at the time of a request.
type Report struct {
	// Unready is the reason why clients should not use the process, or "".
	Unready string
	// Problems lists what needs an operator, although clients may still use the process.
	Problems []string
	families map[string]string
}

var escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// Add adds a sample of a counter, if name ends in _total, or else of a gauge. labels has names and
// values in turn.
func (r *Report) Add(name, help string, value int64, labels ...string) {
	if r.families[name] == "" {
		kind := "gauge"
		if strings.HasSuffix(name, "_total") {
			kind = "counter"
		}
		r.families[name] = fmt.Sprintf("# HELP %s %s\n# TYPE %[1]s %[3]s\n", name, help, kind)
	}
	var pairs []string
	for l := range slices.Chunk(labels, 2) {
		pairs = append(pairs, l[0]+`="`+escaper.Replace(strings.ToValidUTF8(l[1], "?"))+`"`)
	}
	series := name
	if len(pairs) > 0 {
		series += "{" + strings.Join(pairs, ",") + "}"
	}
	r.families[name] += fmt.Sprintf("%s %d\n", series, value)
}

// Collector fills in a report.
type Collector func(context.Context, *Report)

// timeout bounds the collection of a report, and the time that a client has for its request.
const timeout = 3 * time.Second

// ServeHTTP implements http.Handler.
func (collect Collector) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	ctx, cancel := context.WithTimeout(req.Context(), timeout)
	defer cancel()
	r := Report{families: map[string]string{}}
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	switch req.URL.Path {
	case "/livez":
		fmt.Fprintln(w, "ok")
	case "/readyz":
		if collect(ctx, &r); r.Unready != "" {
			http.Error(w, r.Unready, http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	case "/healthz":
		if collect(ctx, &r); r.Unready != "" || r.Problems != nil {
			http.Error(w, cmp.Or(r.Unready, strings.Join(r.Problems, "\n")), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	case "/metrics":
		collect(ctx, &r)
		for _, name := range slices.Sorted(maps.Keys(r.families)) {
			_, _ = io.WriteString(w, r.families[name]) // the client may have disconnected
		}
	default:
		http.NotFound(w, req)
	}
}

// Start serves the endpoints at an address until stop is called. An empty address disables them.
func Start(address string, collect Collector) (stop func(), err error) {
	if address == "" {
		return func() {}, nil
	}
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("%w: choose another address with --metrics", err)
	}
	srv := &http.Server{Handler: collect, ReadTimeout: 2 * timeout, WriteTimeout: 3 * timeout}
	if ln.Addr().(*net.TCPAddr).IP.IsLoopback() {
		srv.Handler = localOnly(collect)
	}
	go func() { _ = srv.Serve(ln) }() // returns when the server is closed
	return func() { _ = srv.Close() }, nil
}

// localOnly prevents DNS rebinding: it admits only requests for localhost or an IP address.
func localOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if host, _, _ := net.SplitHostPort(r.Host); host != "localhost" && net.ParseIP(host) == nil {
			http.Error(w, "Connect to localhost or 127.0.0.1.", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}
