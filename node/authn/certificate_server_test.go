package authn

import (
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"weir/internal/tlspin"
	"weir/node/config"
)

var own = config.TLS{Cert: CertFile, Key: KeyFile}

func newCertHome(t *testing.T) (home string, cert []byte) {
	t.Helper()
	home = t.TempDir()
	if err := os.Mkdir(filepath.Join(home, "config"), 0o700); err != nil {
		t.Fatal(err)
	}
	cert, err := MakeCertificate(home, "alpha.example")
	if err != nil {
		t.Fatal(err)
	}
	return home, cert
}

// serveTLS runs a TLS server until the test ends.
func serveTLS(t *testing.T, c *tls.Config) (url string) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	srv := &http.Server{TLSConfig: c, Handler: http.NotFoundHandler()}
	go func() { _ = srv.ServeTLS(ln, "", "") }()
	t.Cleanup(func() { _ = srv.Close() })
	return "https://" + ln.Addr().String()
}

// requestTLS returns the HTTP protocol of a response to a client that pins a certificate and
// optionally presents its own.
func requestTLS(
	t *testing.T, url string, trusted []byte, shown ...tls.Certificate,
) (string, error) {
	t.Helper()
	c, err := tlspin.Config(trusted)
	if err != nil {
		t.Fatal(err)
	}
	c.Certificates = shown
	tr := &http.Transport{TLSClientConfig: c, ForceAttemptHTTP2: true}
	defer tr.CloseIdleConnections()
	res, err := (&http.Client{Transport: tr, Timeout: 10 * time.Second}).Get(url)
	if err != nil {
		return "", err
	}
	return res.Proto, res.Body.Close()
}

// TestServer serves with a self-signed certificate that the client pins, and checks that the server
// switches to a new one when the files change.
func TestServer(t *testing.T) {
	home, cert := newCertHome(t)
	_, other := newCertHome(t)
	c, err := Server(home, own, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	url := serveTLS(t, c)
	if proto, err := requestTLS(t, url, cert); err != nil || proto != "HTTP/2.0" {
		t.Errorf("with its certificate: %q, %v", proto, err)
	}
	if _, err := requestTLS(t, url, other); err == nil {
		t.Error("a client trusts a certificate that it does not know")
	}

	s := &certReloader{log: slog.New(slog.DiscardHandler), files: []string{
		filepath.Join(home, CertFile), filepath.Join(home, KeyFile), "",
	}}
	if s.now, err = s.read(); err != nil {
		t.Fatal(err)
	}
	s.stamp = s.stamps()
	first := s.now
	if err := os.WriteFile(s.files[0], []byte("half a file"), 0o600); err != nil {
		t.Fatal(err)
	}
	if s.current() != first {
		t.Error("a damaged certificate took the place of the old one")
	}
	if _, err := MakeCertificate(home, "alpha.example"); err != nil {
		t.Fatal(err)
	}
	renewed := s.current()
	if renewed == first {
		t.Error("a new certificate is not served")
	}
	if s.current() != renewed {
		t.Error("the files are read with every connection")
	}
}

// TestClientCertificates requires client certificates from a given CA.
func TestClientCertificates(t *testing.T) {
	home, cert := newCertHome(t)
	member, theirs := newCertHome(t)
	if err := os.WriteFile(filepath.Join(home, "clients.pem"), theirs, 0o600); err != nil {
		t.Fatal(err)
	}
	files := own
	files.ClientCA = "clients.pem"
	c, err := Server(home, files, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	url := serveTLS(t, c)
	if _, err := requestTLS(t, url, cert); err == nil {
		t.Error("a client without a certificate is served")
	}
	key, err := tls.LoadX509KeyPair(filepath.Join(member, CertFile), filepath.Join(member, KeyFile))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := requestTLS(t, url, cert, key); err != nil {
		t.Errorf("a client with a certificate: %v", err)
	}
	files.ClientCA = "config/tls.key"
	if _, err := Server(home, files, nil); err == nil {
		t.Error("a file without certificates is taken for authorities")
	}
}
