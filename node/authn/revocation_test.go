package authn_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"weir/client/api"
	"weir/node/authn"
	"weir/node/pgwire"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// statusOf returns the status of a request with a client's certificate, which may be nil.
func statusOf(d *authn.Authenticator, path string, state *tls.ConnectionState) int {
	r, w := httptest.NewRequest("GET", path, nil), httptest.NewRecorder()
	r.TLS, r.RemoteAddr = state, "127.0.0.1:1"
	d.Handler(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(w, r)
	return w.Code
}

// certificateOf generates the certificate of a home, and returns a connection that presents it.
func certificateOf(home string, names ...string) *tls.ConnectionState {
	block, _ := pem.Decode(must(authn.MakeCertificate(home, "node.example", names...)))
	cert := must(x509.ParseCertificate(block.Bytes))
	return &tls.ConnectionState{PeerCertificates: []*x509.Certificate{cert}}
}

func TestAnonymousRoutes(t *testing.T) {
	d := open(t, newHome(t))
	for path, want := range map[string]int{
		api.PathStatus: 200, api.PathHeaders: 200, api.PathTx: 200,
		api.PathQuery: 401, api.PathRelation: 401, api.PathLane: 401, api.PathRelations: 401,
	} {
		if got := statusOf(d, path, nil); got != want {
			t.Errorf("%s: status %d, want %d", path, got, want)
		}
	}
}

func TestRemovedMemberLosesItsCertificate(t *testing.T) {
	home, member := newHome(t), newHome(t)
	state := certificateOf(member, "beta")
	if err := authn.Trust(home, must(os.ReadFile(filepath.Join(member, authn.CertFile)))); err != nil {
		t.Fatal(err)
	}
	d := open(t, home)
	for gone, want := range map[string]int{"gamma": 200, "localhost": 200, "beta": 401} {
		d.Removed = func(names []string) bool { return slices.Contains(names, gone) }
		if got := statusOf(d, api.PathQuery, state); got != want {
			t.Errorf("without %s: status %d, want %d", gone, got, want)
		}
	}
}

func TestRevocationList(t *testing.T) {
	home, client := newHome(t), newHome(t)
	state := certificateOf(client)
	must(authn.AddClient(home, "alice", filepath.Join(client, authn.CertFile)))
	cert, key := state.PeerCertificates[0], must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	list := func(issuer []byte, serial *big.Int) string {
		der := must(x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
			Number: big.NewInt(1),
			RevokedCertificateEntries: []x509.RevocationListEntry{
				{SerialNumber: serial, RevocationTime: time.Now()},
			},
		}, &x509.Certificate{
			RawSubject: issuer, Subject: pkix.Name{CommonName: "another"}, SubjectKeyId: []byte{1},
			KeyUsage: x509.KeyUsageCRLSign,
		}, key))
		return string(pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der}))
	}
	d, path := open(t, home), filepath.Join(home, "crl.pem")
	if overwrite(t, path, "no list", 0o644); d.ReadRevocations(home, "crl.pem") == nil {
		t.Error("a file without a list is accepted")
	}
	others := list(nil, cert.SerialNumber) + list(cert.RawIssuer, big.NewInt(7))
	overwrite(t, path, others, 0o644)
	if err := d.ReadRevocations(home, "crl.pem"); err != nil {
		t.Fatal(err)
	}
	login := &pgwire.Login{AuthRequest: pgwire.AuthRequest{User: "alice", TLS: state}}
	for _, revoked := range []bool{false, true} {
		if revoked {
			overwrite(t, path, others+list(cert.RawIssuer, cert.SerialNumber), 0o644)
		}
		_, refusal := d.Admit(login.AuthRequest)
		ended, status := d.Recheck(login), statusOf(d, api.PathQuery, state)
		if (refusal != nil) != revoked || (ended != nil) != revoked || (status != 200) != revoked {
			t.Errorf("revoked %t: login %v, session %v, status %d", revoked, refusal, ended, status)
		}
	}
}
