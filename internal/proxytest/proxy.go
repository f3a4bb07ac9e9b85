package proxytest

import (
	"bytes"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"testing"
)

// New returns a silent reverse proxy to the given URL. It avoids two races that make the standard
// proxy fail a request now and then:
//
//   - It has its own transport, because closing any httptest.Server closes the idle connections of
//     the default one, even a connection that a request has just taken.
//   - It reads a request's body before it forwards it, because the server closes that body once
//     the response begins, and the transport may still be reading it.
func New(t testing.TB, target string) *httputil.ReverseProxy {
	t.Helper()
	to, err := url.Parse(target)
	if err != nil {
		t.Fatal(err)
	}
	transport := &http.Transport{}
	t.Cleanup(transport.CloseIdleConnections)
	proxy := httputil.NewSingleHostReverseProxy(to)
	proxy.Transport = buffered{transport}
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	return proxy
}

// buffered is a transport that reads a request's body into memory before it sends it.
type buffered struct{ next http.RoundTripper }

func (b buffered) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil {
		return b.next.RoundTrip(r)
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))
	return b.next.RoundTrip(r)
}
