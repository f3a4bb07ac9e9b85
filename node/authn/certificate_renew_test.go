package authn

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"weir/node/config"
)

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestRenewalAndExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const valid = 365 * 24 * time.Hour
		home, files := t.TempDir(), config.TLS{Cert: CertFile, Key: KeyFile}
		at := func(name string) string { return filepath.Join(home, name) }
		sure(0, os.Mkdir(at("config"), 0o700))
		sure(0, Trust(home, sure(MakeCertificate(home, "alpha.example"))))
		server, running := sure(Server(home, files, slog.New(slog.DiscardHandler))), sure(Members(home))
		trusted := func(c ...*x509.Certificate) bool {
			return running.VerifyConnection(tls.ConnectionState{PeerCertificates: c}) == nil
		}
		old, next := sure(ReadCertificates(at(CertFile)))[0], sure(PrepareCertificate(home, valid, "a"))
		if _, err := PrepareCertificate(home, 0, "b"); err == nil || next.VerifyHostname("a") != nil {
			t.Error("a requested name is missing")
		}
		if !next.Equal(sure(PrepareCertificate(home, 0))) || next.VerifyHostname("alpha.example") != nil {
			t.Error("the prepared certificate was replaced, or has other names")
		}
		if _, err := DistrustCertificate(home, Fingerprint(old)); err == nil || !trusted(old) {
			t.Error("the served certificate is not trusted")
		}
		sure(0, os.Rename(at(nextKeyFile), at(KeyFile))) // an interrupted activation
		sure(ActivateCertificate(home))
		sure(0, os.Chtimes(at(CertFile), time.Now(), time.Now())) // file times are coarse
		sure(DistrustCertificate(home, Fingerprint(old)))
		if !ServedUntil(server).Equal(next.NotAfter) || !trusted(next) || trusted(old) {
			t.Error("the running server or client has missed the renewal")
		}
		time.Sleep(valid - ExpiryNotice - time.Second)
		for _, want := range []bool{false, true} {
			var log strings.Builder
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			AnnounceExpiry(ctx, home, files, slog.New(slog.NewTextHandler(&log, nil)))
			if cancel(); strings.Contains(log.String(), "expires soon") != want {
				t.Errorf("want a warning: %v, got %q", want, &log)
			}
		}
	})
}
