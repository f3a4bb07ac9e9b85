package authn

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestOwnAddress(t *testing.T) {
	leaf := &x509.Certificate{
		DNSNames:    []string{"localhost", "alpha.example", "*.hosting.example"},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv4(192, 0, 2, 1)},
	}
	server := &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return &tls.Config{Certificates: []tls.Certificate{{Leaf: leaf}}}, nil
	}}
	names := []string{"Named.example", "localhost:19348", "proxy.example:443/alpha"}
	const near, far = "127.0.0.1", "10.0.0.5" // where the request has arrived
	for _, c := range []struct {
		address, local string
		want           bool
	}{
		{"127.0.0.1:9348", near, true},
		{"localhost:9348", near, true},
		{"localhost:19348", far, true},
		{"127.0.0.1:9349", near, false},
		{"127.0.0.2:9348", near, false},
		{"localhost:443", near, false},
		{"127.0.0.1:9348", far, false},
		{"localhost:9348", far, false},
		{"10.0.0.5:9348", far, true},
		{"10.0.0.6:9348", far, false},
		{"192.0.2.1:9348", far, true},
		{"alpha.example:9348", far, true},
		{"alpha.example:443", far, true},
		{"alpha.example:9358", far, false},
		{"alpha.example:443/gamma", far, false},
		{"named.example:9348", far, true},
		{"gamma.example:9348", far, false},
		{"gamma.hosting.example:9348", far, false},
		{"alpha.example", far, false},
		{"proxy.example:443/alpha", far, true},
		{"proxy.example:443", far, false},
	} {
		local := &net.TCPAddr{IP: net.ParseIP(c.local), Port: 9348}
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, local)
		r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/", nil)
		if got := OwnAddress(c.address, r, names, server); got != c.want {
			t.Errorf("%s at %s: got %v", c.address, c.local, got)
		}
	}
}
