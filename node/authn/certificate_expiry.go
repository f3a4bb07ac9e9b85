package authn

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"time"

	"weir/node/config"
)

// ExpiryNotice is how long before its expiry a certificate is announced. For a short-lived one, it
// is a quarter of its lifetime, which is after cert-manager and ACME clients renew it.
const ExpiryNotice = 30 * 24 * time.Hour

// CertificateInfo describes a certificate of a home.
type CertificateInfo struct {
	Use         string    `json:"use"` // server, next, member or client_ca
	Name        string    `json:"name"`
	Fingerprint string    `json:"fingerprint"`
	Expires     time.Time `json:"expires"`
	Expiring    bool      `json:"expiring"` // within ExpiryNotice, or already expired
}

// Describe returns the description of a certificate.
func Describe(use string, c *x509.Certificate) CertificateInfo {
	notice := min(ExpiryNotice, c.NotAfter.Sub(c.NotBefore)/4)
	return CertificateInfo{
		use, c.Subject.CommonName, Fingerprint(c), c.NotAfter,
		time.Until(c.NotAfter) <= notice,
	}
}

// Certificates lists the certificates that a home serves or trusts, each once. If a file cannot be
// read, it returns the others together with the error.
func Certificates(home string, files config.TLS) (all []CertificateInfo, err error) {
	seen := map[string]bool{}
	for _, f := range []struct {
		use, name string
		optional  bool
	}{
		{"server", files.Cert, false},
		{"next", NextCertFile, true},
		{"member", MembersFile, true},
		{"client_ca", files.ClientCA, false},
	} {
		path := config.Resolve(home, f.name)
		if path == "" || f.optional && !exists(path) {
			continue
		}
		certs, failed := ReadCertificates(path)
		err = errors.Join(err, failed)
		for _, c := range certs {
			if info := Describe(f.use, c); !seen[info.Fingerprint] {
				all, seen[info.Fingerprint] = append(all, info), true
			}
		}
	}
	return all, err
}

// ServedUntil returns the earliest expiry in the chain that a configuration from Server presents,
// which is not that of the file if a renewal has failed.
func ServedUntil(server *tls.Config) (until time.Time) {
	current, _ := server.GetConfigForClient(nil) // never fails
	for _, der := range current.Certificates[0].Certificate {
		if c, err := x509.ParseCertificate(der); err == nil &&
			(until.IsZero() || c.NotAfter.Before(until)) {
			until = c.NotAfter
		}
	}
	return until
}

// AnnounceExpiry logs the expiring certificates of a home every six hours, until ctx ends.
func AnnounceExpiry(ctx context.Context, home string, files config.TLS, log *slog.Logger) {
	for ctx.Err() == nil {
		all, _ := Certificates(home, files) // whoever uses a damaged file reports it
		for _, c := range all {
			if c.Expiring {
				log.Warn("a certificate expires soon or has expired: see weir tls --help", "use", c.Use,
					"name", c.Name, "expires", c.Expires, "fingerprint", c.Fingerprint)
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(6 * time.Hour):
		}
	}
}
