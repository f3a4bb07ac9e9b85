package authn_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"weir/node/authn"
	"weir/node/config"
	"weir/node/pgwire"
)

// remoteAddr is the address of a client on another machine.
var remoteAddr = &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 5000}

func newHome(t *testing.T) string {
	t.Helper()
	home := t.TempDir()
	if err := os.Mkdir(filepath.Join(home, "config"), 0o700); err != nil {
		t.Fatal(err)
	}
	return home
}

func open(t *testing.T, home string) *authn.Authenticator {
	t.Helper()
	d, err := authn.Open(home, new(config.Access), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// overwrite replaces a file so that the change is detectable even with coarse timestamps.
func overwrite(t *testing.T, path, text string, mode os.FileMode) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), mode); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

// TestFiles checks that a damaged file, or one that other users can read, prevents a node from
// starting. A running node keeps the previous contents.
func TestFiles(t *testing.T) {
	home := newHome(t)
	secret, _, err := authn.CreateToken(home, authn.Token{Role: "alice"})
	if err != nil {
		t.Fatal(err)
	}
	d := open(t, home)
	knows := func() bool {
		r := httptest.NewRequest("GET", "/v1/evidence", nil)
		r.Header.Set("Authorization", "Bearer "+secret)
		w := httptest.NewRecorder()
		d.Handler(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(w, r)
		return w.Code == http.StatusOK
	}
	for _, name := range []string{authn.TokensFile, authn.PasswordsFile, authn.ClientsFile} {
		path := filepath.Join(home, name)
		before, _ := os.ReadFile(path) // two of the files do not exist
		for _, c := range []struct {
			text string
			mode os.FileMode
			want string
		}{
			{"\nnonsense\n", 0o600, ", line 2: this"},
			{"# nothing\n", 0o644, "other users can read it: run chmod 600 " + path},
			{"# nothing\n", 0o640, "other users can read it"},
			{strings.Repeat("#", authn.MaxFileBytes+1), 0o600, "the fixed limit is"},
			{strings.Repeat("#", authn.MaxFileBytes), 0o600, ""},
		} {
			overwrite(t, path, c.text, c.mode)
			_, err := authn.Open(home, nil, slog.Default())
			if (err == nil) != (c.want == "") || err != nil && (!strings.Contains(err.Error(), path) ||
				!strings.Contains(strings.Replace(err.Error(), "there is no verifier", "this", 1),
					c.want)) {
				t.Errorf("%s with %.20q, mode %o: %v, not %q", name, c.text, c.mode, err, c.want)
			}
			if c.want != "" && !knows() {
				t.Errorf("%s with %.20q, mode %o: the token is forgotten", name, c.text, c.mode)
			}
		}
		overwrite(t, path, string(before), 0o600)
	}
	if !knows() {
		t.Error("the node does not know the token again")
	}
	if err := authn.RevokeToken(home, "00000000"); err == nil {
		t.Error("a token that does not exist is revoked")
	}
}

// TestRepaired checks that a file is reloaded after its mode is fixed, although its modification
// time and size are unchanged, and that the error is logged only once.
func TestRepaired(t *testing.T) {
	home := newHome(t)
	secret, _, err := authn.CreateToken(home, authn.Token{Role: "alice"})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(home, authn.TokensFile)
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.Remove(path)
	}
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		var told bytes.Buffer
		d, err := authn.Open(home, new(config.Access), slog.New(slog.NewTextHandler(&told, nil)))
		if err != nil {
			t.Fatal(err)
		}
		overwrite(t, path, string(text), 0o644)
		r := httptest.NewRequest("GET", "/v1/evidence", nil)
		r.Header.Set("Authorization", "Bearer "+secret)
		asks := func(want int) {
			t.Helper()
			w := httptest.NewRecorder()
			d.Handler(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(w, r)
			if w.Code != want {
				t.Errorf("%d, want %d", w.Code, want)
			}
		}
		for range 3 {
			asks(http.StatusUnauthorized)
			time.Sleep(2 * time.Second)
		}
		if err := os.Chmod(path, 0o600); err != nil {
			t.Fatal(err)
		}
		asks(http.StatusOK)
		if n := strings.Count(told.String(), "other users can read it"); n != 1 {
			t.Errorf("told %d times: %s", n, &told)
		}
	})
}

// TestDropped checks that dropping a certificate during a request fails the rest of that request.
func TestDropped(t *testing.T) {
	home := newHome(t)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(issue(t, key, time.Hour).Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "alice.pem")
	overwrite(t, path, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})),
		0o600)
	made, err := authn.AddClient(home, "alice", path)
	if err != nil {
		t.Fatal(err)
	}
	asked := false
	h := open(t, home).Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		asked = true
		c := authn.CallerOf(r.Context())
		if err := c.Recheck(); c.Role != "alice" || err != nil {
			t.Errorf("the certificate of %q: %v", c.Role, err)
		}
		if err := authn.DropClient(home, hex.EncodeToString(made.Key[:])); err != nil {
			t.Error(err)
		}
		if c.Recheck() == nil {
			t.Error("a dropped certificate is good for more changes")
		}
	}))
	r := httptest.NewRequest("GET", "/v1/changes", nil)
	r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{cert}}
	if h.ServeHTTP(httptest.NewRecorder(), r); !asked {
		t.Error("the certificate is refused at once")
	}
}

// TestRecheck checks that a token that becomes invalid during a request fails the rest of that
// request.
func TestRecheck(t *testing.T) {
	home := newHome(t)
	secret, made, err := authn.CreateToken(home, authn.Token{Role: "alice"})
	if err != nil {
		t.Fatal(err)
	}
	asked := false
	h := open(t, home).Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		asked = true
		c := authn.CallerOf(r.Context())
		if err := c.Recheck(); c.Role != "alice" || err != nil {
			t.Errorf("the token of %q: %v", c.Role, err)
		}
		if err := authn.RevokeToken(home, made.ID()); err != nil {
			t.Error(err)
		}
		if err := c.Recheck(); err == nil || !strings.Contains(err.Error(), "does not know the token") {
			t.Errorf("a revoked token: %v", err)
		}
	}))
	r := httptest.NewRequest("GET", "/v1/changes", nil)
	r.Header.Set("Authorization", "Bearer "+secret)
	h.ServeHTTP(httptest.NewRecorder(), r)
	if !asked {
		t.Error("the token is refused at once")
	}
}

// TestHosts checks that, without TLS, only requests for this machine's own names reach the API.
func TestHosts(t *testing.T) {
	h := authn.Hosts([]string{"weir.internal"}, http.HandlerFunc(
		func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	for host, want := range map[string]int{
		"localhost:9348": 204, "LOCALHOST": 204, "localhost.": 204, "127.0.0.1:9348": 204,
		"[::1]:9348": 204,
		"[::1]":      204, "192.0.2.7": 204, "weir.internal:9348": 204, "Weir.Internal": 204,
		"evil.example": 421, "evil.example:9348": 421, "localhost.evil.example": 421, "": 421,
		"127.0.0.1.evil.example": 421, "xweir.internal": 421,
	} {
		r := httptest.NewRequest("GET", "/v1/status", nil)
		r.Host = host
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, r); w.Code != want {
			t.Errorf("%q: %d, want %d: %s", host, w.Code, want, w.Body)
		}
		r.TLS = &tls.ConnectionState{}
		w = httptest.NewRecorder()
		if h.ServeHTTP(w, r); w.Code != 204 {
			t.Errorf("%q over TLS: %d", host, w.Code)
		}
	}
}

// issue creates a certificate that expires after the given duration.
func issue(t *testing.T, key *ecdsa.PrivateKey, left time.Duration) tls.Certificate {
	t.Helper()
	now := time.Now()
	c := &x509.Certificate{
		SerialNumber: big.NewInt(now.UnixNano()),
		NotBefore:    now.Add(-48 * time.Hour), NotAfter: now.Add(left),
	}
	der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// TestCertificates checks that clients authenticate by the keys of their certificates while these
// are valid, and members' nodes by their pinned certificates.
func TestCertificates(t *testing.T) {
	home, member := newHome(t), newHome(t)
	cert, err := authn.MakeCertificate(home, "weir.example")
	if err != nil {
		t.Fatal(err)
	}
	theirs, err := authn.MakeCertificate(member, "beta.example")
	if err == nil {
		err = authn.Trust(home, theirs)
	}
	if err != nil {
		t.Fatal(err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	stranger, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // an error would fail the next call
	good, renewed := issue(t, key, time.Hour), issue(t, key, 2*time.Hour)
	old := issue(t, key, -time.Hour)
	path := filepath.Join(t.TempDir(), "alice.pem")
	add := func(c tls.Certificate, role string) error {
		block := pem.Block{Type: "CERTIFICATE", Bytes: c.Certificate[0]}
		overwrite(t, path, string(pem.EncodeToMemory(&block)), 0o600)
		_, err := authn.AddClient(home, role, path)
		return err
	}
	if err := add(old, "alice"); err == nil || !strings.Contains(err.Error(), "expired on") {
		t.Errorf("an expired certificate is added: %v", err)
	}
	if err := add(good, "alice\nbob"); err == nil {
		t.Error("a role of two lines is added")
	}
	if err := add(good, "alice"); err != nil {
		t.Fatal(err)
	}
	node, err := tls.LoadX509KeyPair(filepath.Join(member, authn.CertFile),
		filepath.Join(member, authn.KeyFile))
	if err != nil {
		t.Fatal(err)
	}
	d := open(t, home)
	url := serve(t, home, d)
	const expired = "the client's certificate expired on"
	const unknown = "401 this node requires authentication"
	for name, c := range map[string]struct {
		shown tls.Certificate
		http  string // expected response of the HTTP API
		pg    string // expected result for alice on the PostgreSQL port
	}{
		"known":        {good, "200 alice", ""},
		"renewed":      {renewed, "200 alice", ""},
		"expired":      {old, "401 " + expired, expired},
		"a stranger's": {issue(t, stranger, time.Hour), unknown, "password"},
		"a member's":   {node, "200 ", "password"},
		"none":         {tls.Certificate{}, unknown, "password"},
	} {
		got := ask(t, url, cert, c.shown)
		if !strings.HasPrefix(got, c.http) || c.http == "200 " && got != c.http {
			t.Errorf("%s: %s, want %s", name, got, c.http)
		}
		if got := admitAlice(t, d, c.shown); !strings.HasPrefix(got, c.pg) || c.pg == "" && got != "" {
			t.Errorf("%s, at PostgreSQL's port: %s, want %s", name, got, c.pg)
		}
	}
	_, err = d.Admit(pgwire.AuthRequest{User: "alice", Addr: remoteAddr})
	if err == nil || !strings.Contains(err.Error(), "need TLS") {
		t.Errorf("without TLS from another machine: %v", err)
	}
}

// admitAlice connects as alice on the PostgreSQL port. It returns "" if she is admitted, and
// "password" if one is required.
func admitAlice(t *testing.T, d *authn.Authenticator, shown tls.Certificate) string {
	t.Helper()
	state := &tls.ConnectionState{}
	for _, raw := range shown.Certificate {
		one, err := x509.ParseCertificate(raw)
		if err != nil {
			t.Fatal(err)
		}
		state.PeerCertificates = append(state.PeerCertificates, one)
	}
	verifier, err := d.Admit(pgwire.AuthRequest{User: "alice", Addr: remoteAddr, TLS: state})
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return e.Message
	}
	if err != nil {
		t.Fatal(err)
	}
	if verifier != nil {
		return "password"
	}
	return ""
}

// serve runs a TLS server that responds with the role of each request.
func serve(t *testing.T, home string, d *authn.Authenticator) (url string) {
	t.Helper()
	settings, err := authn.Server(home, config.TLS{
		Cert: authn.CertFile, Key: authn.KeyFile,
	}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ln, err := tls.Listen("tcp", "127.0.0.1:0", d.RequestClientCerts(settings))
	if err != nil {
		t.Fatal(err)
	}
	srv := &http.Server{
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
		Handler: d.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.WriteString(w, authn.Role(r.Context()))
		})),
	}
	go func() { _ = srv.Serve(ln) }() // returns when the listener is closed
	t.Cleanup(func() { srv.Close() })
	return "https://" + ln.Addr().String()
}

// ask requests a protected route while presenting a certificate.
func ask(t *testing.T, url string, trusted []byte, shown tls.Certificate) string {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(trusted)
	c := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{
		RootCAs: roots,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &shown, nil // whichever CAs the server lists
		},
	}}}
	defer c.CloseIdleConnections()
	res, err := c.Get(url + "/v1/evidence")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	text := string(body)
	if _, message, ok := strings.Cut(text, `"message":"`); ok {
		text = message
	}
	return res.Status[:4] + text
}
