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
	"time"
)

// FORMER PACKAGE certificate has the TLS side of a node: it makes a self-signed certificate, and
// serves by the files that weir.toml names, also after they were renewed.
//
//	Make -> config/tls.pem, config/tls.key
//	[tls] of weir.toml -> Server -> *tls.Config
//
// A damaged renewal never ends a server: it goes on with what it has, and says so in the log.

// Where a home has its own certificate, as weir.toml names them.
const (
	CertFile = "config/tls.pem"
	KeyFile  = "config/tls.key"
	// MembersFile has the certificates of the other members of the network, and its own.
	// MembersFile has the certificates of the members' nodes, which a home trusts.
	MembersFile = "config/members.pem"
)

// validYears is how long a certificate of Make is valid. Members trust it by itself, so a shorter
// time would only make all of them change files together.
const validYears = 20

// MakeCertificate makes a key and a self-signed certificate for a home, and returns the
// certificate. Whoever trusts it does so whatever name it has; the host is for other programs.
func MakeCertificate(home, host string) ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a certificate: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, fmt.Errorf("make a certificate: %w", err)
	}
	now := time.Now().UTC().Truncate(time.Hour)
	t := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: host},
		NotBefore: now.Add(-24 * time.Hour), NotAfter: now.AddDate(validYears, 0, 0),
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		DNSNames:              []string{"localhost"},
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
		BasicConstraintsValid: true,
	}
	if ip := net.ParseIP(host); ip != nil {
		t.IPAddresses = append(t.IPAddresses, ip)
	} else {
		t.DNSNames = append(t.DNSNames, host)
	}
	der, err := x509.CreateCertificate(rand.Reader, t, t, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("make a certificate: %w", err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("make a certificate: %w", err)
	}
	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	err = errors.Join(
		os.WriteFile(filepath.Join(home, KeyFile),
			pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600),
		os.WriteFile(filepath.Join(home, CertFile), cert, 0o644),
	)
	if err != nil {
		return nil, fmt.Errorf("store the certificate: %w", err)
	}
	return cert, nil
}

// Fingerprint is SHA-256 of a certificate, as browsers and openssl show it.
func Fingerprint(c *x509.Certificate) string {
	text := ""
	for i, b := range sha256.Sum256(c.Raw) {
		if i > 0 {
			text += ":"
		}
		text += fmt.Sprintf("%02X", b)
	}
	return text
}
