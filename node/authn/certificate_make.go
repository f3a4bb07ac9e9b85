package authn

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Paths of a home's certificate files, relative to the home, as they appear in weir.toml.
const (
	CertFile = "config/tls.pem"
	KeyFile  = "config/tls.key"
	// MembersFile holds the trusted certificates of the members' nodes, including this node's own.
	MembersFile = "config/members.pem"
)

// validYears is the validity period of a certificate from MakeCertificate. Members pin the
// certificate itself, so a shorter period would only force all of them to update their files at
// once.
const validYears = 20

// MakeCertificate generates a key and a self-signed certificate for a home, and returns the
// certificate. Weir pins certificates, and their names only keep others from posing as those hosts.
func MakeCertificate(home, host string, aliases ...string) ([]byte, error) {
	cert, key, err := selfSign(host, 0, append([]string{host}, aliases...))
	if err != nil {
		return nil, err
	}
	err = errors.Join(
		os.WriteFile(filepath.Join(home, KeyFile), key, 0o600),
		os.WriteFile(filepath.Join(home, CertFile), cert, 0o644),
	)
	if err != nil {
		return nil, fmt.Errorf("store the certificate: %w", err)
	}
	return cert, nil
}

// selfSign returns a new certificate and its key as PEM. It is valid for the names and for
// loopback. A validity of 0 means validYears.
func selfSign(host string, valid time.Duration, names []string) (_, _ []byte, _ error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("create a certificate: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, nil, fmt.Errorf("create a certificate: %w", err)
	}
	now := time.Now().UTC().Truncate(time.Hour)
	t := &x509.Certificate{
		// OpenSSL looks up a trusted certificate by its subject and tries only the first match, so
		// nodes that share a host need different subjects.
		SerialNumber: serial, Subject: pkix.Name{CommonName: host, SerialNumber: serial.Text(16)},
		NotBefore: now.Add(-24 * time.Hour), NotAfter: now.AddDate(validYears, 0, 0),
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		DNSNames:              []string{"localhost"},
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
		BasicConstraintsValid: true,
	}
	if valid != 0 {
		t.NotAfter = time.Now().Add(valid)
	}
	for _, name := range names {
		switch ip := net.ParseIP(name); {
		case slices.Contains(namesOf(t), name):
		case ip != nil:
			t.IPAddresses = append(t.IPAddresses, ip)
		case name == "" || strings.ContainsAny(name, " ,:/"):
			return nil, nil, fmt.Errorf("create a certificate: %q is not a host name or IP address", name)
		default:
			t.DNSNames = append(t.DNSNames, name)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, t, t, key.Public(), key)
	if err != nil {
		return nil, nil, fmt.Errorf("create a certificate: %w", err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, nil, fmt.Errorf("create a certificate: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), nil
}

// namesOf returns the host names and IP addresses of a certificate.
func namesOf(c *x509.Certificate) []string {
	names := slices.Clone(c.DNSNames)
	for _, ip := range c.IPAddresses {
		names = append(names, ip.String())
	}
	return names
}

// MissingNames returns those of the names for which a certificate is not valid.
func MissingNames(c *x509.Certificate, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return c.VerifyHostname(name) == nil
	})
}

// Fingerprint returns the SHA-256 of a certificate, formatted as browsers and openssl display it.
func Fingerprint(c *x509.Certificate) string {
	return strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(c.Raw)), " ", ":")
}
