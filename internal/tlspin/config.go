package tlspin

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"
)

// ErrUntrusted reports that a server presented an untrusted certificate.
var ErrUntrusted = errors.New("its certificate is none of those that you trust")

// File is like Config, but reads the certificates from a PEM file. It reads the file again for
// each connection, so that a running program follows a renewal. While the file is unreadable, its
// last contents apply.
func File(path string) (*tls.Config, error) {
	first, err := readConfig(path)
	if err != nil {
		return nil, err
	}
	var last atomic.Pointer[tls.Config]
	last.Store(first)
	c := first.Clone()
	c.VerifyConnection = func(s tls.ConnectionState) error {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() { // a pipe would block
			if now, err := readConfig(path); err == nil {
				last.Store(now)
			}
		}
		return last.Load().VerifyConnection(s)
	}
	return c, nil
}

func readConfig(path string) (*tls.Config, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the trusted certificates: %w", err)
	}
	c, err := Config(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

// Parse returns the certificates in PEM data, of which there must be at least one.
func Parse(text []byte) (all []*x509.Certificate, err error) {
	text = bytes.ReplaceAll(text, []byte("\ufeff"), nil)
	for {
		var b *pem.Block
		if b, text = pem.Decode(text); b == nil {
			break
		}
		if b.Type != "CERTIFICATE" {
			continue
		}
		one, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			return nil, fmt.Errorf("a certificate is damaged: %w", err)
		}
		all = append(all, one)
	}
	if len(all) == 0 {
		return nil, errors.New("there is no certificate in it, which begins with " +
			"-----BEGIN CERTIFICATE-----")
	}
	return all, nil
}

// Config returns a TLS configuration that trusts only the certificates in PEM data.
func Config(text []byte) (*tls.Config, error) {
	all, err := Parse(text)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	for _, one := range all {
		roots.AddCert(one)
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		// The standard verification would reject a pinned certificate because of its host name.
		// VerifyConnection performs all checks instead.
		InsecureSkipVerify: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			leaf := s.PeerCertificates[0]
			for _, one := range all {
				if bytes.Equal(one.Raw, leaf.Raw) {
					return cmp.Or(checkValidity(leaf), checkNotImpostor(leaf, s.ServerName, all))
				}
			}
			intermediates := x509.NewCertPool()
			for _, one := range s.PeerCertificates[1:] {
				intermediates.AddCert(one)
			}
			_, err := leaf.Verify(x509.VerifyOptions{
				Roots: roots, Intermediates: intermediates, DNSName: s.ServerName,
			})
			if err != nil {
				return fmt.Errorf("%w: %w", ErrUntrusted, err)
			}
			return nil
		},
	}, nil
}

// checkNotImpostor refuses a pinned certificate at a host that only others name. Otherwise, a
// member that can divert connections could pose as the node of another.
func checkNotImpostor(leaf *x509.Certificate, host string, all []*x509.Certificate) error {
	names := func(c *x509.Certificate) bool { return c.VerifyHostname(host) == nil }
	if !names(leaf) && slices.ContainsFunc(all, names) {
		return fmt.Errorf("%w for %s, which another one names", ErrUntrusted, host)
	}
	return nil
}

// ForHost returns a copy of a configuration for connections to one host. crypto/tls itself does not
// tell VerifyConnection a host that is an IP address.
func ForHost(c *tls.Config, host string) *tls.Config {
	c = c.Clone()
	c.ServerName = host
	if verify := c.VerifyConnection; verify != nil {
		c.VerifyConnection = func(s tls.ConnectionState) error {
			s.ServerName = host
			return verify(s)
		}
	}
	return c
}

// checkValidity returns an error if a certificate is expired or not yet valid.
func checkValidity(c *x509.Certificate) error {
	if now := time.Now(); now.Before(c.NotBefore) || now.After(c.NotAfter) {
		return fmt.Errorf("its certificate is valid from %s to %s only",
			c.NotBefore.Format(time.DateOnly), c.NotAfter.Format(time.DateOnly))
	}
	return nil
}
