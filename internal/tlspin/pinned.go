package tlspin

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"time"
)

// ErrUntrusted is a server that shows a certificate that is not trusted.
var ErrUntrusted = errors.New("its certificate is none of those that you trust")

// File reads a PEM file for Config.
func File(path string) (*tls.Config, error) {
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

// Parse returns the certificates of a PEM text, which must have at least one.
func Parse(text []byte) (all []*x509.Certificate, err error) {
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

// Config trusts the certificates of a PEM text.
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
		// Go would refuse a pinned certificate for its name. VerifyConnection judges all of it.
		InsecureSkipVerify: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			shown := s.PeerCertificates[0]
			for _, one := range all {
				if bytes.Equal(one.Raw, shown.Raw) {
					return within(shown)
				}
			}
			between := x509.NewCertPool()
			for _, one := range s.PeerCertificates[1:] {
				between.AddCert(one)
			}
			_, err := shown.Verify(x509.VerifyOptions{
				Roots: roots, Intermediates: between, DNSName: s.ServerName,
			})
			if err != nil {
				return fmt.Errorf("%w: %w", ErrUntrusted, err)
			}
			return nil
		},
	}, nil
}

// within tells whether a certificate is valid now.
func within(c *x509.Certificate) error {
	if now := time.Now(); now.Before(c.NotBefore) || now.After(c.NotAfter) {
		return fmt.Errorf("its certificate is valid from %s to %s only",
			c.NotBefore.Format(time.DateOnly), c.NotAfter.Format(time.DateOnly))
	}
	return nil
}
