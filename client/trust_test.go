package client_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"weir/client"
	"weir/internal/tlspin"
)

func selfSigned(t *testing.T, ip string) tls.Certificate {
	public, key, _ := ed25519.GenerateKey(nil)
	c := &x509.Certificate{
		NotAfter: time.Now().AddDate(1, 0, 0), IPAddresses: []net.IP{net.ParseIP(ip)},
	}
	raw, err := x509.CreateCertificate(rand.Reader, c, c, public, key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: key}
}

// The server is at the address that only alpha's certificate names.
func TestMemberCannotPoseAsAnother(t *testing.T) {
	alpha, beta := selfSigned(t, "127.0.0.1"), selfSigned(t, "192.0.2.1")
	for name, c := range map[string]struct {
		served  tls.Certificate
		trusted []tls.Certificate
		want    error
	}{
		"alpha":                 {alpha, []tls.Certificate{alpha, beta}, nil},
		"beta as alpha":         {beta, []tls.Certificate{alpha, beta}, tlspin.ErrUntrusted},
		"beta through a tunnel": {beta, []tls.Certificate{beta}, nil},
	} {
		srv := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.ProtoMajor != 2 {
				t.Errorf("%s: the protocol is %s", name, r.Proto)
			}
		}))
		srv.TLS, srv.EnableHTTP2 = &tls.Config{Certificates: []tls.Certificate{c.served}}, true
		srv.Config.ErrorLog = log.New(io.Discard, "", 0)
		srv.StartTLS()
		defer srv.Close()
		var text []byte
		for _, one := range c.trusted {
			block := &pem.Block{Type: "CERTIFICATE", Bytes: one.Certificate[0]}
			text = append(text, pem.EncodeToMemory(block)...)
		}
		file := filepath.Join(t.TempDir(), "members.pem")
		to, _ := client.New(srv.URL)
		defer to.Close()
		if err := errors.Join(os.WriteFile(file, text, 0o600), to.Trust(file)); err != nil {
			t.Fatal(err)
		}
		if _, err := to.Ask(t.Context(), http.MethodGet, "/", nil); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}
